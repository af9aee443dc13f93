package fault

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// failover replaces the database server by its standby. Before the kill, the primary's WAL sender is stopped for the time of lag. So asynchronous
// replication is certain to lose what was acknowledged meanwhile, and under synchronous replication commits wait. The old primary never comes back.
var failover = Kind{
	Name:  "failover",
	Story: "replication is held back for a while (lag), the database server is killed, and its standby takes over when the fault ends",
	Sees:  "503 until the standby has taken over; with asynchronous replication, a confirmed order may be gone",
	Holds: "with synchronous replication, no confirmed order is lost; with asynchronous replication, only those of the last moment (lag), and the report lists them; no key that is left is executed again",
	Total: true,
	On:    onlyPostgres,
	Check: checkLag,
	Injector: func(s Spec, w System) (Injector, error) {
		if w.Postgres == nil || w.Standby == nil || w.Note == nil {
			return nil, errors.New("failover: this run has no standby; set subject.standby")
		}
		return &crashInjector{
			kind: s.Kind, lag: s.Lag, system: w,
			weaken: func(ctx context.Context) error {
				if err := w.Postgres.AwaitReplication(ctx); err != nil || s.Lag <= 0 {
					return err
				}
				return w.Postgres.Hold(ctx, postgres.WALSender)
			},
			restore: func(context.Context) error { return w.Postgres.Resume() },
			restart: func(ctx context.Context) error { return promoteStandby(ctx, w) },
		}, nil
	},
}

// promoteStandby promotes the standby, points every proxy at it, and closes the connections to the old primary. It returns when writes succeed
// through every proxy.
func promoteStandby(ctx context.Context, w System) error {
	if err := w.Standby.Promote(ctx); err != nil {
		return err
	}
	var proxies []*wire.Proxy
	for _, p := range w.Paths {
		if p.Route.To.Driver.SQL {
			proxies = append(proxies, p.Route.Link())
		}
	}
	if w.Front != nil {
		proxies = append(proxies, w.Front.Proxy)
	}
	for _, proxy := range proxies {
		proxy.SetUpstream(w.Standby.Addr())
		proxy.Reset()
	}
	for _, proxy := range proxies {
		if err := checkWrites(ctx, w.Database, proxy); err != nil {
			return err
		}
	}
	return nil
}

// assignTransaction succeeds only where writes are allowed, and writes nothing.
const assignTransaction = `SELECT pg_current_xact_id()::text`

func checkWrites(ctx context.Context, dsn string, proxy *wire.Proxy) error {
	through, err := postgres.ProxyDSN(dsn, proxy.Addr())
	if err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, through)
	if err != nil {
		return fmt.Errorf("connect to the promoted standby through a proxy: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	if _, err := conn.Exec(ctx, assignTransaction); err != nil {
		return fmt.Errorf("write to the promoted standby: %w", err)
	}
	return nil
}
