// Package testbed starts and stops everything that a run, an exploration or a benchmark needs: the database, the proxies, the payment provider, and
// the processes of the target.
package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/testbed/sessions"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// closeWithin bounds the end of a testbed, which goes on when the run was interrupted.
const closeWithin = 20 * time.Second

// WithPromptEnd returns a context after whose end a run waits only a few seconds for a start of the service or for its
// work. If that is too short, the run is judged without its evidence.
func WithPromptEnd(ctx context.Context) context.Context { return linger.WithLimit(ctx) }

// Options say what to start. Target and Dir are required.
type Options struct {
	Target     target.Target // with the settings of the scenario; see target.Target.With
	Program    string        // path of idemstorm, for targets that are part of it; "" is this program
	Dir        string        // takes the logs
	Population target.UserSpec
	Postgres   *Postgres         // gives the testbed its database; not used if Database is set
	Database   *Database         // an existing database, which Close leaves as it is
	Accounts   *target.Accounts  // users that exist already; then no tables and no users are created
	Faults     []fault.Spec      // the testbed is made so that they can strike
	Own        *postgres.Options // starts a PostgreSQL server for this testbed alone, instead of Postgres

	Direct   bool // no proxies between the server processes and the database, except where Faults strike
	Follow   bool // the proxies read each statement
	Params   bool // the proxies read the parameters too
	Lazy     bool // PostgreSQL starts with the first connection, unless something calls for it; Testbed.Database may stay zero
	Replicas int  // number of processes; 0: as the target says

	// Ordered gives each process a role with its own deadlock_timeout, so that the victim of a deadlock is always the same.
	Ordered bool

	// Serve starts the n-th server, from 1, in the caller's own process, on a database URL, and returns the server's base URL. nil starts the
	// target's command.
	Serve func(n int, dsn string) (baseURL string, err error)

	recorded *userdata.State // see OpenRecorded
}

// Testbed is a running system.
type Testbed struct {
	Target     target.Target
	Accounts   target.Accounts
	Logins     *Logins // nil if no token is renewed
	Database   Database
	Provider   *payment.Provider // nil if the target calls none
	Bouncer    *postgres.Bouncer // nil if the scenario does not want one
	CallPaths  []CallPath        // the proxies between the processes and other services that they call
	Ledger     httpwire.Ledger   // calls that one key may make only once
	Replicas   []*target.Replica
	Companions []*target.Replica // processes that the target has beside its servers
	Embedded   []evidence.Sum    // see evidence.Stores; known after the first requests

	bound            atomic.Pointer[target.Target] // see served
	guests           guests
	hear             atomic.Pointer[Hear] // see Record
	commandPorts     commandPorts
	companionNumbers sync.Map // see processOf; by seal.Process
	options          Options
	servers          userdata.Servers
	guard            *unnamed.Guard
	network          *seal.Network            // nil if the service is not sealed
	tableless        bool                     // see SchemaDoubt
	restricted       atomic.Bool              // the service is no superuser; see chooseRole
	storeProcesses   []*target.Replica        // that Target.Stores start by a command
	created          atomic.Pointer[Database] // see database
	consumers        consumers
	lazy             lazyDatabase
	attached         store.Set
	sidePaths        []*store.Route   // see OpenSidePath
	addresses        target.Addresses // of commands; each process has its own database URLs
	bouncerLog       *os.File
	files            *tempdir.Folder // of start.files; nil without any
	certificates     *tempdir.Folder // see trustAuthority; nil without a seal
	setup            setup
	entrances        []trigger.Entrance // of the replicas
	workDir          workDir
	awsFiles         *tempdir.Folder // see hideAWS; may be nil
	view             *view.View      // nil if the service works on the real files
	base             *view.Base      // of the view; may be nil
	own              ownViews
	viewed           viewedDatabases
	releaseCopy      func() error          // see runInCopy; may be nil
	nameChangedFiles func(context.Context) // see listRealFiles; may be nil
	databases        projectDatabases
	statements       statements
	startTook        atomic.Int64          // see StartTook
	openTook         time.Duration         // see OpenTook
	stacks           *stacks.Preloads      // may be nil
	preloads         *sleeps.Preloads      // may be nil
	disconnect       func(context.Context) // closes the connections for evidence; nil if none are kept

	sessions sessions.Finder
}

// ErrBouncerNotOurs means that a scenario needs PgBouncer, but the database server was given by the user.
var ErrBouncerNotOurs = errors.New("subject.pgbouncer: not possible with --dsn; remove --dsn")

// Open starts everything in the order of need. On an error, what was started is stopped.
func Open(ctx context.Context, o Options) (*Testbed, error) {
	b, err := open(ctx, o)
	if err != nil || !b.databases.endStart() || !b.Sealed() {
		return b, err
	}
	if err := b.Close(ctx); err != nil {
		return nil, err
	}
	if b, err = open(ctx, o); err == nil { // on copies of the new databases
		b.databases.endStart()
	}
	return b, err
}

// OpenRecorded is Open with a recorded state in place of the field data. That state may be nil.
func OpenRecorded(ctx context.Context, o Options, recorded *userdata.State) (*Testbed, error) {
	o.recorded = recorded
	return Open(ctx, o)
}

func open(ctx context.Context, o Options) (*Testbed, error) {
	began := time.Now()
	b, err := Prepare(ctx, o)
	if err != nil {
		return b, err
	}
	if err = b.guarded(ctx, b.startDependencies); err == nil && !o.Target.Running() {
		b.statements.drops.Store(false) // a migration may drop tables
		err = b.guarded(ctx, b.startReplicas)
		b.statements.dropsAtStart = b.statements.drops.Load()
	}
	if err == nil {
		err = b.guarded(ctx, b.reset)
	}
	if err == nil {
		err = b.guarded(ctx, b.startCompanions)
	}
	if err == nil {
		err = b.keepBuild(ctx)
	}
	if err == nil {
		err = b.guarded(ctx, b.finishOldWork)
	}
	if err != nil {
		return nil, errors.Join(unreachable(b.withCallTrouble(b.withSchemaDoubt(err))), b.Close(ctx))
	}
	b.endDownloads()
	b.Database = b.database()
	// Not earlier: migrations may drop the database or change its settings. After a failover, the same URL leads to another server.
	if b.Database.DSN != "" && b.Database.Standby == nil {
		b.disconnect = evidence.KeepConnections(b.Database.DSN)
	}
	b.statements.ready()
	b.openTook += time.Since(began)
	return b, nil
}

// OpenTook is the time that Open took for what each further testbed must do again.
func (b *Testbed) OpenTook() time.Duration { return b.openTook }

// omitFromOpen takes work out of OpenTook that later testbeds get for free.
func (b *Testbed) omitFromOpen(began time.Time) { b.openTook -= time.Since(began) }

// Prepare is Open without the server processes. The database has its tables, and the users exist.
func Prepare(ctx context.Context, o Options) (b *Testbed, err error) {
	b = &Testbed{Target: o.Target, options: o, Accounts: o.Target.ListedAccounts()}
	b.Logins = newLogins(b)
	b.sessions.Keys = cookieKeys(o.Target)
	b.enterWorkDir()
	b.trackJobs()
	defer func() {
		if b.Target.PathArgument() != "" { // the bundled server has no secret that outlives the run
			b.Target.Redactor().Add(b.Secrets()...)
			b.Target.Redactor().Learn([]string{b.Database.DSN, b.addresses.Database})
		}
		if err != nil {
			err = errors.Join(unreachable(err), b.Close(ctx))
			b = nil
		}
	}()
	if b.addresses.Program = o.Program; o.Program == "" {
		if b.addresses.Program, err = os.Executable(); err != nil {
			return b, fmt.Errorf("find the path of idemstorm: %w", err)
		}
	}
	if err := b.installServers(ctx); err != nil {
		return b, err
	}
	if err := checkKinds(o.Target); err != nil {
		return b, err
	}
	b.openGuard()
	b.openRedirection()
	if err := b.protectFiles(ctx); err != nil {
		return b, err
	}
	if err := b.hideAWS(); err != nil {
		return b, err
	}
	if err := b.trustAuthority(); err != nil {
		return b, err
	}
	if err := errors.Join(b.writePreloads(), b.writeStackPreloads()); err != nil {
		return b, err
	}
	b.shareCompiled(ctx)
	b.addresses.Secret = newSecret()
	if c := b.copiesFor(ctx); c != nil {
		b.addresses.Secret = c.secret
	}
	if o.Target.Running() {
		b.addresses.Database = o.Target.Database.URL
		err = errors.Join(b.enterRunning(ctx), b.joinDatabase(ctx))
	} else {
		err = b.startServices(ctx)
	}
	if err != nil {
		return b, err
	}
	b.Database = b.database()

	if o.Accounts != nil {
		b.Accounts = *o.Accounts
		return b, nil
	}
	return b, b.guarded(ctx, func(ctx context.Context) (err error) {
		if b.Accounts, err = b.migrateAndSeed(ctx); err != nil {
			return fmt.Errorf("%s: %w", b.Target.File(), err)
		}
		b.viewed.ofSetUp = b.writtenDatabase() != ""
		return nil
	})
}

func (b *Testbed) follows() bool {
	return b.options.Follow || fault.NeedsWire(b.options.Faults) || b.Target.Consumes()
}

// startServices starts what the server processes depend on: the database, the payment provider, Redis and PgBouncer.
func (b *Testbed) startServices(ctx context.Context) (err error) {
	o := b.options
	if err := b.startPostgres(ctx); err != nil {
		return err
	}
	if p := b.Target.Evidence.Provider; p.Env != "" {
		b.Provider, err = payment.Start(ctx, payment.Options{Dir: o.Dir, Behaviour: payment.Behaviour{NoDedup: p.NoDedup}})
		if err != nil {
			return err
		}
		b.addresses.Provider = b.Provider.URL()
	}
	if err := b.startMySQL(ctx); err != nil {
		return err
	}
	if err := b.openCalls(ctx, 0, &b.addresses); err != nil {
		return err
	}
	if err := b.startStores(ctx); err != nil {
		return err
	}
	return b.startRedis(ctx)
}

// openPaths opens the ways of a replica to its stores, and to the services that it calls.
func (b *Testbed) openPaths(ctx context.Context, n int, a *target.Addresses) error {
	if err := b.connectAll(ctx, n, a); err != nil {
		return err
	}
	if b.options.Follow || slices.ContainsFunc(b.options.Faults, fault.Spec.Sweeps) {
		if err := b.openCalls(ctx, n, a); err != nil {
			return err
		}
	}
	return nil
}

// reset brings the service back to its first state, if the target file says how.
func (b *Testbed) reset(ctx context.Context) error {
	if state := b.options.recorded; state != nil && !state.NeedsReset {
		return nil
	}
	if r := b.Target.Reset; r.SQL+r.File != "" || len(r.Command) > 0 {
		b.viewed.ofSetUp = true
	}
	execute := func(sql string) error {
		if to := b.attached.Seeded(ctx, b.SQLStore()); to != b.SQLStore() {
			return store.As[store.Executor](to).Execute(ctx, sql)
		}
		return b.execute(ctx)(sql)
	}
	if err := b.Target.Restore(ctx, b.addresses, b.URLs(), execute); err != nil {
		return fmt.Errorf("%s: %w", b.Target.File(), err)
	}
	return nil
}

// Refill follows a start that may have emptied the tables. It runs the reset again, and forgets the setup requests.
func Refill(ctx context.Context, b *Testbed) error {
	b.ForgetSetup()
	return b.guarded(ctx, b.reset)
}

// PrintExecutions runs the command that lists the executions, on the stores themselves.
func (b *Testbed) PrintExecutions(ctx context.Context) ([]byte, error) {
	addresses := b.addresses
	if !b.Sealed() { // in the seal, the addresses of the project lead to the test's stores for this command too
		addresses.Watch, addresses.Launcher = nil, b.unwatched()
	}
	output, err := b.Target.PrintExecutions(ctx, addresses)
	return output, b.guard.Explain(err)
}

// URLs are the base URLs of the server processes, in order. That of a consumer takes its messages as requests.
func (b *Testbed) URLs() []string {
	var out []string
	for _, entrance := range b.entrances {
		out = append(out, entrance.URL())
	}
	return out
}

// EvidenceDSN is the URL of the database for reading evidence. No fault of a path affects it.
func (b *Testbed) EvidenceDSN() string { return b.located().SQL }

// Stores are where the target keeps its data. No fault of a path affects these addresses.
func (b *Testbed) Stores() evidence.Stores {
	s := b.located()
	s.Server, s.Embedded = b.ownsServers(), b.Embedded
	return s
}

func (b *Testbed) located() evidence.Stores {
	s := evidence.Stores{SQL: b.database().DSN}
	for _, queried := range store.Having[store.Queried](&b.attached) {
		queried.Locate(&s)
	}
	if main := b.SQLStore(); main != nil && store.As[store.Queried](main) == nil { // a second SQL server has no schema
		s.SQL = cmp.Or(b.database().DSN, s.SQL)
	}
	if b.Target.Running() {
		s.SQL = b.Target.Database.URL
	}
	return s
}

// Run runs a maintenance command of the target.
func (b *Testbed) Run(ctx context.Context, name string, values map[string]string) error {
	return b.Target.Run(ctx, b.addresses, name, values)
}

// RunOn runs a maintenance command of the target on another URL of its database.
func (b *Testbed) RunOn(ctx context.Context, dsn, name string, values map[string]string) error {
	addresses := b.addresses
	addresses.Database = dsn
	return b.Target.Run(ctx, addresses, name, values)
}

// Secrets are the credentials that must not appear in logs or stored answers.
func (b *Testbed) Secrets() (out []string) {
	for _, secret := range []string{b.addresses.Secret, b.Accounts.ServiceToken} {
		if secret != "" {
			out = append(out, secret)
		}
	}
	for _, user := range b.Accounts.Users {
		if user.Token != "" {
			out = append(out, user.Token)
		}
	}
	return out
}

// FaultSystem lists everything that faults can strike.
func (b *Testbed) FaultSystem() fault.System {
	paths, companions := b.faultPaths()
	w := fault.System{
		Paths: paths, Replicas: b.Replicas, Companions: companions, Target: b.Target, Command: b.Run, Database: b.database().DSN,
		Standby: b.Database.Standby, Front: b.Database.Front, Bouncer: b.Bouncer, Redis: b.redisServer(),
	}
	if b.Database.Exclusive {
		w.Postgres = b.Database.Cluster
	}
	var others services
	if b.Provider != nil {
		others = append(others, b.Provider)
	}
	for _, p := range b.CallPaths {
		w.Calls = append(w.Calls, fault.CallPath{Replica: p.Replica, Proxy: p.Proxy})
		if p.Service != providerName {
			others = append(others, p.Proxy)
		}
	}
	if len(others) > 0 {
		w.Provider = calledServices{others, len(companions) > 0 || b.FeedsItself()}
	}
	return w
}

// StopReplicas ends the server processes and the companions in order, so that their last requests and log lines are complete.
func (b *Testbed) StopReplicas(ctx context.Context) error {
	all := slices.Concat(b.Replicas, b.Companions)
	errs := make([]error, len(all))
	var group errgroup.Group
	for i, replica := range all {
		group.Go(func() error { errs[i] = replica.Stop(ctx); return nil })
	}
	_ = group.Wait() // the errors are in errs
	return errors.Join(errs...)
}

// Close stops everything that was started, also when ctx has ended.
func (b *Testbed) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWithin)
	defer cancel()
	if b.disconnect != nil {
		b.disconnect(ctx)
	}
	errs := []error{b.StopReplicas(ctx), b.closeEntrances(), b.lazy.close()}
	b.endDownloads()
	b.network.Close()
	b.guests.redirection.close()
	b.leaveWorkDir()
	for _, p := range b.sidePaths {
		errs = append(errs, p.Link().Close())
	}
	errs = append(errs, b.attached.Close(ctx), b.closeStores())
	b.guard.Close()
	errs = append(errs, b.own.close(), b.view.Close(), b.databases.close(), b.preloads.Close(), b.stacks.Close())
	if b.releaseCopy != nil {
		errs = append(errs, b.releaseCopy())
	}
	if b.nameChangedFiles != nil {
		b.nameChangedFiles(ctx)
	}
	if b.awsFiles != nil {
		errs = append(errs, b.awsFiles.Remove())
	}
	if b.certificates != nil {
		errs = append(errs, b.certificates.Remove())
	}
	if b.Provider != nil {
		errs = append(errs, b.Provider.Close())
	}
	if b.Bouncer != nil {
		errs = append(errs, b.Bouncer.Kill())
	}
	if b.bouncerLog != nil {
		_ = b.bouncerLog.Close() // no check reads it
	}
	if d := b.database(); b.options.Database == nil {
		errs = append(errs, d.Drop(ctx))
	}
	return errors.Join(errs...)
}
