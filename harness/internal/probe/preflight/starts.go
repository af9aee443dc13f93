package preflight

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// starts tries other ways to start the service of a check, each on a testbed of its own.
type starts struct {
	pool     *pool.Pool
	target   target.Target // as its file has it
	dir      string
	repaired func([]Repair) // see Listener
}

// mayTry is false if no repair can be written, or if the test begins again in any case.
func (s starts) mayTry() bool {
	return s.repaired != nil && !s.target.Running() && len(s.target.FoundStores()) == 0
}

// afterStart is for a testbed that did not open. It returns that error with a hint.
func (s starts) afterStart(ctx context.Context, err error) error {
	if !s.mayTry() || !MayLackTables(err) {
		return err
	}
	var repairs []Repair
	if errors.As(err, new(testbed.FurtherProcessError)) {
		repairs = s.takeBackProcesses(ctx, oneEnds)
	}
	if repairs == nil {
		search := s.findDatabase(ctx, Unopened(err), true)
		repairs, err = search.Best.Repairs, fmt.Errorf("%w%s", err, search.Hint)
	}
	if repairs != nil {
		s.repaired(repairs)
	}
	return err
}

// afterRefusal is for a check that has ended with an error, or none. Its repairs take the place of those of the request.
func (s starts) afterRefusal(ctx context.Context, c *targetCheck, d difference, err error) error {
	r := c.refused
	if r == nil || r.keyless || c.repairs != nil || !s.mayTry() {
		return err
	}
	c.repairs = s.takeBackProcesses(ctx, d)
	lacksTables := c.reached.Progress == LacksTables
	mayBeDatabase := lacksTables || c.reached.UsesServer || r.err != nil || r.answer.Status >= http.StatusInternalServerError
	if c.repairs != nil || !mayBeDatabase || r.afterSuccess || r.servesTLS || r.wasLoading {
		return err
	}
	search := s.findDatabase(ctx, c.reached, lacksTables)
	c.repairs = search.Best.Repairs
	if err != nil {
		return fmt.Errorf("%w%s", err, search.Hint)
	}
	c.whyRefused += search.Hint
	return nil
}

// checkDatabase ends the check if the request has worked, but not in the database that the user runs.
func (c *targetCheck) checkDatabase(ctx context.Context) error {
	if c.starts.mayTry() {
		c.repairs = c.starts.findDatabase(ctx, c.reached, false).Best.Repairs
		c.failed = c.repairs != nil
	}
	return nil
}

func (s starts) findDatabase(ctx context.Context, reached Reached, mayLackTables bool) Search {
	search := Search{Best: AsWritten(s.target), Reached: reached}
	search.Try = func(candidate Candidate) (reached Reached) {
		err := s.on(ctx, candidate.Target, 1, func(c *targetCheck) {
			c.sendPlain(ctx, c.Bed.URLs()[0])
			reached = c.reached
		})
		if err != nil {
			return Unopened(err)
		}
		return reached
	}
	search.FindDatabase(mayLackTables)
	return search
}

// Unopened is what a testbed has reached that did not open.
func Unopened(err error) Reached {
	if NamesMissingTable(err.Error()) {
		return Reached{Progress: LacksTables}
	}
	return Reached{Progress: NotStarted}
}

// noteReached keeps how far a request has got. Its refusal may be nil.
func (c *targetCheck) noteReached(r *refusal, sent *sentSQL) {
	sent.mu.Lock()
	defer sent.mu.Unlock()
	c.reached = Reached{Progress: Refused, UsesServer: len(sent.steps) > 0, UsesFile: testbed.UsesDatabaseFile(c.Bed)}
	switch {
	case r == nil:
		c.reached.Progress = Served
	case c.tableless, r.lacksTable(), c.Bed.SchemaDoubt() != "":
		c.reached.Progress = LacksTables
	case r.isUnanswered():
		c.reached.Progress = Unanswered
	}
}

// on starts a target with some processes, for the time of a function.
func (s starts) on(ctx context.Context, t target.Target, processes int, send func(*targetCheck)) error {
	t, err := t.With(scenarios.Scenario{}.Subject, "")
	dir := filepath.Join(s.dir, "starts")
	err = errors.Join(err, ctx.Err(), os.MkdirAll(dir, 0o755))
	defer os.RemoveAll(dir)
	if err != nil {
		return err
	}
	needs := ownTestbed(t, dir)
	needs.Replicas = processes
	lease, err := s.pool.Borrow(ctx, needs)
	if err != nil {
		return err
	}
	c := newCheck(operation.New(lease.Testbed), operation.WarmUp)
	c.Target, c.Contract = t, t.StatedContract()
	c.endpoint, _ = t.Endpoint(contract.ServiceRoute)
	send(c)
	return errors.Join(lease.End(ctx, pool.Spoilt), ctx.Err())
}
