// Package mysqlstore is the driver of MySQL and MariaDB.
package mysqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// Driver starts a server with one database.
var Driver = store.Driver{
	Name: "mysql", Title: "MySQL", Field: "mysql: {env: DATABASE_URL}", Part: "database", SQL: true,
	Signs:  peer.SignsOf(peer.MySQL),
	Greet:  mysqlwire.AnswersGreeting,
	Server: packaged,
	Start:  start, NamesDatabase: true, Data: exporter, Configure: configure,
	Changes: effect.MySQL,
	Steps:   schedule.MySQL, Faults: store.Errors("MySQL answers with the error", mysqlwire.Injectable()), Alike: []string{"1290", "1317"},
	Deadlock: "1213",
	CanRaise: func(code string, at schedule.Step) bool { return mayRaise(code, at.SQL, at.Writes) },
}

// Store is one database.
type Store struct {
	Server *mysql.Server // nil if it was started elsewhere

	dsn      string
	unread   bool
	whole    bool // see store.Spec
	links    store.Links
	routines atomic.Pointer[[]string] // stored functions that write
	views    readViews
	db       func() (*sql.DB, error)
}

// At returns the store of a database that exists, by its address for Go's driver. It opens no paths.
func At(dsn string) *Store {
	s := &Store{dsn: dsn, db: sync.OnceValues(func() (*sql.DB, error) { return sql.Open("mysql", dsn) })}
	s.routines.Store(new([]string))
	return s
}

func start(ctx context.Context, spec store.Spec) (store.Store, error) {
	server, err := mysql.StartFrom(ctx, spec.BinDir, filepath.Join(spec.Dir, spec.Name+".log"), cmp.Or(spec.Database, mysql.Name))
	if err != nil {
		return nil, err
	}
	s := At(server.DSN(server.Addr()))
	s.Server, s.unread, s.whole = server, spec.Unread, spec.Whole
	return s, nil
}

// DSN reaches the database without a proxy, for Go's driver.
func (s *Store) DSN() string { return s.dsn }

// Prepare implements store.Preparer.
func (s *Store) Prepare(ctx context.Context) error {
	var routines []string
	db, err := s.db()
	if err == nil {
		routines, err = firstColumn(ctx, db, routinesSQL, func(map[string]string) bool { return true })
	}
	if err != nil {
		return fmt.Errorf("watch MySQL: %w", err)
	}
	s.routines.Store(&routines)
	return nil
}

// Version implements store.Versioner.
func (s *Store) Version(ctx context.Context) (version string, err error) {
	db, err := s.db()
	if err == nil {
		err = db.QueryRowContext(ctx, "SELECT version()").Scan(&version)
	}
	return version, err
}

// Connect implements store.Store.
func (s *Store) Connect(context.Context, int) (store.Path, error) {
	if s.Server == nil {
		return nil, errNotOurs
	}
	proxy, err := mysqlwire.Listen(mysqlwire.Options{Upstream: s.Server.Addr(), Follow: !s.unread})
	if err != nil {
		return nil, err
	}
	s.links.Add(proxy.Proxy)
	return s.PathOf(proxy), nil
}

// Locate implements store.Queried.
func (s *Store) Locate(e *evidence.Stores) { e.SQL = evidence.MySQL + s.DSN() }

// Close implements store.Store.
func (s *Store) Close(context.Context) error {
	err := s.links.Close()
	if db, failed := s.db(); failed == nil {
		_ = db.Close() // it has only asked questions
	}
	if s.Server != nil {
		err = errors.Join(err, s.Server.Stop())
	}
	return err
}

// Path implements store.Path.
type Path struct {
	Proxy *mysqlwire.Proxy
	store *Store
}

// PathOf makes a path of a proxy to this server.
func (s *Store) PathOf(proxy *mysqlwire.Proxy) *Path { return &Path{proxy, s} }

// URL implements store.Path.
func (p *Path) URL() string { return p.store.Server.URL(p.Proxy.Addr()) }

// Link implements store.Path.
func (p *Path) Link() *wire.Proxy { return p.Proxy.Proxy }

// SetController implements store.Path.
func (p *Path) SetController(c step.Controller) error {
	return p.Proxy.SetController(p.store.Translate(c))
}
