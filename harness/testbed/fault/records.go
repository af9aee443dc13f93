package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// States of records that a spec may name.
const (
	stateAll      = ""
	stateFinal    = "final"
	stateInFlight = "in_flight"
)

// None of these kinds changes locked_at, the claim's own clock and half of its fence. A live worker would lose its claim, which neither time nor a
// server's wrong clock can cause. To get stale claims, stop their workers (replica-kill, replica-pause).

// checkRecords is the Check that all these kinds share.
func checkRecords(s Spec) error {
	if s.Run != "" && s.Run != runCleanup {
		return fmt.Errorf("run: %q is not %s", s.Run, runCleanup)
	}
	if !slices.Contains([]string{stateAll, stateFinal, stateInFlight}, s.State) {
		return fmt.Errorf("state: %q is neither %s nor %s", s.State, stateFinal, stateInFlight)
	}
	return nil
}

var errNoRecords = errors.New("records: this subject's key store cannot be reached")

// canChange says whether the run has what these kinds need.
func (w System) canChange(s Spec) bool {
	return w.Database != "" && w.Note != nil && (s.Run == "" || w.Command != nil && w.Target.HasCommand(s.Run))
}

// changedRecord is a record that an UPDATE has made older. Its fields stand in the order of recordColumns.
type changedRecord struct {
	Key      string
	Endpoint string
	User     int64
	Final    bool
}

const (
	recordColumns = `idem_key, scope_endpoint, COALESCE(scope_user_id, 0)::bigint, status <> 'in_flight'`
	returningSQL  = "\nRETURNING " + recordColumns
)

// change makes a job of an UPDATE on the key store. With expires it notes the final records that it changed: their keys may be executed once more.
func (w System) change(sql string, expires bool, args ...any) func(context.Context) (int64, error) {
	return func(ctx context.Context) (int64, error) {
		list, err := w.update(ctx, sql, args...)
		for _, r := range list {
			if expires && r.Final {
				w.noteRecord(history.NoteExpired, r)
			}
		}
		return int64(len(list)), err
	}
}

// update makes records older.
func (w System) update(ctx context.Context, sql string, args ...any) ([]changedRecord, error) {
	list, err := w.queryRecords(ctx, sql+returningSQL, args...)
	if err != nil {
		return nil, fmt.Errorf("make records older: %w", err)
	}
	return list, nil
}

// queryRecords sends a statement on a connection without a proxy.
func (w System) queryRecords(ctx context.Context, sql string, args ...any) ([]changedRecord, error) {
	conn, err := pgx.Connect(ctx, w.Database)
	if err != nil {
		return nil, fmt.Errorf("reach the key store: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	rows, err := conn.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[changedRecord])
}

func (w System) noteRecord(kind string, r changedRecord) {
	text := fmt.Sprintf("%s %d %s", r.Key, r.User, r.Endpoint)
	w.Note(history.Note{Kind: kind, Text: text, Key: r.Key, User: r.User, Endpoint: r.Endpoint})
}

// thenRun adds the command that the spec names, if any, to a job. As two faults their order would not be certain.
func (w System) thenRun(s Spec, do func(context.Context) (int64, error)) func(context.Context) (int64, error) {
	if s.Run == "" {
		return do
	}
	return func(ctx context.Context) (int64, error) {
		n, err := do(ctx)
		if err != nil {
			return n, err
		}
		return n, w.Command(ctx, s.Run, nil)
	}
}
