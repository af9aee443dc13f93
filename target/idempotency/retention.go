package idempotency

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// Sweeper removes expired records.
type Sweeper interface {
	// Sweep removes up to limit expired records and returns how many it removed.
	Sweep(ctx context.Context, db DB, limit int) (int64, error)
}

// Eraser removes a user's records inside the transaction that erases the user.
type Eraser interface {
	Erase(ctx context.Context, tx pgx.Tx, userID int32) (int64, error)
}

// ResumingSweeper can begin a batch where the last one ended. Removed records stay in the index until a vacuum, so a batch that begins at the
// front of the index must skip all of them: removing n records then takes n² steps.
type ResumingSweeper interface {
	Sweeper
	// SweepFrom removes up to limit expired records, and may skip those that expired before from. last is the from of
	// the next batch. The zero time is before all records.
	SweepFrom(ctx context.Context, db DB, from time.Time, limit int) (n int64, last time.Time, err error)
}

// ExpirySweeper removes expired records by the database's clock. It keeps those whose claim is live: locked, or in
// flight and not yet stale. So it can run while the server handles requests (contract section 7).
type ExpirySweeper struct {
	// StaleAfter must be at least that of the claimer. 0 means DefaultStaleAfter.
	StaleAfter time.Duration
}

// sweepSQL includes records that expired exactly at $1, because the last batch may not have removed all of them.
const sweepSQL = `
WITH due AS (
    SELECT id, expires_at FROM idempotency_keys
    WHERE expires_at >= $1 AND expires_at < NOW() AND status IN ('completed', 'failed')
    ORDER BY expires_at
    LIMIT $2
    FOR UPDATE SKIP LOCKED
), gone AS (
    DELETE FROM idempotency_keys USING due WHERE idempotency_keys.id = due.id RETURNING due.expires_at
)
SELECT count(*), COALESCE(max(expires_at), $1) FROM gone`

// sweepAbandonedSQL scans the table, because the index of the contract leaves out records in flight. An index for them
// would cost every claim a write. A worker that wakes after its record has gone is stopped by the fence.
const sweepAbandonedSQL = `
DELETE FROM idempotency_keys
WHERE id = ANY (ARRAY(
    SELECT id FROM idempotency_keys
    WHERE status = 'in_flight' AND expires_at < NOW() AND NOW() - locked_at > $1::interval
    LIMIT $2
    FOR UPDATE SKIP LOCKED
))`

// Sweep implements Sweeper.
func (s ExpirySweeper) Sweep(ctx context.Context, db DB, limit int) (int64, error) {
	n, _, err := s.SweepFrom(ctx, db, time.Time{}, limit)
	return n, err
}

// SweepFrom implements ResumingSweeper. Abandoned records come after all that have ended, so that only the last batches
// scan the table. They are removed whenever they expired, and do not move last.
func (s ExpirySweeper) SweepFrom(ctx context.Context, db DB, from time.Time, limit int) (n int64, last time.Time, err error) {
	if err := db.QueryRow(ctx, sweepSQL, from, limit).Scan(&n, &last); err != nil {
		return 0, from, fmt.Errorf("sweep expired records: %w", err)
	}
	room := int64(limit) - n
	if room == 0 {
		return n, last, nil
	}
	if s.StaleAfter <= 0 {
		s.StaleAfter = DefaultStaleAfter
	}
	tag, err := db.Exec(ctx, sweepAbandonedSQL, s.StaleAfter, room)
	if err != nil {
		return n, last, fmt.Errorf("sweep abandoned records: %w", err)
	}
	return n + tag.RowsAffected(), last, nil
}

const (
	// restFactor is how much longer than a batch the pause after it is, so that a sweep uses the database for at most a tenth of the time.
	restFactor = 9
	// maxRest bounds the pause after a slow batch.
	maxRest = time.Second
)

// SweepAll removes expired records in batches until a batch is not full, and returns how many it removed. It pauses between batches, so that
// requests which wait for a batch can finish before the next one. If ctx ends during a pause, it returns the error of ctx.
func SweepAll(ctx context.Context, s Sweeper, db DB, batch int) (total int64, err error) {
	resuming, canResume := s.(ResumingSweeper)
	var from time.Time
	for {
		start := time.Now()
		var n int64
		if canResume {
			n, from, err = resuming.SweepFrom(ctx, db, from, batch)
		} else {
			n, err = s.Sweep(ctx, db, batch)
		}
		total += n
		if err != nil || n < int64(batch) {
			return total, err
		}
		select {
		case <-time.After(min(restFactor*time.Since(start), maxRest)):
		case <-ctx.Done():
			return total, fmt.Errorf("sweep stopped between two batches: %w", ctx.Err())
		}
	}
}

// RecordEraser deletes every record of the user, also those in flight. The fence then stops their workers.
type RecordEraser struct{}

const eraseSQL = `DELETE FROM idempotency_keys WHERE scope_user_id = $1`

// Erase implements Eraser.
func (RecordEraser) Erase(ctx context.Context, tx pgx.Tx, userID int32) (int64, error) {
	tag, err := tx.Exec(ctx, eraseSQL, userID)
	if err != nil {
		return 0, fmt.Errorf("erase records of user %d: %w", userID, err)
	}
	return tag.RowsAffected(), nil
}
