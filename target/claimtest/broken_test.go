//go:build live

package claimtest_test

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// reference is the correct claimer, which each broken strategy changes.
type reference struct {
	*idempotency.InsertClaimer
	pool *pgxpool.Pool
}

func newReference(s idempotency.Stores) reference {
	return reference{&idempotency.InsertClaimer{Store: s.Pool, StaleAfter: s.StaleAfter}, s.Pool}
}

// broken are strategies with one mistake each, and the beginning of the rule that must catch it.
var broken = []struct {
	name, rule string
	new        func(idempotency.Stores) idempotency.Claimer
}{
	{"upserts", "many duplicates at once", func(s idempotency.Stores) idempotency.Claimer { return upserting{newReference(s)} }},
	{"steals in flight", "a duplicate in flight", func(s idempotency.Stores) idempotency.Claimer { return upserting{newReference(s)} }},
	{"decodes the body", "a replay equals", func(s idempotency.Stores) idempotency.Claimer { return decoding{newReference(s)} }},
	{"forgets the hash", "another body under a key that has ended", func(s idempotency.Stores) idempotency.Claimer { return hashless{newReference(s)} }},
	{"hides the hash in flight", "another body in flight", func(s idempotency.Stores) idempotency.Claimer { return hashless{newReference(s)} }},
	{"frees a failed key", "a failed action", func(s idempotency.Stores) idempotency.Claimer { return freeing{newReference(s)} }},
	{"replays for ever", "an expired record", func(s idempotency.Stores) idempotency.Claimer { return neverExpired{newReference(s)} }},
	{"stores no end of its own", "an answer that may not be stored", func(s idempotency.Stores) idempotency.Claimer { return neverReclaiming{newReference(s)} }},
	{"keeps its connection", "nothing is held", func(s idempotency.Stores) idempotency.Claimer { return leaking{newReference(s)} }},
	{"ignores its context", "a cancelled claim", func(s idempotency.Stores) idempotency.Claimer { return uncancellable{newReference(s)} }},
	{"has no fence", "a worker that lost its claim", func(s idempotency.Stores) idempotency.Claimer { return unfenced{newReference(s)} }},
	{"never goes stale", "a worker that lost its claim", func(s idempotency.Stores) idempotency.Claimer { return neverStale{newReference(s)} }},
	{"lets everyone retire", "a stale record", func(s idempotency.Stores) idempotency.Claimer { return alwaysRetired{newReference(s)} }},
	{"takes a lost answer for a claim", "an answer that is lost", func(s idempotency.Stores) idempotency.Claimer { return claimedOnError{newReference(s)} }},
	{"forgets the user", "one key of two users", func(s idempotency.Stores) idempotency.Claimer { return userless{newReference(s)} }},
	{"forgets the endpoint", "one key of two users", func(s idempotency.Stores) idempotency.Claimer { return endpointless{newReference(s)} }},
	{"deduplicates services", "a service's key", func(s idempotency.Stores) idempotency.Claimer { return serviceAsUser{newReference(s)} }},
	{"swallows the store's error", "a store that refuses", func(s idempotency.Stores) idempotency.Claimer { return errorless{newReference(s)} }},
	{"waits for ever", "a store that refuses", func(s idempotency.Stores) idempotency.Claimer { return uncancellable{newReference(s)} }},
}

// upserting claims a key that another request has.
type upserting struct{ reference }

const upsertSQL = `
INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash, expires_at)
VALUES ($1, $2, $3, $4, NOW() + $5::interval)
ON CONFLICT ON CONSTRAINT uq_idem_key_user_endpoint DO UPDATE SET status = 'in_flight'
RETURNING id, locked_at`

func (c upserting) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	var claim idempotency.Claim
	err := c.pool.QueryRow(ctx, upsertSQL, req.Key, req.Scope.UserID, req.Scope.Endpoint, req.Hash, req.Route.TTL).Scan(&claim.ID, &claim.LockedAt)
	return &claim, err
}

// decoding decodes the stored answer into a map, which makes its numbers float64.
type decoding struct{ reference }

func (c decoding) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.reference.Read(ctx, req, audit)
	var body map[string]any
	if rec != nil && json.Unmarshal(rec.Body, &body) == nil {
		rec.Body, _ = json.Marshal(body)
	}
	return rec, err
}

// hashless treats every request under a key as the same.
type hashless struct{ reference }

func (c hashless) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.reference.Read(ctx, req, audit)
	if rec != nil {
		rec.Hash = req.Hash
	}
	return rec, err
}

// freeing removes a failed record, so that a retry executes again.
type freeing struct{ reference }

func (c freeing) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.reference.Read(ctx, req, audit)
	if rec != nil && rec.Status == idempotency.Failed {
		_, err = c.pool.Exec(ctx, `DELETE FROM idempotency_keys WHERE id = $1`, rec.ID)
		return nil, err
	}
	return rec, err
}

// neverExpired ignores expires_at.
type neverExpired struct{ reference }

func (c neverExpired) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.reference.Read(ctx, req, audit)
	if rec != nil {
		rec.Expired = false
	}
	return rec, err
}

// neverReclaiming does not execute again where no answer was stored.
type neverReclaiming struct{ reference }

func (neverReclaiming) Reclaim(context.Context, *idempotency.Record) (*idempotency.Claim, error) {
	return nil, nil
}

// leaking acquires a connection and returns it only when the claim succeeds.
type leaking struct{ reference }

func (c leaking) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	conn, err := c.pool.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	claim, err := c.reference.Claim(ctx, req)
	if claim != nil {
		conn.Release()
	}
	return claim, err
}

// uncancellable still waits for the store when the request is cancelled.
type uncancellable struct{ reference }

func (c uncancellable) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	return c.reference.Claim(context.WithoutCancel(ctx), req)
}

// unfenced completes the record by its key, also when another request has claimed it.
type unfenced struct{ reference }

func (c unfenced) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	claim, err := c.reference.Claim(ctx, req)
	if claim != nil {
		claim.Completer = byKey{&idempotency.RowCompleter{Store: c.pool}}
	}
	return claim, err
}

type byKey struct{ *idempotency.RowCompleter }

const completeByKeySQL = `
UPDATE idempotency_keys SET status = 'completed', response_code = $3, response_body = $4 WHERE idem_key = $1 AND scope_endpoint = $2`

func (byKey) Complete(b *pgx.Batch, _ *idempotency.Claim, req *idempotency.Request, resp *idempotency.Response) {
	b.Queue(completeByKeySQL, req.Key, req.Scope.Endpoint, resp.Status, idempotency.StoredBody(req, resp))
}

// neverStale never returns a stale record.
type neverStale struct{ reference }

func (c neverStale) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.reference.Read(ctx, req, audit)
	if rec != nil {
		rec.Stale = false
	}
	return rec, err
}

// alwaysRetired tells every request that it has retired the stale record.
type alwaysRetired struct{ reference }

func (c alwaysRetired) Retire(ctx context.Context, rec *idempotency.Record) (bool, error) {
	_, err := c.reference.Retire(ctx, rec)
	return err == nil, err
}

// claimedOnError returns a claim when the answer of the store was lost.
type claimedOnError struct{ reference }

func (c claimedOnError) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	claim, err := c.reference.Claim(ctx, req)
	if err != nil {
		return &idempotency.Claim{LockedAt: time.Now(), Completer: noCompleter{}}, nil
	}
	return claim, nil
}

type noCompleter struct{}

func (noCompleter) Complete(*pgx.Batch, *idempotency.Claim, *idempotency.Request, *idempotency.Response) {
}

func (noCompleter) Fail(context.Context, *idempotency.Claim, *idempotency.Response) error { return nil }

// userless claims every key for user 1.
type userless struct{ reference }

func (c userless) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	return c.reference.Claim(ctx, asUser1(req))
}

func (c userless) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	return c.reference.Read(ctx, asUser1(req), audit)
}

func asUser1(req *idempotency.Request) *idempotency.Request {
	other := *req
	first := int32(1)
	other.Scope.UserID = &first
	return &other
}

// endpointless claims a key for all endpoints.
type endpointless struct{ reference }

func (c endpointless) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	return c.reference.Claim(ctx, withoutEndpoint(req))
}

func (c endpointless) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	return c.reference.Read(ctx, withoutEndpoint(req), audit)
}

func withoutEndpoint(req *idempotency.Request) *idempotency.Request {
	other := *req
	other.Scope.Endpoint = "*"
	return &other
}

// serviceAsUser claims the keys of services for user 1.
type serviceAsUser struct{ reference }

func (c serviceAsUser) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	if req.Scope.UserID == nil {
		req = asUser1(req)
	}
	return c.reference.Claim(ctx, req)
}

// errorless reports an outage of the store as a key that another request has.
type errorless struct{ reference }

func (c errorless) Claim(ctx context.Context, req *idempotency.Request) (*idempotency.Claim, error) {
	claim, _ := c.reference.Claim(ctx, req)
	return claim, nil
}
