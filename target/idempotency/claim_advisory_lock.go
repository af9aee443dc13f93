package idempotency

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// AdvisoryLockClaimer locks the key itself, not a row, and does not wait for the lock. Two keys can have the same lock by chance: one request
// is then told that its key is in flight, which is safe.
type AdvisoryLockClaimer struct {
	*InsertClaimer
	Pool *pgxpool.Pool
}

const advisoryLockSQL = `SELECT pg_try_advisory_xact_lock(hashtextextended(concat_ws(' ', $1::text, $2::integer, $3::text), 0))`

// Claim implements Claimer. Service calls never conflict, so they need no lock.
func (c *AdvisoryLockClaimer) Claim(ctx context.Context, req *Request) (*Claim, error) {
	if req.Scope.UserID == nil {
		return c.InsertClaimer.Claim(ctx, req)
	}
	tx, err := beginHeld(ctx, c.Pool)
	if err != nil {
		return nil, err
	}
	var locked bool
	if err := tx.QueryRow(ctx, advisoryLockSQL, req.Key, req.Scope.UserID, req.Scope.Endpoint).Scan(&locked); err != nil {
		tx.end(ctx)
		return nil, fmt.Errorf("lock key: %w", err)
	}
	if !locked {
		tx.end(ctx)
		return nil, ErrHeld
	}
	b := &pgx.Batch{}
	return tx.claim(ctx, b, queueClaim(b, req), req, c.Store)
}
