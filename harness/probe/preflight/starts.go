package preflight

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// starts tries other ways to start the service of a check, each on a testbed of its own.
type starts struct {
	pool     *pool.Pool
	target   target.Target // as its file has it
	dir      string
	repaired func([]Repair) // see Listener
	failed   func(Failure)  // see Listener
}

// mayTry is false if no repair can be written, or if the test begins again in any case.
func (s starts) mayTry() bool {
	return s.repaired != nil && !s.target.Running() && len(s.target.FoundStores()) == 0
}

func (s *Setup) takeBackProcesses() {
	if s.check != nil && s.check.oneProcess != nil {
		s.Best.Repairs = s.check.oneProcess()
	}
}

func (s *Setup) repairRequest() {
	if s.check != nil && s.check.request != nil {
		s.Best.Repairs, s.err = s.check.request()
	}
}

// out is the folder of the test.
func (s starts) out() string { return filepath.Dir(s.dir) }

// newSetup returns the set-up for a check that has reached some step.
func (s starts) newSetup(ctx context.Context, first Reached) *Setup {
	first.Logs = s.dir
	setup := &Setup{Best: AsWritten(s.target), Reached: first, check: &checkRemedies{}}
	setup.Migrate = func(c Candidate) Tables { return TablesOf(ctx, s.pool.Postgres(), c.Target, s.out()) }
	setup.Try = func(candidate Candidate) (reached Reached) {
		logs, err := s.on(ctx, candidate.Target, 1, func(c *targetCheck) {
			c.sendPlain(ctx, c.Bed.URLs()[0])
			reached = c.reached
			if len(first.Untaken) > 0 && service.Pause(ctx, first.QueuedAfter+queuedWithin) == nil {
				reached.Untaken = testbed.AwaitWorkers(ctx, c.Bed)
			}
		})
		if err != nil {
			reached = Unopened(err)
		}
		reached.Logs = logs
		return reached
	}
	return setup
}

// queuedWithin is how much later than in the check a job may begin to wait. Until then, an empty queue proves no worker.
const queuedWithin = time.Second

// finish runs the set-up of a check that has failed. It returns the repairs, or tells the listener that none help.
func (s starts) finish(ctx context.Context, setup *Setup) ([]Repair, error) {
	err := setup.Run(ctx)
	if setup.Best.Repairs != nil {
		_, notKept := KeepLogs(s.target, s.dir, s.out())
		return setup.Best.Repairs, errors.Join(err, notKept)
	}
	if s.failed != nil && ctx.Err() == nil && !s.target.Running() {
		s.failed(setup.Failure())
	}
	return nil, err
}

// afterStart is for a testbed that did not open.
func (s starts) afterStart(ctx context.Context, ofStart error) error {
	if s.repaired == nil {
		return nil
	}
	reached := Unopened(ofStart)
	setup := s.newSetup(ctx, reached)
	setup.Reached.NoGuesses = reached.NoGuesses || !s.mayTry()
	if errors.As(ofStart, new(testbed.FurtherProcessError)) && !reached.NoGuesses {
		setup.check.oneProcess = func() []Repair { return s.takeBackProcesses(ctx, oneEnds) }
		setup.Reached.NoGuesses = true // a trial has one process, so that any guess would seem to help
	}
	repairs, err := s.finish(ctx, setup)
	if repairs != nil {
		s.repaired(repairs)
	}
	return err
}

// afterRefusal is for a check that has ended. d is how its processes differ.
func (s starts) afterRefusal(ctx context.Context, c *targetCheck, d difference) (err error) {
	r := c.refused
	if r == nil || c.repairs != nil || s.repaired == nil {
		return nil
	}
	if r.keyless || r.afterSuccess { // the set-up has worked
		s.failed = nil
	}
	setup := s.newSetup(ctx, c.reached)
	hasFailed := r.err != nil || r.answer.Status >= http.StatusInternalServerError
	mayBeDatabase := hasFailed || c.reached.Progress == LacksTables || c.reached.UsesServer
	setup.Reached.NoGuesses = !s.mayTry() || !mayBeDatabase || r.keyless || r.afterSuccess || r.servesTLS || r.wasLoading
	setup.check.oneProcess = func() []Repair { return s.takeBackProcesses(ctx, d) }
	setup.check.request = func() ([]Repair, error) {
		err := c.repair(ctx)
		return c.repairs, err
	}
	c.trials.unopened = func(t target.Target, err error) {
		logs, _ := KeepLogs(t, c.trials.dir, s.out()) // the error quotes their end
		setup.reject(cmp.Or(SeedSource(t), "a changed request"), Candidate{Target: t}, Reached{Err: err, Logs: logs})
	}
	c.repairs, err = s.finish(ctx, setup)
	return err
}

// checkDatabase ends the check if the request has worked, but not in the database that the user runs.
func (c *targetCheck) checkDatabase(ctx context.Context) error {
	if !c.starts.mayTry() {
		return nil
	}
	setup := c.starts.newSetup(ctx, c.reached)
	err := setup.Run(ctx)
	c.repairs = setup.Best.Repairs
	c.failed = c.repairs != nil
	return err
}

// on starts a target with some processes, for the time of a function. It returns the folder with their logs.
func (s starts) on(ctx context.Context, t target.Target, processes int, send func(*targetCheck)) (dir string, err error) {
	t, err = t.With(scenarios.Scenario{}.Subject, "")
	if err != nil || ctx.Err() != nil {
		return "", cmp.Or(err, ctx.Err())
	}
	dir, err = NewLogFolder(s.out())
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, t.Redactor().Logs(dir)) }()
	needs := ownTestbed(t, dir)
	needs.Replicas = processes
	lease, err := s.pool.Borrow(ctx, needs)
	if err != nil {
		return dir, err
	}
	c := newCheck(operation.New(lease.Testbed), operation.WarmUp)
	c.Target, c.Contract = t, t.StatedContract()
	c.endpoint, _ = t.Endpoint(contract.ServiceRoute)
	send(c)
	return dir, errors.Join(lease.End(ctx, pool.Spoilt), ctx.Err())
}

// repair looks for the lines that get a refused request through. One that has worked before only needs its data back.
// Where the data cannot go back, it tries a new value first.
func (c *targetCheck) repair(ctx context.Context) (err error) {
	ranOut := c.refused.mayRepeatValue() && renew.MayHelp(c.Target, c.refused.answer.Status)
	if ranOut && c.Target.MayRewind() && c.noteRanOut(renew.Refuses) {
		return nil
	}
	c.repairs, err = c.trials.findRepairs(ctx, c.refused)
	if c.whyRefused = c.trials.withProgress(c.refused, c.whyRefused); c.repairs == nil && ranOut {
		c.noteRanOut(renew.Refuses)
	}
	return err
}
