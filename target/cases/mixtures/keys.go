package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// window is how long a mistake leaves its gap open.
const window = 25 * time.Millisecond

type answer struct {
	status int
	body   map[string]any
}

func refusal(status int, code string) answer { return answer{status, map[string]any{"error": code}} }

var (
	inFlight  = refusal(http.StatusConflict, "idempotency_in_flight")
	failed    = refusal(http.StatusConflict, "idempotency_previous_failed")
	storeDown = refusal(http.StatusServiceUnavailable, "idempotency_store_unavailable")
)

type database interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// call is one attempt.
type call struct {
	*service
	ctx              context.Context
	route            Route
	key, user, order string
	hash             string
	body             map[string]any
}

func (c *call) makes(mistake string) bool { return c.Mistake == mistake && c.At == c.route.Role }

func (c *call) exec(db database, sql string, args ...any) (rows int64, err error) {
	tag, err := db.Exec(c.ctx, c.fill(sql), args...)
	return tag.RowsAffected(), err
}

const ofKey = ` WHERE ${key} = $1 AND ${user} = $2 AND scope = $3`

func (c *call) scope(more ...any) []any { return append([]any{c.key, c.user, c.route.Name}, more...) }

func (s *service) handle(route Route, r *http.Request) answer {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	c := &call{
		service: s, ctx: ctx, route: route, key: strings.ToLower(r.Header.Get("Idempotency-Key")),
		user: r.Header.Get("X-User"), order: r.PathValue("order"),
	}
	if json.NewDecoder(r.Body).Decode(&c.body) != nil {
		return refusal(http.StatusBadRequest, "bad_body")
	}
	var hashed any = c.body
	if c.makes("hash-of-names") {
		hashed = slices.Sorted(maps.Keys(c.body))
	}
	c.hash = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, c.order, hashed)))
	if c.makes("debit-before-claim") && c.key != "" {
		if c.book(s.pool, c.cents()) != nil {
			return storeDown
		}
	}
	switch {
	case c.key == "", c.makes("unguarded"):
		return c.inTransaction(c.work)
	case s.ClaimInside:
		return c.claimInside()
	}
	return c.claimOutside()
}

// inTransaction commits only a success.
func (c *call) inTransaction(do func(database) (answer, error)) (a answer) {
	rollBack := errors.New("refused")
	err := pgx.BeginFunc(c.ctx, c.pool, func(tx pgx.Tx) (err error) {
		if a, err = do(tx); err == nil && a.status >= http.StatusBadRequest {
			return rollBack
		}
		return err
	})
	if err != nil && err != rollBack {
		return storeDown
	}
	return a
}

func (c *call) claim(db database) (won bool, err error) {
	if c.makes("check-then-insert") {
		err = db.QueryRow(c.ctx, c.fill(`SELECT count(*) = 0 FROM ${keys}`+ofKey), c.scope()...).Scan(&won)
		if !won {
			return false, err
		}
		time.Sleep(window)
	}
	rows, err := c.exec(db, `INSERT INTO ${keys} (${key}, ${user}, scope, hash) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`, c.scope(c.hash)...)
	return won || rows == 1, err
}

// complete is the fence: it changes nothing once the key has failed.
func (c *call) complete(db database, a answer) (answer, error) {
	rows, err := c.exec(db, `UPDATE ${keys} SET status = 'completed', code = $4, answer = $5`+ofKey+` AND status = 'in_flight'`,
		c.scope(a.status, a.body)...)
	if rows == 0 && !c.makes("check-then-insert") {
		return failed, err
	}
	return a, err
}

func (c *call) workAndComplete(tx database) (answer, error) {
	a, err := c.work(tx)
	if err != nil || a.status >= http.StatusBadRequest {
		return a, err
	}
	return c.complete(tx, a)
}

func (c *call) claimInside() answer {
	won := true
	a := c.inTransaction(func(tx database) (a answer, err error) {
		if won, err = c.claim(tx); err != nil || !won {
			return inFlight, err
		}
		return c.workAndComplete(tx)
	})
	if !won && a.status != storeDown.status {
		return c.repeat()
	}
	return a
}

func (c *call) claimOutside() answer {
	won, err := c.claim(c.keys)
	switch {
	case err != nil && (c.route.FailsOpen || c.makes("fails-open")):
		return c.inTransaction(c.work)
	case err != nil:
		return storeDown
	case !won:
		return c.repeat()
	case c.makes("complete-after-commit"):
		a := c.inTransaction(c.work)
		time.Sleep(8 * window)
		_, _ = c.complete(c.keys, a) // the mistake
		return a
	}
	a := c.inTransaction(c.workAndComplete)
	if c.makes("audit-after-commit") && a.status < http.StatusBadRequest {
		time.Sleep(8 * window)
		_ = c.audit(c.keys, c.route.Role, a.body["id"]) // the mistake
	}
	return a
}

// repeat answers the loser of a claim.
func (c *call) repeat() answer {
	var status, hash string
	var stored answer
	_, err := c.exec(c.keys, `UPDATE ${keys} SET status = 'failed'`+ofKey+` AND status = 'in_flight' AND locked_at < now() - interval '2s'`, c.scope()...)
	if err == nil {
		err = c.keys.QueryRow(c.ctx, c.fill(`SELECT status, hash, coalesce(code, 0), answer FROM ${keys}`+ofKey), c.scope()...).
			Scan(&status, &hash, &stored.status, &stored.body)
	}
	switch {
	case err != nil && c.route.FailsOpen && !c.ClaimInside:
		return c.inTransaction(c.work)
	case err != nil:
		return storeDown
	case hash != c.hash:
		return refusal(http.StatusUnprocessableEntity, "idempotency_key_body_mismatch")
	case status == "failed":
		return failed
	case status == "in_flight":
		if c.makes("loser-audits") {
			_ = c.audit(c.pool, c.route.Role, nil) // the mistake
		}
		return inFlight
	}
	kind, subject := "replay", any(nil)
	if c.makes("replay-audited-as-order") {
		kind, subject = c.route.Role, stored.body["id"]
	}
	if c.audit(c.pool, kind, subject) != nil {
		return storeDown
	}
	stored.body["idempotency_replayed"] = true
	return stored
}
