package rig

import (
	"cmp"
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Opener brings a rig whose processes run to where its trials can begin.
type Opener func(context.Context, *Rig) error

// Open starts the target, or borrows a testbed. The caller must Close the rig.
func Open(ctx context.Context, o Options, open Opener) (*Rig, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	x := newRig(o)
	if o.memory && o.series == nil {
		if err := orderMemory(&x.Opts.Target, o.Dir); err != nil {
			return nil, err
		}
	}
	err := inTurn(ctx, x.openJournal, x.start, func(ctx context.Context) error { return open(ctx, x) })
	if err = service.WithLastWords(ctx, x.Bed, err); err == nil {
		return x, nil
	}
	x.Spoilt = true
	_, isLimited := o.known.Waits.Limits.Met()
	if x.Lease != nil && x.Lease.Used && ctx.Err() == nil && !isLimited {
		err = errUsed
	}
	return nil, errors.Join(x.Lease.Moved(err), x.Close(ctx))
}

// ForDuplicates is the Opener for requests under one key. It also checks that a request succeeds and that its evidence is
// found: a wrong target file must not end in an accusation.
func ForDuplicates(ctx context.Context, x *Rig) error {
	return inTurn(
		ctx,
		x.prepare,   // the tables exist
		x.OpenStage, // takes control of the proxies, so that every statement can be held
		x.openJudge, // prepares the reading of the evidence
		x.warm,      // opens all connections, and checks the target file
	)
}

// ForLines is the Opener for a play that only looks for lines of code. Nothing is compared, so it needs no controls.
func ForLines(ctx context.Context, x *Rig) error {
	return inTurn(ctx, x.prepare, x.OpenStage, x.openJudge, x.findBackground)
}

func inTurn(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// testbedOptions are those of the testbed that the exploration needs.
func (x *system) testbedOptions() (testbed.Options, error) {
	o := x.Opts
	t, err := o.Target.With(o.settings(), o.Variant)
	if o.series != nil {
		offerSteps(&t)
	}
	population := target.UserSpec{Users: 2, Positions: 1, Cash: "1000000000000.00", Seed: 1}
	if c, _ := FindCase(o.Case); c.Command == "erase" {
		population.Users = erasableUsers
	}
	own := &postgres.Options{BinDir: o.BinDir, Fast: true, Settings: exploreSettings}
	if o.Postgres != nil {
		own = nil
	}
	return testbed.Options{
		Target: t, Program: o.Program, Dir: o.Dir, Population: population, Follow: true, Params: true, Ordered: true, Replicas: x.ServerCount(), Serve: o.Serve,
		Own: own, Postgres: o.Postgres, Lazy: true,
	}, err
}

// start starts the target, or borrows a testbed.
func (x *Rig) start(ctx context.Context) error {
	o := x.Opts
	options, err := x.testbedOptions()
	if err != nil {
		return err
	}
	t := options.Target
	x.Contract = t.StatedContract()
	needs := pool.Needs{Options: options, New: o.unused, Own: o.series == nil, AfterTraffic: o.afterTraffic}
	if x.Lease, err = cmp.Or(o.pool, pool.One(o.Postgres)).Borrow(ctx, needs); err != nil {
		return err
	}
	x.useTestbed(x.Lease.Testbed)
	x.Ops.Expect(o.known.Waits)
	x.Findings.TakeAsProved(o.proved)
	x.Limit.Gauge = x.Ops.Gauge
	x.Keeper.Serve(forKeeper{x}, forKeeper{x})
	x.Ops.Configure(operation.Options{
		Contract: &x.Contract,
		Reloaded: x.Lease.Reloaded,
		Plain:    func(server int) operation.Operation { return x.Plain(x.Clients[server-1], nil) },
	})
	x.Endpoint, _ = x.Bed.Target.Endpoint(o.Endpoint)
	x.Headers = func(user int64) map[string]string { return x.Bed.Accounts.Users[user-1].Headers }
	if _, err := service.ReadAlwaysAtStart(ctx, x.Bed.EvidenceDSN(), x.Bed.Target); err != nil {
		return err
	}
	if err := x.chooseWay(ctx); err != nil {
		return err
	}
	if err := x.learnAnswers(ctx); err != nil {
		return err
	}
	if t.Evidence.Accounts != "" {
		x.Opening, err = evidence.ReadAccounts(ctx, x.Bed.EvidenceDSN(), t.Evidence.Queries())
	}
	return err
}

// chooseWay finds out how the next operation is made, unless the check of a test has.
func (x *Rig) chooseWay(ctx context.Context) error {
	if len(x.Opts.Together) > 0 { // they have a checkpoint of their own, after their setup
		x.Ops.Adopt(x.checked().Timing())
		return nil
	}
	if err := renew.Choose(ctx, x.Ops, renew.Options{}); !errors.Is(err, renew.ErrRefused) { // warm explains that
		return err
	}
	return nil
}

// prepare sends a request if the service may create its tables only then.
func (x *Rig) prepare(ctx context.Context) error {
	if x.Lease.Used && (x.IsShort() || x.Opts.explored != nil && !x.Lease.Reloaded) { // it has had its first request
		return nil
	}
	if !x.Bed.Target.HasSchema() && len(x.Bed.Target.Evidence.Sources()) == 0 {
		return x.AskOnce(ctx)
	}
	if x.Bed.Target.HasSchema() || x.Bed.Target.Evidence.Executions == "" {
		return nil
	}
	if _, err := evidence.FromSQL(ctx, x.Bed.EvidenceDSN(), x.Bed.Target.Evidence.Executions, string(x.Bed.Target.Evidence.By), nil); !evidence.TableMissing(err) {
		return nil // another error is reported with its field when the judge is opened
	}
	return x.AskOnce(ctx)
}

// AskOnce sends a request before the proxies are controlled.
func (x *Rig) AskOnce(ctx context.Context) error {
	client := x.newClient(0)
	defer client.Close()
	_, err := x.Ops.Run(ctx, x.Plain(client, nil)) // warm reports a request that fails
	return err
}

// OpenStage puts the proxies under the control of the stage. It runs after the servers have started, because they may create the tables. The process
// for retries is never held.
func (x *Rig) OpenStage(ctx context.Context) (err error) {
	options := explore.StageOptions{Stores: x.Bed.Attached(), Quiet: x.Opts.Quiet, Params: x.Opts.Params, Expires: x.Bed.Target.LocksExpire()}
	options.Consumer = x.Bed.Target.Consumes()
	if x.Stage, err = explore.NewStage(ctx, options); err != nil {
		return err
	}
	if known := x.Opts.known.Explored; x.IsShort() && known != nil {
		explore.SampleLoops(x.Stage, known.Stage)
	}
	if x.Opts.memory {
		explore.ProveInnerWaits(x.Stage, lockProvedBy)
	}
	x.Jobs.Hold(x.Stage)
	if err := x.installGates(); err != nil {
		return err
	}
	for n := range x.Bed.URLs() {
		x.Clients = append(x.Clients, x.newClient(n))
		x.Clients[n].Route = x.AnswerRoute()
	}
	if c, _ := FindCase(x.Opts.Case); !c.beside && c.Before == "" {
		return nil
	}
	return x.Side.open(ctx, x.system)
}

// TestbedOptions open a testbed that the explorations of the series can borrow.
func (s *Series) TestbedOptions(o Options) (testbed.Options, error) {
	return newRig(s.Join(o)).testbedOptions()
}

// openInSeries is Open, which tries a new testbed if a used one does not do.
func openInSeries(ctx context.Context, o Options, open Opener) (*Rig, error) {
	o.unused = o.explored != nil && o.explored.InTurn
	x, err := Open(ctx, o, open)
	if errors.Is(err, errUsed) {
		o.unused = true
		return Open(ctx, o, open)
	}
	return x, err
}
