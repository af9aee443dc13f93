// Package exploration has the stages of an exploration. OpenExploration and Explore list them.
package exploration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/fault"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/service"
	"github.com/idemstorm/idemstorm/harness/invariant"
	"github.com/idemstorm/idemstorm/harness/postgres"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/statement"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// OpenExploration starts the target and brings it to where its statements can be explored. It also checks that a request succeeds and that its
// evidence is found: a wrong target file must not end in an accusation. The caller must Close the exploration.
func OpenExploration(ctx context.Context, o ExploreOptions) (*Exploration, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	x := &Exploration{opts: o.WithDefaults()}
	if o.memory {
		if err := orderMemory(&x.opts.Target, o.Dir); err != nil {
			return nil, err
		}
	}
	if !statement.HasCache() {
		x.parser.Go(statement.StartParser)
	}
	stages := []func(context.Context) error{
		x.start,     // the database, the server processes, and the proxies between them
		x.prepare,   // the tables exist, and the team's own queries return no row yet
		x.openStage, // takes control of the proxies, so that every statement can be held
		x.openJudge, // prepares the reading of the evidence
		x.findOutOfScope,
		x.warm, // opens all connections, and checks the target file
	}
	if len(x.opts.Together) > 0 {
		stages = []func(context.Context) error{x.start, x.openTogether, x.findOutOfScope}
	}
	for _, stage := range stages {
		if err := stage(ctx); err != nil {
			return nil, errors.Join(err, x.Close(ctx))
		}
	}
	return x, nil
}

// Explore runs the schedules of a case and judges each of them. If o asks for a reduction, only a sound one is made.
func (x *Exploration) Explore(ctx context.Context, o explore.Options) (schedule.Result, error) {
	allowed, _ := x.Reducible()
	o.Reduce = o.Reduce && allowed
	return x.judged(ctx, func(s explore.Scenario) (schedule.Result, error) {
		o.Classes = s.Classes()
		return explore.Search(ctx, x.System(s), o)
	})
}

// Play is Explore for a share of a search.
func (x *Exploration) Play(ctx context.Context, share explore.Share) (part explore.Part, err error) {
	allowed, _ := x.Reducible()
	share.Reduce = share.Reduce && allowed
	part.Result, err = x.judged(ctx, func(s explore.Scenario) (schedule.Result, error) {
		part, err = explore.PlayShare(ctx, x.System(s), share, s.Classes())
		return part.Result, err
	})
	return part, err
}

// judged adds to the result of a search what no single schedule shows.
func (x *Exploration) judged(ctx context.Context, search func(explore.Scenario) (schedule.Result, error)) (schedule.Result, error) {
	scenario, err := x.Scenario()
	if err != nil {
		return schedule.Result{}, err
	}
	result, err := search(scenario)

	result.Assumed = schedule.AddNew(result.Assumed, x.assumedOfAnswers()...)
	result.Opaque = x.stage.Opaque()
	result.Name, result.Actors, result.Afterwards = scenario.Name, scenario.Names(), append(result.Afterwards, x.before...)
	// A schedule that a crash has cut short is played again, and then no outcome shows the crash.
	if len(x.crashes) > 0 && !slices.ContainsFunc(result.Outcomes, func(c schedule.OutcomeCount) bool { return c.Outcome.Breaks("stays-up") }) {
		result.Afterwards = append(slices.Clone(result.Afterwards), x.crashes[0])
	}
	if len(result.Unseen) > 0 || !x.opts.Target.Reduction { // notSeen names them
		x.findOtherStores()
	}
	if why := slices.Concat(x.judge.Unsettled(), x.notSeen(result), x.describeLateEffects(), x.notCounted(), x.unclear); why != nil {
		result.Open, result.Complete = append(result.Open, why...), false
	}
	if racing := x.findUpsertRaces(ctx); racing != nil {
		result.Open, result.Complete = append(result.Open, racing...), false
	}
	if c := x.combination; c != nil && c.open() != nil {
		result.Open, result.Complete = append(result.Open, c.open()...), false
	}
	if s := result.Schedule; s != nil {
		s.Name, s.Actors, s.Setup = scenario.Name, scenario.Names(), x.opts.Setup()
	}
	if err != nil || x.opening == nil {
		return result, err
	}

	// After all schedules, the money of each user must be what the orders say. No single schedule shows this.
	set, err := evidence.Read(ctx, x.bed.Database.DSN, x.bed.Target.Evidence.Queries())
	if err != nil {
		return result, err
	}
	set.Opening = x.opening
	v := invariant.Judge(invariant.Input{
		Contract: x.contract, Evidence: set, Limits: invariant.Limits{CrossKeys: -1},
		Operations: func(func(history.Operation, error) bool) {}, Events: func(func(history.Event, error) bool) {},
	})
	for _, f := range v.Findings {
		if f.Invariant == "money-conserved" && f.Status == verdict.Violated {
			result.Afterwards = append(result.Afterwards, schedule.Violation{Invariant: f.Invariant, Sentence: f.Violations[0].Sentence})
		}
	}
	return result, nil
}

// Exploration is a running target, each of whose SQL statements can be held until its turn.
type Exploration struct {
	opts     ExploreOptions
	parser   sync.WaitGroup // PostgreSQL's parser starts beside the servers
	bed      *testbed.Testbed
	contract contract.Contract
	endpoint *target.Endpoint
	stage    *explore.Stage
	judge    *explore.Judge
	clients  []*explore.Client // one for each server process
	headers  func(user int64) map[string]string

	aside      *pgx.Conn     // past the proxies; changes rows between schedules
	clock      *pgx.Conn     // of the actor "time"
	command    *pgwire.Proxy // between maintenance commands and the database
	commandDSN string
	opening    []evidence.Account
	before     []schedule.Violation // of the rules that were broken before the first schedule
	balances   *balances            // nil if requests change none, or if their state is not known
	repeated   []evidence.Repeated  // what a repeated request changed again
	unclear    []string             // what a repeated request changed again, although that may be harmless
	crashes    []schedule.Violation // of the server processes, without a fault
	erased     int                  // users that were erased so far
	restarts   int                  // of servers that had exited by themselves
	stores     []service.Store      // other services that the servers were connected to
	keys       atomic.Int64         // how many were made
	awaited    atomic.Int64         // how many of them have had the time for their effects
	inTurn     bool                 // each key gets other numbers, because the service accepts the same only once
	alike      bool                 // all keys get the same amounts, also beside {{unique}}, so that balances can be compared
	crashing   bool                 // faults strike at the steps; then no key expires by itself

	snapshot     savedRows // with which each schedule begins, and
	restoreRedis func(context.Context) error
	combination  *requestGroup // the requests that run together; nil without ExploreOptions.Together
}

// Close stops everything that was started, also when ctx has ended.
func (x *Exploration) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer cancel()
	x.parser.Wait()
	var errs []error
	for _, client := range x.clients {
		client.Close()
	}
	if x.bed != nil {
		for _, replica := range x.bed.Replicas {
			if p := replica.Process(); p != nil && x.opts.Target.Idle {
				errs = append(errs, p.Kill()) // it has nothing to finish
			}
		}
		errs = append(errs, x.bed.StopReplicas(ctx))
	}
	if x.judge != nil {
		errs = append(errs, x.judge.Close(ctx))
	}
	if x.stage != nil {
		errs = append(errs, x.stage.Close(ctx))
	}
	if x.snapshot != nil {
		errs = append(errs, x.snapshot.Close(ctx))
	}
	for _, conn := range []*pgx.Conn{x.clock, x.aside} {
		if conn != nil {
			errs = append(errs, conn.Close(ctx))
		}
	}
	if x.bed != nil {
		errs = append(errs, x.bed.Close(ctx))
	}
	return errors.Join(errs...)
}

// start starts the target.
func (x *Exploration) start(ctx context.Context) error {
	o := x.opts
	t, err := o.Target.With(o.settings(), o.Variant)
	if err != nil {
		return err
	}
	x.contract = t.StatedContract()
	population := target.UserSpec{Users: 2, Positions: 1, Cash: "1000000000000.00", Seed: 1}
	if c, _ := findCase(o.Case); c.command == "erase" {
		population.Users = erasableUsers
	}
	own := &postgres.Options{BinDir: o.BinDir, Fast: true, Settings: exploreSettings}
	if o.Postgres != nil {
		own = nil
	}
	x.bed, err = testbed.Open(ctx, testbed.Options{
		Target: t, Program: o.Program, Dir: o.Dir, Population: population, Follow: true, Params: true, Ordered: true, Replicas: x.processes(), Serve: o.Serve,
		Own: own, Postgres: o.Postgres,
	})
	if err != nil {
		return err
	}
	x.endpoint, _ = x.bed.Target.Endpoint(o.Endpoint)
	x.headers = func(user int64) map[string]string { return x.bed.Accounts.Users[user-1].Headers }
	x.learnAnswers(ctx)
	if t.Evidence.Accounts != "" {
		x.opening, err = evidence.ReadAccounts(ctx, x.bed.Database.DSN, t.Evidence.Queries())
	}
	return err
}

// prepare runs the queries that must never return a row, and lets a service create its tables that does so at the first request.
func (x *Exploration) prepare(ctx context.Context) error {
	if _, err := service.ReadAlwaysAtStart(ctx, x.bed.EvidenceDSN(), x.bed.Target); err != nil {
		return err
	}
	if x.bed.Target.HasSchema() || x.bed.Target.Evidence.Executions == "" {
		return nil
	}
	if _, err := evidence.FromSQL(ctx, x.bed.EvidenceDSN(), x.bed.Target.Evidence.Executions, string(x.bed.Target.Evidence.By), nil); !evidence.TableMissing(err) {
		return nil // another error is reported with its field when the judge is opened
	}
	return x.askOnce(ctx)
}

// askOnce sends a request before the proxies are controlled.
func (x *Exploration) askOnce(ctx context.Context) error {
	client := explore.NewClient(func() string { return x.bed.URLs()[0] }, 1, x.contract)
	defer client.Close()
	c, err := x.newCase(ctx)
	if err == nil {
		x.ask(ctx, client, c) // warm reports a request that fails
	}
	return err
}

// processes is the number of server processes: one for each request, so that it is known which request sent a statement, and one for retries.
func (x *Exploration) processes() int {
	switch {
	case x.opts.Target.Start.Replicas == 1:
		return 1
	case len(x.opts.Together) > 0 && x.opts.OneProcess:
		return 1
	case len(x.opts.Together) > 0: // nothing is tried again
		return x.opts.Requests
	case x.opts.OneProcess:
		return 2
	}
	return x.opts.Requests + 1
}

// openStage puts the proxies under the control of the stage. It runs after the servers have started, because they may create the tables. The process
// for retries is never held.
func (x *Exploration) openStage(ctx context.Context) (err error) {
	dsn := x.bed.Database.DSN
	options := explore.StageOptions{DSN: dsn, Quiet: x.opts.Quiet, Params: x.opts.Params, Expires: x.bed.Target.LocksExpire()}
	if x.bed.Redis != nil {
		options.Redis = x.bed.Redis.Addr()
	}
	if x.bed.MySQL != nil {
		options.MySQL = x.bed.MySQL.DSN(x.bed.MySQL.Addr())
	}
	if x.stage, err = explore.NewStage(ctx, options); err != nil {
		return err
	}
	if err := x.installGates(); err != nil {
		return err
	}
	for n := range x.bed.URLs() {
		x.clients = append(x.clients, explore.NewClient(func() string { return x.bed.URLs()[n] }, n+1, x.contract))
		x.clients[n].Route = x.answerRoute()
	}
	if c, _ := findCase(x.opts.Case); !c.beside && c.before == "" {
		return nil
	}
	if x.aside, err = pgx.Connect(ctx, dsn); err != nil {
		return fmt.Errorf("connect past the proxies: %w", err)
	}
	if x.command, x.commandDSN, err = x.bed.OpenPath(ctx, x.opts.Requests+1); err != nil {
		return err
	}
	x.bed.Paths = append(x.bed.Paths, fault.Path{Target: fault.Database, Replica: x.processes() + 1, Proxy: x.command})
	if err := x.command.SetController(x.stage.Gate(x.opts.Requests)); err != nil {
		return err
	}
	if x.clock, err = pgx.Connect(ctx, x.commandDSN); err != nil {
		return fmt.Errorf("connect the clock: %w", err)
	}
	return nil
}

// namedRowsSQL gives rows that name only a key or a token the columns that the judge expects, of one user and one endpoint.
const namedRowsSQL = `SELECT name AS key, 1 AS "user", '%s' AS endpoint, id AS execution, id, "row" FROM (%s) AS named`

// openJudge prepares the judge of schedules. For rows that name only a key or a token it asks the database which columns evidence.executions has, and
// wraps the query.
func (x *Exploration) openJudge(ctx context.Context) (err error) {
	e := x.bed.Target.Evidence
	x.judge = &explore.Judge{
		Contract: x.contract, Queries: e.Queries(), DSN: x.bed.Database.DSN, Route: x.endpoint.Name(), RowName: x.bed.Target.RowName, Recovery: x.contract.Recovery,
		Rows: x.endpoint.Effect.Rows,
	}
	if x.bed.Provider != nil {
		x.judge.Provider = x.bed.Provider.URL()
	}
	if x.countsCalls() {
		x.judge.Once = x.onceCallsSince
	}
	if e.By == target.ByOperation {
		return nil
	}
	source := e.Sources()[0]
	if source == target.SourceProvider {
		x.judge.Provider = "" // its charges are the executions
	}
	if x.bed.MySQL != nil || source != target.SourceSQL {
		x.judge.DSN, x.judge.Scope = x.bed.EvidenceDSN(), x.endpoint.Scope
		x.judge.Named = func(ctx context.Context, name string) ([]evidence.Execution, error) {
			if source != target.SourceSQL {
				return x.listed(ctx, source, name)
			}
			return evidence.FromSQL(ctx, x.judge.DSN, e.Executions, string(e.By), []string{name})
		}
		if _, err := x.judge.Named(ctx, ""); err != nil {
			return fmt.Errorf("%s: evidence.%s: %w", x.opts.Target.File(), source, err)
		}
		return nil
	}
	conn, err := evidence.Connect(ctx, x.bed.Database.DSN)
	if err != nil {
		return fmt.Errorf("connect past the proxies: %w", err)
	}
	defer evidence.Release(ctx, conn)
	query, err := evidence.Describe(ctx, conn, e.Executions, string(e.By))
	if err != nil {
		return fmt.Errorf("%s: evidence.executions: %w", x.opts.Target.File(), err)
	}
	x.judge.Queries.Orders = fmt.Sprintf(namedRowsSQL, strings.ReplaceAll(x.endpoint.Scope, "'", "''"), query.Named(string(e.By)))
	return nil
}

// listed reads the executions under a name from a source that lists those of every key. The process for retries answers for the service, if there
// is one: it is never held and never killed.
func (x *Exploration) listed(ctx context.Context, source, name string) ([]evidence.Execution, error) {
	urls := x.bed.URLs()
	list, err := service.ReadListed(ctx, x.bed, source, urls[len(urls)-1])
	return slices.DeleteFunc(list, func(e evidence.Execution) bool { return name == "" || !strings.Contains(e.Name, name) }), err
}

// warm sends requests to every server until its connections are open and its statements prepared, and checks that the target file is right.
func (x *Exploration) warm(ctx context.Context) error {
	for _, client := range x.clients {
		for range warmUps {
			c, err := x.newCase(ctx)
			if err != nil {
				return err
			}
			err = x.checkFresh(ctx, client, c)
			if errors.As(err, new(refusedError)) && !x.inTurn { // a seat or a coupon that the request before has taken
				x.inTurn = true
				if c, err = x.newCase(ctx); err != nil {
					return err
				}
				err = x.checkFresh(ctx, client, c)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", x.opts.Target.File(), err)
			}
			x.stage.ParseSent()
			x.ask(ctx, client, c) // a duplicate; any answer will do
		}
	}
	if err := x.awaitEffects(ctx, service.Promptly); err != nil {
		return err
	}
	// The queries that must never return a row are judged from here on. What is broken already is no schedule's doing.
	always, err := evidence.ReadAlways(ctx, x.bed.EvidenceDSN(), x.bed.Target.AlwaysQueries())
	if err != nil {
		return service.SourceError(x.opts.Target, "", err)
	}
	for _, q := range always {
		if q.Count == 0 {
			x.judge.Always = append(x.judge.Always, q.AlwaysQuery)
			continue
		}
		x.before = append(x.before, schedule.Violation{Invariant: "always", Sentence: fmt.Sprintf(
			"The query %s returned %s after requests that were sent one after the other, before the first schedule.", q.Name, q.First())})
	}
	if err := x.findRepeated(ctx); err != nil {
		return err
	}
	another, err := x.newCase(ctx)
	if err != nil {
		return err
	}
	return x.listen(ctx, func() { x.ask(ctx, x.clients[0], another) })
}

// listen finds out which statements the servers send without a request, and after their answers, and which stores they use. send sends one request.
func (x *Exploration) listen(ctx context.Context, send func()) error {
	if !x.bed.Target.Idle {
		if err := x.stage.RecordBackground(ctx, listening); err != nil {
			return err
		}
	}
	if err := x.stage.FindLateSteps(ctx, send); err != nil {
		return err
	}
	x.findOtherStores()
	return nil
}

// refusedError says that a request was refused under a new key.
type refusedError struct{ error }

// checkFresh checks that a request under a fresh key succeeds, and that the evidence shows one execution as soon as it is answered, or within the time
// that the target file states.
func (x *Exploration) checkFresh(ctx context.Context, client *explore.Client, c explore.Case) error {
	a := x.ask(ctx, client, c)
	if a.Status == 0 {
		return fmt.Errorf("request: %s %s was not answered within %v; see the server's log", a.Method, a.Path, answeredWithin)
	}
	if !contract.Success(a.Status) {
		err := fmt.Errorf("request: %s %s was answered %d %.200s, but with a new key it must succeed; check path, headers, body and auth", a.Method, a.Path, a.Shown(), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
		if a.Status/100 == 4 {
			return refusedError{err}
		}
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, max(service.ShownWithin, 2*x.bed.Target.Effects()))
	defer cancel()
	began, late := time.Now(), time.Duration(0)
	outcome, err := x.judge.Case(ctx, c, nil, explore.SideEffects{})
	for err == nil && outcome.Executions == 0 && waiting.Err() == nil {
		_ = service.Pause(waiting, service.SampleEvery) // the loop ends with the context
		outcome, err = x.judge.Case(ctx, c, nil, explore.SideEffects{})
		late = time.Since(began)
	}
	source := x.bed.Target.Evidence.Sources()[0]
	switch why := service.CheckLateness(x.bed.Target, late); {
	case err != nil:
		return fmt.Errorf("evidence.%s: %w", source, err)
	case outcome.Executions == 1 && why != "":
		return errors.New(why)
	case outcome.Executions == 1 && late > 0:
		x.judge.Late = service.Promptly
	case outcome.Executions != 1:
		return fmt.Errorf("evidence.%s: shows %d rows for a single request, under %s %q, that was answered %d; there must be one row for each execution",
			source, outcome.Executions, x.opts.Target.Evidence.By, x.opts.Target.RowName(c.Key), a.Shown())
	case x.judge.Provider != "" && x.bed.Target.ExecutionsPerRequest(target.SourceProvider, x.endpoint) > 0 && x.opts.Target.Evidence.By != target.ByOperation && !slices.ContainsFunc(outcome.Rows, func(r schedule.Row) bool { return r.Table == "charge" }):
		return errors.New(service.NoCharge(x.opts.Target, c.Key, ""))
	}
	return nil
}

// awaitEffects waits until a worker that acts after the answers has done so, and would have done it twice.
func (x *Exploration) awaitEffects(ctx context.Context, atLeast time.Duration) error {
	defer x.awaited.Store(x.keys.Load())
	return service.Pause(ctx, max(atLeast, x.bed.Target.Effects(), x.callsLate()))
}

// describeLateEffects says what is not explored of a service whose effects come after the answers.
func (x *Exploration) describeLateEffects() (out []string) {
	for _, c := range x.bed.Target.Companions {
		out = append(out, "the companion "+c.Name+" works beside the requests, and the order of its statements was not explored")
	}
	if x.bed.Target.Effects() == 0 {
		return out
	}
	return append(out, "the service acts after it has answered (effects_within), and not every order of the statements that it sends then was explored.\n"+
		"The rows were read after each schedule, when the stated time was over")
}

func (x *Exploration) ask(ctx context.Context, client *explore.Client, c explore.Case) explore.Attempt {
	ctx, cancel := context.WithTimeout(ctx, answeredWithin)
	defer cancel()
	return client.Send(ctx, c, x.request(c, target.Usual))
}

// newCase makes a fresh key of the first user, and sends the setup requests for it.
func (x *Exploration) newCase(ctx context.Context) (explore.Case, error) {
	user := x.bed.Accounts.Users[0]
	c := explore.Case{Began: time.Now(), Key: x.bed.Target.Key.NewKey(), User: user.ID, Token: user.Token, Turn: int(x.keys.Add(1))}
	err := x.bed.SetUp(ctx, []target.Sender{{Key: c.Key, User: c.User}}, nil, nil)
	if err == nil && x.judge != nil {
		err = x.judge.JudgeAgain(ctx) // the setup may have put right what an earlier schedule broke
	}
	c.Made = time.Now()
	return c, err
}

// request makes the request of a kind under the key of a case. A body without {{unique}} is the same under every key, unless the service refuses that.
func (x *Exploration) request(c explore.Case, kind target.Kind) explore.Request {
	seed := c.Key
	turn := 0
	if x.inTurn {
		turn = c.Turn
	} else if !x.endpoint.UsesUnique(kind) {
		seed = target.SameForAll
	}
	r, headers := x.bed.Target.Sent(x.endpoint, kind, c.Key, target.Values{Key: seed, Turn: turn, Alike: x.alike, Saved: x.bed.Saved(target.Sender{Key: c.Key, User: c.User})}, x.headers(c.User))
	return explore.Request{Method: x.endpoint.Method, Path: r.Path, Body: string(r.Body), Meaning: string(kind), Sign: func(h http.Header, _ explore.Case) {
		maps.Copy(h, headers)
	}}
}

// client is the client of the n-th request.
func (x *Exploration) client(n int) *explore.Client {
	if x.opts.OneProcess {
		return x.clients[0]
	}
	return x.clients[n]
}

// retryClient is the client that repeats requests after a schedule. It has a server process of its own unless there is only one.
func (x *Exploration) retryClient() *explore.Client { return x.clients[len(x.clients)-1] }

// System makes a scenario ready for explore.Search and replays.
func (x *Exploration) System(s explore.Scenario) explore.System { return x.stage.System(s) }

// Reducible reports whether schedules that differ only in the order of commuting steps may be skipped; if not, why.
func (x *Exploration) Reducible() (ok bool, why string) {
	switch {
	case !x.bed.Target.Reduction && len(x.stores) > 0:
		return false, "requests may share data in " + service.Listed(x.stores)
	case x.opts.OneProcess:
		return false, "requests to one process may share its memory"
	}
	return true, ""
}

// Processes is the number of server processes.
func (x *Exploration) Processes() int { return len(x.clients) }

// findOtherStores adds the services that the servers are connected to now.
func (x *Exploration) findOtherStores() {
	for _, found := range service.StoresInUse(x.bed) {
		if !slices.Contains(x.stores, found) {
			x.stores = append(x.stores, found)
		}
	}
}
