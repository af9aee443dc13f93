// Package pgstore is the driver of PostgreSQL.
package pgstore

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/notify"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Driver starts a server for one database. Most testbeds share a server instead, and use At.
var Driver = store.Driver{
	Name: "postgres", Title: "PostgreSQL", Field: "start: {database_env: DATABASE_URL}", Part: "database", SQL: true, Notifies: true,
	Signs: peer.SignsOf(peer.PostgreSQL), Speaks: speaks, Server: packaged,
	Start: start, Killable: true, Data: exporter, Configure: configure,
	Changes: effect.Postgres, NamesTables: true,
	Steps: schedule.Postgres, Faults: faults(), CanRaise: mayRaise, Alike: []string{"08006", readOnly, deadlockDetected, "57P01"},
	Deadlock: deadlockDetected,
}

// Options describe a database. Only DSN is required.
type Options struct {
	DSN   string // for the harness: no fault of a path affects it
	Whole bool   // the service may use the other databases of the server too
	// Notifies gets the statements of the service before PostgreSQL does. Without it, the statement NOTIFY is captured
	// only in functions and rules.
	Notifies *notify.Uses

	// Proxy is that of each path. If it has an Addr, all processes share one.
	Proxy pgwire.Options
	// Login returns what makes the URL of a process, from the address of its proxy. nil takes the user of DSN.
	Login func(ctx context.Context, process int, addr string) (url func() string, err error)
	// Cluster is the server if it is a throwaway one, and Name the database in it.
	Cluster *postgres.Cluster
	Name    string
	// Ours is a regular expression for the roles and databases that the harness has created, which no dump needs.
	Ours string
	// Stop ends the server; nil leaves it.
	Stop func(context.Context) error
}

// Store is one database.
type Store struct {
	options    Options
	links      store.Links
	shared     *Path // see Options.Proxy
	catalogs   atomic.Pointer[catalogs]
	triggers   triggerUse
	lag        atomic.Pointer[lag] // nil while no address lags
	saved      atomic.Bool         // it has a checkpoint
	configured []string            // the settings that configure has left, each as name=value

	asking sync.Mutex // guards conn
	conn   *pgx.Conn  // that asks for locks; nil before the first question
}

// At returns the store of a database that exists.
func At(o Options) *Store {
	s := &Store{options: o}
	s.options.Proxy.Earlier = s.earlier
	s.catalogs.Store(new(catalogs))
	return s
}

func start(ctx context.Context, spec store.Spec) (store.Store, error) {
	const name = "idemstorm"
	cluster, err := postgres.Start(ctx, postgres.Options{BinDir: spec.BinDir, Fast: true})
	if err != nil {
		return nil, err
	}
	if err := cluster.CreateDatabase(ctx, name); err != nil {
		return nil, errors.Join(err, cluster.Stop())
	}
	return At(Options{
		DSN: cluster.DSN(name), Proxy: pgwire.Options{Upstream: cluster.Addr(), Follow: !spec.Unread},
		Cluster: cluster, Name: name, Ours: "^" + name + "$",
		Stop: func(context.Context) error { return cluster.Stop() },
	}), nil
}

// DSN reaches the database without a proxy.
func (s *Store) DSN() string { return s.options.DSN }

// Connect implements store.Store.
func (s *Store) Connect(ctx context.Context, process int) (store.Path, error) {
	if s.shared != nil {
		return s.shared, nil
	}
	proxy, err := s.Listen()
	if err != nil {
		return nil, err
	}
	p := s.PathOf(proxy)
	switch {
	case s.options.Proxy.Addr != "": // its clients were configured by hand
		s.shared = p
	case s.options.Login != nil:
		p.url, err = s.options.Login(ctx, process, proxy.Addr())
	default:
		var dsn string
		dsn, err = postgres.ProxyDSN(s.options.DSN, proxy.Addr())
		p.url = func() string { return dsn }
	}
	return p, err
}

// Listen opens a proxy to the database. Close ends it at the latest.
func (s *Store) Listen() (*pgwire.Proxy, error) {
	proxy, err := pgwire.Listen(s.options.Proxy)
	if err == nil {
		s.links.Add(proxy.Proxy)
	}
	return proxy, err
}

// Close implements store.Store.
func (s *Store) Close(ctx context.Context) error {
	s.Disconnect(ctx)
	err := s.links.Close()
	if s.options.Stop != nil {
		err = errors.Join(err, s.options.Stop(ctx))
	}
	return err
}

// Path implements store.Path.
type Path struct {
	Proxy *pgwire.Proxy
	store *Store
	url   func() string
}

// PathOf makes a path of a proxy to this database.
func (s *Store) PathOf(proxy *pgwire.Proxy) *Path { return &Path{Proxy: proxy, store: s, url: s.DSN} }

// URL implements store.Path.
func (p *Path) URL() string { return p.url() }

// Link implements store.Path.
func (p *Path) Link() *wire.Proxy { return p.Proxy.Proxy }

// SetController implements store.Path.
func (p *Path) SetController(c step.Controller) error {
	return p.Proxy.SetController(p.store.Translate(c))
}

// Translate returns a controller as that of a proxy to this database.
func (s *Store) Translate(c step.Controller) pgwire.Controller {
	if c == nil {
		return nil
	}
	return &step.Translator[pgwire.Step, pgwire.Outcome]{To: c, Describe: s.describe, Result: s.result}
}
