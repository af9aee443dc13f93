package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// ErrUnreachable means that the target or its database could not be reached or started.
var ErrUnreachable = errors.New("the target or its database could not be reached or started")

func unreachable(err error) error {
	if errors.Is(err, ErrUnreachable) || errors.Is(err, target.ErrMisfit) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrUnreachable, err)
}

// ErrNotOurs means that a scenario needs a PostgreSQL server of its own, but one was given by the user.
var ErrNotOurs = errors.New("this scenario makes PostgreSQL itself fail or adds a standby, which is not possible with --dsn; remove --dsn")

// PostgresOptions say where the databases of the testbeds come from.
type PostgresOptions struct {
	DSN    string // a given server; "" starts a throwaway one
	BinDir string // directory of the PostgreSQL binaries; "" searches for them

	Settings map[string]string // of a throwaway server, in place of the usual ones
	Fast     bool              // a throwaway server need not survive a crash of the machine

	Tell func(line string) // shows a message to the user; may be nil
}

// Postgres is a PostgreSQL server for any number of testbeds, each in a database of its own.
type Postgres struct {
	dsn     string           // of a given server; "" with a throwaway one
	own     postgres.Options // of a throwaway server
	created atomic.Int64
	roles   actorRoles

	starting sync.Mutex
	cluster  *postgres.Cluster    // the throwaway server; nil until it is started
	others   map[string]*Postgres // throwaway servers of other versions, by the folder of their programs
}

// settings of a throwaway server. Durability keeps its defaults, because crashes are tested.
var settings = map[string]string{"max_connections": "1000"}

// sweepWithin bounds the removal of old databases from a given server.
const sweepWithin = 15 * time.Second

// OpenPostgres returns a server for testbeds. A throwaway one starts with its first database, since some runs have a server of their own. On a given
// server it drops the databases that killed runs have left there.
func OpenPostgres(ctx context.Context, o PostgresOptions) (*Postgres, error) {
	if o.DSN == "" {
		all := maps.Clone(settings)
		maps.Copy(all, o.Settings)
		return &Postgres{own: postgres.Options{BinDir: o.BinDir, Settings: all, Fast: o.Fast}}, nil
	}
	sweeping, cancel := context.WithTimeout(ctx, sweepWithin)
	defer cancel()
	dropped, _ := postgres.Sweep(sweeping, o.DSN) // if the server cannot be reached, the next step reports it
	if len(dropped) > 0 && o.Tell != nil {
		o.Tell("dropped what killed runs had left on the server: " + strings.Join(dropped, ", "))
	}
	return &Postgres{dsn: o.DSN}, nil
}

// Start starts a throwaway server, unless it runs.
func (p *Postgres) Start(ctx context.Context) (err error) {
	p.starting.Lock()
	defer p.starting.Unlock()
	if p.dsn != "" || p.cluster != nil {
		return nil
	}
	if p.cluster, err = postgres.Start(ctx, p.own); err != nil {
		return unreachable(err)
	}
	return nil
}

// from is the server with the programs in a folder; p for "". A test may learn the user's version after p has started.
func (p *Postgres) from(binDir string) *Postgres {
	if binDir == "" {
		return p
	}
	p.starting.Lock()
	defer p.starting.Unlock()
	if p.others == nil {
		p.others = map[string]*Postgres{}
	}
	if p.others[binDir] == nil {
		p.others[binDir] = &Postgres{own: p.own}
		p.others[binDir].own.BinDir = binDir
	}
	return p.others[binDir]
}

// Close stops and removes a throwaway server.
func (p *Postgres) Close() (err error) {
	if p == nil {
		return nil
	}
	if p.cluster != nil {
		err = p.cluster.Stop()
	}
	for _, other := range p.others {
		err = errors.Join(err, other.Close())
	}
	return err
}

// Database is the database of one testbed.
type Database struct {
	DSN, Addr string
	Name      string            // "" if the server is not ours
	Cluster   *postgres.Cluster // nil if the server is not ours
	Exclusive bool              // the server serves this testbed alone
	Standby   *postgres.Cluster // nil if the scenario has none
	Front     *pgwire.Proxy     // if there is a standby, DSN leads through this proxy, so that a failover can redirect it
	roles     *actorRoles       // nil if the server is not ours
	mayEnd    bool              // by a fault or a failover
	drop      func(context.Context) error
}

// Drop removes the database, and the server if it was started for this database alone.
func (d *Database) Drop(ctx context.Context) error {
	switch {
	case d.Exclusive:
		return d.stop()
	case d.drop == nil:
		return nil
	}
	return d.drop(ctx)
}

// ErrDatabaseEnded is the cause with which WhileRunning ends its context.
var ErrDatabaseEnded = unreachable(errors.New("the test's PostgreSQL has ended by itself, as when memory runs out or it is killed; run again"))

// WhileRunning returns a context that ends with a throwaway server which no fault strikes. The caller must call stop.
func (d *Database) WhileRunning(ctx context.Context) (running context.Context, stop func()) {
	running, end := context.WithCancelCause(ctx)
	if cluster := d.Cluster; cluster != nil && !d.mayEnd {
		ended := cluster.Ended()
		go func() {
			select {
			case <-ended:
				if !cluster.Stopped() {
					end(ErrDatabaseEnded)
				}
			case <-running.Done():
			}
		}()
	}
	return running, func() { end(nil) }
}

// NewDatabase creates an empty database.
func (p *Postgres) NewDatabase(ctx context.Context) (Database, error) {
	if p.dsn != "" {
		db, err := postgres.CreateOnServer(ctx, p.dsn)
		if err != nil {
			return Database{}, unreachable(err)
		}
		return Database{DSN: db.DSN(), Addr: db.Addr(), drop: db.Close}, nil
	}
	if err := p.Start(ctx); err != nil {
		return Database{}, err
	}
	name := fmt.Sprintf("idemstorm_%d_%d", os.Getpid(), p.created.Add(1))
	if err := p.cluster.CreateDatabase(ctx, name); err != nil {
		return Database{}, err
	}
	drop := func(ctx context.Context) error { return p.cluster.DropDatabase(ctx, name) }
	return Database{Name: name, DSN: p.cluster.DSN(name), Addr: p.cluster.Addr(), Cluster: p.cluster, roles: &p.roles, drop: drop}, nil
}

const (
	// spareConnections are for the harness itself: evidence, commands, faults.
	spareConnections = 24
	// smallDisk holds the tables of a run with room for its rows, in bytes.
	smallDisk = 64 << 20
)

// databaseFor creates the database of a run, on a server of its own if a fault strikes PostgreSQL itself, the scenario has a standby, or the target needs it.
func (p *Postgres) databaseFor(ctx context.Context, t target.Target, faults []fault.Spec) (Database, error) {
	s, fails := t.Settings(), fault.NeedsPostgres(faults)
	switch {
	case s.Standby == "" && !fails && (p.dsn != "" || !t.NeedsServer()):
		return p.NewDatabase(ctx)
	case p.dsn != "":
		return Database{}, ErrNotOurs
	}
	o := postgres.Options{BinDir: p.own.BinDir, Settings: maps.Clone(p.own.Settings)}
	if s.Standby == "" && fails { // no more connection slots than the run needs, so that a fault can exhaust them
		o.Settings["max_connections"] = strconv.Itoa(s.Connections() + spareConnections)
	}
	if fault.NeedsSmallDisk(faults) {
		o.SmallDisk = smallDisk
	}
	d, err := StartOwnDatabase(ctx, o, postgres.Replication(s.Standby))
	d.mayEnd = fails || s.Standby != ""
	return d, err
}

// StartOwnDatabase starts a server for one database, and a standby if one is wanted. On an error it stops them.
func StartOwnDatabase(ctx context.Context, o postgres.Options, standby postgres.Replication) (d Database, err error) {
	d = Database{Name: "idemstorm", Exclusive: true, roles: &actorRoles{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.stop())
			d = Database{}
		}
	}()
	d.Cluster, err = postgres.Start(ctx, o)
	switch {
	case errors.Is(err, postgres.ErrNoSmallDisk):
		return d, fmt.Errorf("fault postgres-disk-full: %w", err)
	case err != nil:
		return d, fmt.Errorf("start a PostgreSQL server for this run: %w", err)
	}
	d.Addr, d.DSN = d.Cluster.Addr(), d.Cluster.DSN(d.Name)
	if standby != "" {
		if d.Standby, err = d.Cluster.StartStandby(ctx, standby); err != nil {
			return d, err
		}
		if d.Front, err = pgwire.Listen(pgwire.Options{Upstream: d.Addr}); err != nil {
			return d, fmt.Errorf("open the harness's own path to the database: %w", err)
		}
		if d.DSN, err = postgres.ProxyDSN(d.DSN, d.Front.Addr()); err != nil {
			return d, err
		}
	}
	return d, d.Cluster.CreateDatabase(ctx, d.Name)
}

// stop stops what StartOwnDatabase has started, the standby last because its primary may wait for it.
func (d *Database) stop() error {
	var errs []error
	if d.Front != nil {
		errs = append(errs, d.Front.Close())
	}
	for _, c := range []*postgres.Cluster{d.Cluster, d.Standby} {
		if c != nil {
			errs = append(errs, c.Stop())
		}
	}
	return errors.Join(errs...)
}
