// Package trials runs known servers, right and broken ones, and compares each verdict with the one that the harness must reach.
package trials

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Trial is a scenario or an exploration that runs against a server whose verdict is known.
type Trial struct {
	Name      string // default: the variant
	Target    target.Target
	Variant   string // broken variant of the target; "" is the target itself
	How       Method
	Scenario  scenarios.Scenario
	Faults    []string // of CrashPoints; default all
	Invariant string   // that must be violated; "" means that the server is right, and no violation may be found
	Because   string   // what is wrong with the server
	Seed      uint64   // of a scenario
	Attempts  int      // of plain concurrent requests after an exploration, to measure the luck rate
	Again     string   // command that repeats the trial; "" is that of the run
}

// Method says what a trial does.
type Method string

// The ways to test a server.
const (
	Storm       Method = ""             // runs Trial.Scenario
	Orders      Method = "explore"      // explores the orders of the statements of two identical requests
	CrashPoints Method = "crash-points" // injects a failure at every statement of one request
)

// Method names the scenario or the kind of exploration.
func (t Trial) Method() string { return cmp.Or(string(t.How), t.Scenario.Name) }

// Of returns the trials of variants of a target: each in its own scenario, or with all in every scenario, and each several times with other seeds.
func Of(t target.Target, variants []Variant, all bool, runs int, seed uint64) (out []Trial, err error) {
	list, err := scenarios.All()
	if err != nil {
		return nil, err
	}
	for run := range max(1, runs) {
		for _, v := range variants {
			for _, s := range list {
				if all || s.Name == v.Scenario {
					out = append(out, Trial{Target: t, Variant: v.Name, Scenario: s, Invariant: v.Invariant, Seed: seed + uint64(run)})
				}
			}
		}
	}
	return out, nil
}

// Result is the result of a trial.
type Result struct {
	Trial
	Run       verdict.Run     // of a scenario
	Orders    schedule.Result // of an exploration of orders
	Luck      search.Luck     // how often the requests of an exploration break Invariant if nothing controls them; see Trial.Attempts
	Right     bool            // the violation was found; or, of a right server, the run held
	Violated  []string        // all invariants that were violated
	Sentences []string        // the first violation of each
	Doubts    []string        // why the result is inconclusive
	Err       error           // why there is no result; only with Runner.KeepGoing
	FirstNS   int64           // when the violation of Invariant could first be seen, since the run's zero; 0 if only the evidence shows it
	FirstOps  int64           // operations begun by then
	Took      time.Duration
	Tries     int // number of runs; more than one if a run was doubtful and was repeated
}

// TimeToViolation is the time until the first violation, or the whole run if only the rows show it.
func (r Result) TimeToViolation() time.Duration {
	if r.FirstNS == 0 {
		return r.Run.Took
	}
	return time.Duration(r.FirstNS)
}

// Runner runs trials.
type Runner struct {
	Postgres *testbed.Postgres // all that trials share
	Program  string            // path of idemstorm, for targets that are part of it; "" is this program
	Dir      string            // takes a directory for each trial
	Keep     bool              // keeps the directories of trials that ended right too
	Parallel int               // trials at one time; at least 1

	KeepGoing bool // an error of one trial is in its result, and the others run
	Short     bool // Measure leaves out the luck rates, and searches once

	binDir    string          // directory of the PostgreSQL binaries
	temporary *tempdir.Folder // nil if the caller has given a directory
}

// Open returns a runner with a PostgreSQL server. Without dir, the runs are in a temporary directory until Close.
func Open(ctx context.Context, dir string, o testbed.PostgresOptions) (r *Runner, err error) {
	r = &Runner{Dir: dir, binDir: o.BinDir}
	if dir == "" {
		if r.temporary, err = tempdir.New("idemstorm-zoo-"); err != nil {
			return nil, fmt.Errorf("create a directory for the runs: %w", err)
		}
		r.Dir = r.temporary.Path
	}
	if r.Postgres, err = testbed.OpenPostgres(ctx, o); err != nil {
		return nil, errors.Join(err, r.removeTemporary())
	}
	return r, nil
}

// Close stops the PostgreSQL server that Open has started.
func (r *Runner) Close() error { return errors.Join(r.Postgres.Close(), r.removeTemporary()) }

func (r *Runner) removeTemporary() error {
	if r.temporary == nil {
		return nil
	}
	return r.temporary.Remove()
}

// Run runs trials. It calls each with every result, one call at a time, in any order.
func (r *Runner) Run(ctx context.Context, trials []Trial, each func(Result) error) (err error) {
	var explored *testbed.Postgres // its settings differ from those of r.Postgres
	if slices.ContainsFunc(trials, func(t Trial) bool { return t.How != Storm }) {
		if explored, err = rig.OpenExplorationPostgres(ctx, r.binDir); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, explored.Close()) }()
	}
	var mu sync.Mutex
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(max(1, r.Parallel))
	for _, trial := range trials {
		if running.Err() != nil {
			break
		}
		group.Go(func() error {
			var done Result
			var err error
			if trial.How == Storm {
				done, err = r.run(running, trial)
			} else {
				done, err = r.exploreAgain(running, explored, trial)
			}
			if err != nil && r.KeepGoing && running.Err() == nil {
				done, err = Result{Trial: trial, Err: err}, nil
			}
			if err != nil {
				return fmt.Errorf("%s against %s: %w", trial.Method(), trial.name(), err)
			}
			mu.Lock()
			defer mu.Unlock()
			return each(done)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// exploreAgain explores, and does so again if there is no result, for example because a server did not start in time.
func (r *Runner) exploreAgain(ctx context.Context, postgres *testbed.Postgres, trial Trial) (done Result, err error) {
	dir := r.dirOf(trial)
	for tries := 1; tries <= maxTries; tries++ {
		done, err = r.explore(ctx, postgres, trial, dir)
		done.Tries = tries
		if err == nil || ctx.Err() != nil || errors.Is(err, service.ErrTargetFile) {
			break
		}
	}
	if err == nil && !r.Keep && done.Right {
		err = os.RemoveAll(dir)
	}
	return done, err
}

// maxTries is how often a trial is run if its runs are doubtful or fail, for example because this machine was too slow.
const maxTries = 3

// maxUnjudged is that number if the expected invariant is inconclusive. Such a run has neither found nor missed the
// mistake: a pause of the machine of 150 ms can be enough for a check with a time limit.
const maxUnjudged = 8

// run runs a trial until a run can be trusted. An interrupted run counts only if it has found a violation.
func (r *Runner) run(ctx context.Context, trial Trial) (done Result, err error) {
	dir := r.dirOf(trial)
	for tries := 1; tries <= done.mostTries(); tries++ {
		began := time.Now()
		var judged verdict.Run
		judged, err = run.Run(ctx, r.Postgres, run.Options{
			Scenario: trial.Scenario, Target: trial.Target, Program: r.Program, Variant: trial.Variant, Seed: trial.Seed, Dir: dir, Again: trial.Again,
		})
		took := time.Since(began)
		if err != nil {
			done = Result{}
		} else if done = trial.judge(judged); done.Right && !r.Keep {
			err = os.RemoveAll(dir)
		} else {
			err = verdict.Save(dir, judged)
		}
		done.Took, done.Tries = took, tries

		found := done.Right
		if done.Invariant == "" {
			found = len(done.Violated) > 0
		}
		if ctx.Err() != nil && !found {
			return done, errors.Join(err, ctx.Err())
		}
		if errors.Is(err, service.ErrTargetFile) {
			return done, err // it will not get better
		}
		if done.Right || (err == nil && len(done.Doubts)+len(done.Run.Late) == 0) {
			return done, err
		}
	}
	return done, err
}

func (r Result) mostTries() int {
	if _, open := r.unjudged(); open {
		return maxUnjudged
	}
	return maxTries
}

// unjudged reports whether the invariant that the trial expects is inconclusive, and why. The verdict has no doubt for it
// if another invariant is violated.
func (r Result) unjudged() (why string, open bool) {
	for _, f := range r.Run.Verdict.Findings {
		if f.Invariant == r.Invariant && f.Status == result.Inconclusive {
			return f.Invariant + ": " + f.Why, true
		}
	}
	return "", false
}

func (t Trial) name() string { return cmp.Or(t.Name, t.Variant, "reference") }

func (r *Runner) dirOf(t Trial) string {
	return filepath.Join(r.Dir, fmt.Sprintf("%s-%s-%d", t.name(), t.Method(), t.Seed))
}

// judge compares the verdict of a run with what the trial expects.
func (t Trial) judge(run verdict.Run) Result {
	done := Result{Trial: t, Run: run, Doubts: run.Verdict.Doubts}
	if why, open := done.unjudged(); open {
		done.Doubts = append(slices.Clone(done.Doubts), why)
	}
	for _, f := range run.Verdict.Findings {
		if f.Status != result.Violated {
			continue
		}
		done.Violated = append(done.Violated, f.Invariant)
		for _, v := range f.Violations[:min(1, len(f.Violations))] {
			done.Sentences = append(done.Sentences, v.Sentence)
		}
		if f.Invariant == t.Invariant {
			done.Right, done.FirstNS, done.FirstOps = true, f.FirstNS, f.FirstOps
		}
	}
	if t.Invariant == "" {
		done.Right = run.Verdict.Exit() == verdict.ExitHeld
	}
	return done
}
