package idempotency

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// This file is shared by the strategies that hold a claim in a transaction. Action and completion run in that transaction, and the claim ends
// with it.

// ErrHeld is returned when another transaction has the key, so that the key's record may not be visible.
var ErrHeld = errors.New("the key is held by another transaction")

const (
	savepointSQL         = `SAVEPOINT action`
	rollbackSavepointSQL = `ROLLBACK TO SAVEPOINT action`
)

// heldTx is a transaction that holds a claim. Rollback undoes only the action, so that Fail can still mark the record.
type heldTx struct {
	pgx.Tx
	ended bool
}

// beginHeld always begins in READ COMMITTED, because a snapshot that is older than the lock does not show what the lock's last holder wrote.
func beginHeld(ctx context.Context, pool *pgxpool.Pool) (*heldTx, error) {
	tx, err := pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.ReadCommitted})
	if err != nil {
		return nil, fmt.Errorf("begin: %w", err)
	}
	return &heldTx{Tx: tx}, nil
}

// Commit implements pgx.Tx.
func (t *heldTx) Commit(ctx context.Context) error {
	t.ended = true
	return t.Tx.Commit(ctx)
}

// Rollback implements pgx.Tx.
func (t *heldTx) Rollback(ctx context.Context) error {
	if t.ended {
		return pgx.ErrTxClosed
	}
	if _, err := t.Exec(ctx, rollbackSavepointSQL); err != nil {
		t.end(ctx)
		return fmt.Errorf("undo the action: %w", err)
	}
	return nil
}

// end rolls the whole transaction back and returns the connection to the pool. It does nothing after a commit.
func (t *heldTx) end(ctx context.Context) {
	if t.ended {
		return
	}
	t.ended = true
	ctx, cancel := withCleanupTime(ctx, rollbackTime)
	defer cancel()
	_ = t.Tx.Rollback(ctx) // on failure the pool closes the connection
}

// queueClaim queues the insert of InsertClaimer.
func queueClaim(b *pgx.Batch, req *Request) *pgx.QueuedQuery {
	return b.Queue(claimSQL, req.Key, req.Scope.UserID, req.Scope.Endpoint, req.Hash, req.Route.TTL)
}

// claim sends the batch. Its statement claimed returns id and locked_at if the request has the claim, and no row otherwise. The action begins
// after it. If there is no claim, the transaction ends.
func (t *heldTx) claim(ctx context.Context, b *pgx.Batch, claimed *pgx.QueuedQuery, req *Request, store DB) (*Claim, error) {
	claim := Claim{Tx: t, Completer: heldCompleter{&RowCompleter{store}, t, req}, Release: func() { t.end(ctx) }}
	claimed.QueryRow(func(r pgx.Row) error { return r.Scan(&claim.ID, &claim.LockedAt) })
	b.Queue(savepointSQL)
	err := t.SendBatch(ctx, b).Close()
	if err == nil {
		return &claim, nil
	}
	t.end(ctx)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, nil
	case hasCode(err, "23503"):
		return nil, ErrUserDeleted
	case hasCode(err, "55P03"), IsSerializationFailure(err):
		return nil, fmt.Errorf("claim key: %w: %w", ErrHeld, err)
	}
	return nil, fmt.Errorf("claim key: %w", err)
}

// heldCompleter writes in the claim's transaction while that is open.
type heldCompleter struct {
	*RowCompleter
	tx  *heldTx
	req *Request
}

// failedSQL is for a claim whose transaction has ended. It waits for a commit whose outcome is unknown, and changes nothing if that succeeds or if
// another request has claimed the key since.
const failedSQL = `
INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash, expires_at, status, response_code)
VALUES ($1, $2, $3, $4, NOW() + $5::interval, 'failed', $6)
ON CONFLICT (idem_key, scope_user_id, scope_endpoint) DO UPDATE
SET status = 'failed', response_code = EXCLUDED.response_code
WHERE idempotency_keys.id = $7 AND idempotency_keys.status = 'in_flight'`

// Fail implements Completer.
func (c heldCompleter) Fail(ctx context.Context, claim *Claim, resp *Response) error {
	if c.tx.ended {
		r := c.req
		_, err := c.Store.Exec(ctx, failedSQL, r.Key, r.Scope.UserID, r.Scope.Endpoint, r.Hash, r.Route.TTL, resp.Status, claim.ID)
		if err != nil {
			return fmt.Errorf("store failure of key: %w", err)
		}
		return nil
	}
	if _, err := c.tx.Exec(ctx, failSQL, claim.ID, claim.LockedAt, resp.Status); err != nil {
		return fmt.Errorf("mark record %d failed: %w", claim.ID, err)
	}
	return c.tx.Commit(ctx)
}
