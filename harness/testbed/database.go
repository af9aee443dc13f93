package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// keyStore is the name of the second way to PostgreSQL, by which a service reaches its keys.
const keyStore = "start.store_env"

// ourNames matches the roles and databases that testbeds create.
const ourNames = `^(idemstorm(_\d+_\d+)?|actor\d+|idemstorm_service\d*)$`

// startPostgres attaches the database of the testbed, unless it can wait for the first connection.
func (b *Testbed) startPostgres(ctx context.Context) (err error) {
	if b.mayLackPostgres() {
		b.addresses.Database, err = b.awaitPostgres(ctx, 0)
		return err
	}
	began := time.Now()
	to, err := b.StoreOf(ctx, pgstore.Driver)
	b.Database = b.database()
	if err != nil {
		return err
	}
	if !b.Database.Exclusive {
		b.omitFromOpen(began) // the shared server may have started
	}
	if b.addresses.Database = b.Database.DSN; b.served().Start.StoreEnv == "" {
		return nil
	}
	second := pgstore.Driver.Running(secondWay{s: to.Store})
	second.Part = string(fault.Store)
	_, err = b.Attach(ctx, keyStore, second)
	return err
}

// createDatabase is the Start of PostgreSQL in a testbed, which may share a server. It starts PgBouncer too, if the
// scenario wants it. Close drops the database, also after an error.
func (b *Testbed) createDatabase(ctx context.Context, spec store.Spec) (_ store.Store, err error) {
	o, d := b.options, b.database()
	switch {
	case d.DSN != "": // an earlier try has failed after this point
	case o.Database != nil:
		d = *o.Database
	case o.Own != nil:
		own := *o.Own
		own.BinDir = cmp.Or(own.BinDir, spec.BinDir)
		d, err = StartOwnDatabase(ctx, own, "")
	default:
		d, err = o.Postgres.from(spec.BinDir).databaseFor(ctx, b.served(), o.Faults)
	}
	if err != nil {
		return nil, err
	}
	b.created.Store(&d)
	if d.Cluster != nil {
		if err := d.Cluster.UseSCRAM(ctx); err != nil {
			return nil, err
		}
	}
	upstream := d.Addr
	if b.served().Settings().PgBouncer {
		if err := b.startBouncer(ctx, d); err != nil {
			return nil, err
		}
		upstream = b.Bouncer.Addr()
	}
	return pgstore.At(pgstore.Options{
		DSN: d.DSN, Whole: b.ownsServers(), Notifies: b.Notifies(), Login: b.login,
		Cluster: d.Cluster, Name: d.Name, Ours: ourNames,
		Proxy: pgwire.Options{Upstream: upstream, Follow: !spec.Unread, Params: o.Params, Texts: &b.statements},
	}), nil
}

// database is that in PostgreSQL; zero while there is none. Unlike the field, it may be read beside a late start.
func (b *Testbed) database() Database {
	if d := b.created.Load(); d != nil {
		return *d
	}
	return Database{}
}

// NeedDatabase is for the harness itself. It returns the database in PostgreSQL, and creates it if there is none yet.
func (b *Testbed) NeedDatabase(ctx context.Context) (Database, error) {
	_, err := b.StoreOf(ctx, pgstore.Driver)
	return b.database(), err
}

// PostgresDSN is for the harness itself. It reaches the test's own database if the service keeps its tables in
// PostgreSQL; otherwise it is "". Never connect to "", which leads to the user's own server.
func (b *Testbed) PostgresDSN() string {
	if to := b.SQLStore(); to == nil || to.Driver.Name != pgstore.Driver.Name {
		return ""
	}
	return b.database().DSN
}

// secondWay opens further paths to a store.
type secondWay struct {
	s store.Store
}

func (w secondWay) Connect(ctx context.Context, process int) (store.Path, error) {
	return w.s.Connect(ctx, process)
}
func (secondWay) Close(context.Context) error { return nil }

// Checkpoint implements store.Rewinder. The store itself has the data.
func (secondWay) Checkpoint(context.Context) (store.Checkpoint, error) {
	return store.RewindFunc(func(context.Context) error { return nil }), nil
}

func (b *Testbed) startBouncer(ctx context.Context, d Database) (err error) {
	if d.Cluster == nil {
		return ErrBouncerNotOurs
	}
	if b.bouncerLog, err = os.Create(filepath.Join(b.options.Dir, "pgbouncer.log")); err != nil {
		return fmt.Errorf("open the log of pgbouncer: %w", err)
	}
	// There are fewer sessions than clients, so that a client gets sessions that others have used.
	clients := b.served().Settings().Connections()
	b.Bouncer, err = d.Cluster.StartBouncer(ctx, postgres.BouncerOptions{
		Database: d.Name, Clients: clients + spareConnections, Sessions: max(clients/4, 4), Log: b.bouncerLog,
	})
	return err
}

// joinPostgres attaches the database of a running service, and opens the proxy that it uses, if the target file names
// them.
func (b *Testbed) joinPostgres(ctx context.Context) error {
	d := b.served().Database
	if d.URL == "" {
		return nil
	}
	o := pgstore.Options{DSN: d.URL, Notifies: b.Notifies()}
	if d.Listen != "" {
		u, err := url.Parse(d.URL)
		if err != nil {
			return errors.New("database.url: it is no URL")
		}
		if o.Proxy = (pgwire.Options{Addr: d.Listen, Upstream: u.Host, Follow: b.follows()}); u.Port() == "" {
			o.Proxy.Upstream += ":5432"
		}
	}
	to, err := b.Attach(ctx, pgstore.Driver.Name, pgstore.Driver.Running(pgstore.At(o)))
	if err != nil || d.Listen == "" {
		return err
	}
	for n := range b.served().URL {
		if _, err := b.Connect(ctx, to, n+1); err != nil {
			return fmt.Errorf("%s: database.listen: %w; choose another port, and point the service there", b.served().File(), errors.Unwrap(err))
		}
	}
	return nil
}

// login is pgstore.Options.Login. The role of a process may change when it has created its tables; see chooseRole.
func (b *Testbed) login(ctx context.Context, process int, addr string) (func() string, error) {
	actor := process
	if process < 0 {
		actor = companionActor - 1 - process
	}
	dsn, err := b.actorDSN(ctx, actor, addr)
	return func() string {
		if actor > 0 && b.restricted.Load() {
			return asUser(dsn, b.serviceUser(actor))
		}
		return dsn
	}, err
}

// actorDSN leads an actor, from 1, through a proxy. Commands are actor 0, and have no role of their own.
func (b *Testbed) actorDSN(ctx context.Context, actor int, addr string) (string, error) {
	d := b.database()
	direct := d.DSN
	if b.Bouncer != nil {
		direct = b.Bouncer.DSN()
	}
	dsn, err := postgres.ProxyDSN(direct, addr)
	if err != nil || !b.options.Ordered || actor == 0 {
		return dsn, err
	}
	return asUser(dsn, fmt.Sprintf("actor%d", actor)), d.roles.create(ctx, d.DSN, actor, passwordOf(dsn))
}

// asUser is a URL with another user, and the same password.
func asUser(dsn, user string) string {
	u, err := url.Parse(dsn)
	if err != nil || u.User == nil {
		return dsn
	}
	u.User = url.UserPassword(user, passwordOf(dsn))
	return u.String()
}

func passwordOf(dsn string) (password string) {
	if u, err := url.Parse(dsn); err == nil {
		password, _ = u.User.Password()
	}
	return password
}

// OpenPath opens a proxy to the database for an actor, from 1, and returns the URL that leads through it. The caller closes the proxy.
func (b *Testbed) OpenPath(ctx context.Context, actor int) (proxy *pgwire.Proxy, dsn string, err error) {
	if !b.served().Running() {
		if _, err := b.NeedDatabase(ctx); err != nil {
			return nil, "", err
		}
	}
	found := store.Having[*pgstore.Store](&b.attached)
	if len(found) == 0 {
		return nil, "", errors.New("the service has no database")
	}
	if proxy, err = found[0].Listen(); err != nil {
		return nil, "", err
	}
	if dsn, err = b.actorDSN(ctx, actor, proxy.Addr()); err != nil {
		return proxy, "", errors.Join(err, proxy.Close())
	}
	return proxy, dsn, nil
}

// statedServer returns --pg-bin. chosen has the name of PostgreSQL's driver if the options say which server it is, and
// present if that need not be installed now.
func (o Options) statedServer() (binDir string, chosen, present []string) {
	name := []string{pgstore.Driver.Name}
	switch {
	case o.Database == nil && o.Own != nil && o.Own.BinDir == "":
		return "", nil, name
	case o.Database != nil || o.Postgres == nil || o.Postgres.dsn != "":
		return "", name, name
	case o.Postgres.own.BinDir != "":
		return o.Postgres.own.BinDir, name, nil
	}
	return "", nil, nil
}

// binDirOf has the programs of a store's server. It is "" for a server of the user, and may be for the usual one.
func (b *Testbed) binDirOf(n *store.Named) string {
	switch cluster := b.database().Cluster; {
	case n == nil:
		return ""
	case n.Driver.Name == pgstore.Driver.Name && cluster != nil:
		return cluster.BinDir()
	}
	return b.servers[n.Driver.Name].BinDir
}

// OpenSidePath is OpenPath for an actor beside the servers, such as a maintenance command. Faults strike its path like
// that of a server with the number process, and the testbed closes it.
func (b *Testbed) OpenSidePath(ctx context.Context, actor, process int) (_ *store.Route, dsn string, _ error) {
	proxy, dsn, err := b.OpenPath(ctx, actor)
	if err != nil {
		return nil, "", err
	}
	to := store.Having[*pgstore.Store](&b.attached)[0]
	route := &store.Route{Path: to.PathOf(proxy), To: &store.Named{Driver: pgstore.Driver, Store: to}, Process: process}
	b.sidePaths = append(b.sidePaths, route)
	return route, dsn, nil
}
