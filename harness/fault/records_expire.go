package fault

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Both statements move the creation and the expiry of a record by far more than any record's lifetime.
const (
	expireSQL = `
UPDATE idempotency_keys
SET created_at = created_at - interval '1000 days', expires_at = expires_at - interval '1000 days'
WHERE expires_at > NOW() AND ($1 = '' OR ($1 = 'in_flight') = (status = 'in_flight'))`
	reviveSQL = `
UPDATE idempotency_keys
SET created_at = created_at + interval '1000 days', expires_at = expires_at + interval '1000 days'
WHERE expires_at < NOW() - interval '900 days'`
)

// recordsExpire makes records expire. Records in flight get their old times back when the fault ends, so that their keys are judged like any other:
// cleanup must not have deleted them. Their requests should take longer than the fault. Where one did not, its record was final and expired, and cleanup was
// right to delete it.
var recordsExpire = Kind{
	Name:  "records-expire",
	Story: "stored keys expire: those of requests in progress while the fault lasts, others for good",
	Sees:  "an expired key is executed again",
	Holds: "one execution for each lifetime of a key, also if many requests arrive at the same instant",
	On:    []Target{Records},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.canChange(s) {
			return nil, errNoRecords
		}
		if s.State != stateInFlight {
			return &jobInjector{every: s.Every, do: w.thenRun(s, w.change(expireSQL, true, s.State))}, nil
		}
		var expired []changedRecord
		return &jobInjector{
			every: s.Every,
			do: w.thenRun(s, func(ctx context.Context) (int64, error) {
				list, err := w.update(ctx, expireSQL, s.State)
				expired = append(expired, list...)
				return int64(len(list)), err
			}),
			undo: func(ctx context.Context) (int64, error) {
				kept, err := w.update(ctx, reviveSQL)
				if err != nil {
					return 0, err
				}
				finals := slices.DeleteFunc(slices.Clone(kept), func(r changedRecord) bool { return !r.Final })
				deleted := slices.DeleteFunc(expired, func(r changedRecord) bool {
					return slices.ContainsFunc(kept, func(k changedRecord) bool { return k.Key == r.Key && k.User == r.User && k.Endpoint == r.Endpoint })
				})
				executed, err := w.executed(ctx, deleted)
				for _, r := range append(finals, executed...) {
					w.noteExpiry(r)
				}
				return int64(len(kept)), err
			},
		}, nil
	},
	Check: checkRecords,
}

// executed returns those of some records whose requests were executed.
func (w System) executed(ctx context.Context, records []changedRecord) ([]changedRecord, error) {
	if len(records) == 0 {
		return nil, nil
	}
	keys := make([]string, len(records))
	for i, r := range records {
		keys[i] = r.Key
	}
	conn, err := pgx.Connect(ctx, w.Database)
	if err != nil {
		return nil, fmt.Errorf("read the executions: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	rows, err := conn.Query(ctx, fmt.Sprintf(`SELECT DISTINCT key::text FROM (%s) AS executions WHERE key::text = ANY ($1)`, w.Target.Evidence.Executions), keys)
	if err != nil {
		return nil, fmt.Errorf("read the executions: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("read the executions: %w", err)
	}
	return slices.DeleteFunc(records, func(r changedRecord) bool { return !slices.Contains(found, r.Key) }), nil
}
