package stages

import (
	"context"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/probe/timers"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// resources are what the recordings and all routes of a test run on.
type resources struct {
	postgres  *testbed.Postgres // of the testbeds whose server no fault strikes; nil if the service runs already
	pool      *pool.Pool
	pace      *pace
	shortcuts shortcut.Book
}

// openResources starts nothing yet. PostgreSQL starts with its first database.
func openResources(ctx context.Context, o Options) (_ *resources, err error) {
	r := &resources{}
	if !o.Target.Running() {
		server := testbed.PostgresOptions{BinDir: o.BinDir, Fast: true, Tell: o.Tell} // no fault strikes this server
		server.Settings = map[string]string{"shared_buffers": "32MB"}                 // many routes fill a cache of any size
		if r.postgres, err = testbed.OpenPostgres(ctx, server); err != nil {
			return nil, err
		}
	}
	r.pool = pool.New(r.postgres, o.tell)
	r.pace = newPace(r.pool, o)
	return r, nil
}

// installServers gets the missing servers before a round, where the user can be asked and no time of the test runs.
func (r *resources) installServers(ctx context.Context, o Options) error {
	user := install.User{Tell: o.Tell, Confirm: o.Confirm, Password: o.Password}
	if _, err := testbed.InstallServers(ctx, user, testbed.Options{Target: o.Target, Postgres: r.postgres}); err != nil {
		return install.As(testbed.ErrUnreachable, err)
	}
	return nil
}

// watchTimers lets time pass once for all routes, beside the loop. It begins when each of them has had its first tier.
func (r *resources) watchTimers(ctx context.Context, routes int) (_ []*timers.Place, stop func()) {
	watch, places := timers.NewWatch(routes)
	ctx, cancel := context.WithCancelCause(r.shortcuts.Open(ctx))
	var watching sync.WaitGroup
	watching.Go(func() { watch.Run(linger.WithLimit(ctx)) })
	return places, func() {
		cancel(linger.ErrDiscarded)
		watching.Wait()
	}
}

// closeAtInterruption lets idle testbeds stop beside those of the stages. One after the other, they would leave no time
// for the summary.
func closeAtInterruption(ctx context.Context, closeIdle func(context.Context) error) (await func() error) {
	closed := make(chan error, 1)
	stop := context.AfterFunc(ctx, func() { closed <- closeIdle(ctx) })
	return func() error {
		if stop() {
			return nil
		}
		return <-closed
	}
}
