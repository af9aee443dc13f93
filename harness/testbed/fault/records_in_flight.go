package fault

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

const storedSQL = `SELECT ` + recordColumns + ` FROM idempotency_keys WHERE expires_at < NOW() - interval '900 days'`

// expiredInFlight follows the records that records-expire has found in flight. On a busy machine the command may run
// after their requests have ended, or strike the retries too, so what it did is read and not taken from the plan.
type expiredInFlight struct {
	w       System
	records []changedRecord // those that were still stored at the last look
}

// strike returns the job. Its hits are the records whose requests were still in progress when the command had ended.
func (f *expiredInFlight) strike(s Spec) func(context.Context) (int64, error) {
	var list []changedRecord // of the latest turn
	expireAndRun := f.w.thenRun(s, func(ctx context.Context) (n int64, err error) {
		list, err = f.w.update(ctx, expireSQL, s.State)
		f.records = append(f.records, list...)
		return int64(len(list)), err
	})
	return func(ctx context.Context) (int64, error) {
		if n, err := expireAndRun(ctx); err != nil || s.Run == "" {
			return n, err
		}
		stored, err := f.w.queryRecords(ctx, storedSQL)
		if err != nil {
			return 0, fmt.Errorf("read the records: %w", err)
		}
		executed, err := f.look(ctx, stored)
		return int64(len(without(list, executed))), err
	}
}

// revive gives the records their old times back.
func (f *expiredInFlight) revive(ctx context.Context) (int64, error) {
	stored, err := f.w.update(ctx, reviveSQL)
	if err != nil {
		return 0, err
	}
	for _, r := range stored {
		if r.Final {
			f.w.noteRecord(history.NoteExpired, r)
		}
	}
	_, err = f.look(ctx, stored)
	return int64(len(stored)), err
}

// look notes the records that are no longer stored, and returns all whose requests have been executed. The executions
// are read after the records, so a record without one has gone before its request could end well.
func (f *expiredInFlight) look(ctx context.Context, stored []changedRecord) ([]changedRecord, error) {
	executed, err := f.w.executed(ctx, f.records)
	if err != nil {
		return nil, fmt.Errorf("read the executions: %w", err)
	}
	gone := without(f.records, stored)
	for _, r := range gone {
		if slices.ContainsFunc(executed, r.same) {
			f.w.noteRecord(history.NoteExpired, r)
		} else {
			f.w.noteRecord(history.NoteRemoved, r)
		}
	}
	f.records = without(f.records, gone)
	return executed, nil
}

func (r changedRecord) same(o changedRecord) bool {
	return r.Key == o.Key && r.User == o.User && r.Endpoint == o.Endpoint
}

func without(all, some []changedRecord) []changedRecord {
	return slices.DeleteFunc(slices.Clone(all), func(r changedRecord) bool { return slices.ContainsFunc(some, r.same) })
}

// executed returns those of some records whose requests the evidence shows as executed.
func (w System) executed(ctx context.Context, records []changedRecord) ([]changedRecord, error) {
	if len(records) == 0 || w.Target.Evidence.Executions == "" {
		return nil, nil
	}
	keys := make([]string, len(records))
	for i, r := range records {
		keys[i] = r.Key
	}
	conn, err := pgx.Connect(ctx, w.Database)
	if err != nil {
		return nil, err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	rows, err := conn.Query(ctx, fmt.Sprintf(`SELECT DISTINCT key::text FROM (%s) AS executions WHERE key::text = ANY ($1)`, w.Target.Evidence.Executions), keys)
	if err != nil {
		return nil, err
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(records), func(r changedRecord) bool { return !slices.Contains(found, r.Key) }), nil
}
