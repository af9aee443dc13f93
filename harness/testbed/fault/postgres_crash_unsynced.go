package fault

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// unsynced are the settings under which a commit is acknowledged before it is on the disk, and nothing else writes it there soon.
var unsynced = map[string]string{"synchronous_commit": "off", "bgwriter_lru_maxpages": "0", "checkpoint_timeout": "1d"}

// crashUnsynced loses commits that synchronous_commit=off does not protect. A SIGKILL alone is not enough: the kernel keeps what the WAL writer has
// handed over, which is each full page of 8 kB. So the WAL writer is stopped for the time of lag. Commits of that time exist only in the server's
// memory, as they do for up to three times wal_writer_delay otherwise.
var crashUnsynced = Kind{
	Name:  "postgres-crash-unsynced",
	Story: "for a while (lag), the database server confirms commits before they are on disk (synchronous_commit=off); then all its processes are killed, and it recovers when the fault ends",
	Sees:  "503 until it has recovered; a confirmed order may be gone",
	Holds: "only the confirmed orders of the last moment (lag) are lost, and the report lists them; no key that is left is executed again",
	Total: true,
	On:    onlyPostgres,
	Check: func(s Spec) error {
		if s.Lag == 0 {
			return errors.New("lag: it says for how long commits are only in memory before the kill; 0 would lose nothing")
		}
		return checkLag(s)
	},
	Injector: func(s Spec, w System) (Injector, error) {
		if w.Postgres == nil || w.Note == nil {
			return nil, errNotOurs
		}
		resetSettings := func(ctx context.Context) error {
			return w.Postgres.ResetSystem(ctx, slices.Collect(maps.Keys(unsynced))...)
		}
		return &crashInjector{
			kind: s.Kind, lag: s.Lag, system: w,
			weaken: func(ctx context.Context) error {
				if err := w.Postgres.AlterSystem(ctx, unsynced); err != nil {
					return err
				}
				return w.Postgres.Hold(ctx, postgres.WALWriter)
			},
			restore: func(ctx context.Context) error {
				return errors.Join(w.Postgres.Resume(), resetSettings(ctx))
			},
			restart: func(ctx context.Context) error {
				if err := w.Postgres.Restart(ctx); err != nil {
					return err
				}
				return resetSettings(ctx)
			},
		}, nil
	},
}
