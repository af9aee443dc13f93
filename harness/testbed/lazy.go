package testbed

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A target file that names other stores does not say whether the service reads DATABASE_URL too. So that variable leads
// to a listener, and PostgreSQL starts with the first connection to it.

// lazyDatabase are these listeners.
type lazyDatabase struct {
	password  onlyPassword // of all their URLs
	listeners []net.Listener
	stops     []context.CancelFunc
	accepting sync.WaitGroup
	failed    atomic.Pointer[error] // why PostgreSQL did not start
}

// mayLackPostgres reports whether nothing in the target file, the scenario or the options calls for PostgreSQL.
func (b *Testbed) mayLackPostgres() bool { return mayLackPostgres(b.options, b.Target) }

// CanStrike reports whether a testbed has the database server that it would have opened for some faults.
func CanStrike(b *Testbed, faults []fault.Spec) bool {
	o := b.options
	o.Faults = faults
	return mayLackPostgres(o, b.Target) == b.mayLackPostgres()
}

func mayLackPostgres(o Options, t target.Target) bool {
	struck := []fault.Target{fault.Postgres, fault.Pooler, fault.Table, fault.Records}
	if !target.SQLRunsInMySQL(t) {
		struck = append(struck, fault.Database, fault.Both)
	}
	switch s := t.Settings(); {
	case !o.Lazy, o.Database != nil, o.Postgres != nil && o.Postgres.dsn != "", o.Serve != nil, o.Direct:
		return false
	case t.UsesSQL() && !target.SQLRunsInMySQL(t), t.Start.StoreEnv != "", t.Start.Superuser != nil, t.NeedsServer():
		return false
	case s.PgBouncer, s.Standby != "":
		return false
	}
	return !slices.ContainsFunc(o.Faults, func(f fault.Spec) bool { return slices.Contains(struck, f.Target()) })
}

// connectLazily gives a process a listener of its own, while PostgreSQL has not started.
func (b *Testbed) connectLazily(ctx context.Context, process int, a *target.Addresses) (err error) {
	if process != 0 && len(b.lazy.listeners) > 0 && b.attached.Find(pgstore.Driver.Name) == nil {
		a.Database, err = b.awaitPostgres(ctx, process)
	}
	return err
}

// awaitPostgres opens the listener of a process, and returns its URL.
func (b *Testbed) awaitPostgres(ctx context.Context, process int) (url string, err error) {
	listener, err := loopback.Listen("")
	if err != nil {
		return "", fmt.Errorf("listen for clients of PostgreSQL: %w", err)
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	if b.lazy.password == "" {
		b.lazy.password = onlyPassword(rand.Text())
	}
	password := b.lazy.password
	b.lazy.listeners, b.lazy.stops = append(b.lazy.listeners, listener), append(b.lazy.stops, stop)
	b.lazy.accepting.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			if err := b.takeClient(ctx, conn, process, password); err != nil {
				if _ = conn.Close(); ctx.Err() == nil {
					b.lazy.failed.CompareAndSwap(nil, &err)
				}
			}
		}
	})
	return fmt.Sprintf("postgres://idemstorm:%s@%s/idemstorm?sslmode=disable", password, listener.Addr()), nil
}

func (b *Testbed) takeClient(ctx context.Context, conn net.Conn, process int, password onlyPassword) error {
	if failed := b.lazy.failed.Load(); failed != nil {
		return *failed
	}
	to, err := b.StoreOf(ctx, pgstore.Driver)
	if err != nil {
		return err
	}
	r, err := b.Connect(ctx, to, process)
	if err == nil {
		r.Link().Take(conn, wire.Guest{Addr: conn.LocalAddr().String(), URL: r.URL(), Names: password})
	}
	return err
}

// onlyPassword implements wire.Names. It lets in the clients that know it, since any user of the machine can connect.
type onlyPassword string

func (onlyPassword) Admit(_ context.Context, _, own wire.Login) (wire.Login, error) { return own, nil }

func (p onlyPassword) Password(string) string                                 { return string(p) }
func (onlyPassword) Adapt(_ context.Context, _ wire.Login, sql string) string { return sql }

// close ends the listeners. It fails if the service has needed PostgreSQL in vain.
func (l *lazyDatabase) close() error {
	for i, listener := range l.listeners {
		l.stops[i]()
		_ = listener.Close() // it may be closed already
	}
	l.accepting.Wait()
	if failed := l.failed.Load(); failed != nil {
		return fmt.Errorf("the service connects to PostgreSQL: %w", *failed)
	}
	return nil
}
