package trials

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// explore runs a trial that explores. The luck rate is measured on servers of its own, because a search leaves them in another state.
func (r *Runner) explore(ctx context.Context, postgres *testbed.Postgres, t Trial, dir string) (done Result, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return done, fmt.Errorf("make the directory for the servers' logs: %w", err)
	}
	o := rig.Options{Target: t.Target, Program: r.Program, Variant: t.Variant, Dir: dir, BinDir: r.binDir, Postgres: postgres}
	if t.How == CrashPoints {
		if o = o.WithCrashLimits(); (crashes.Options{Faults: t.Faults}).NeedsOwnPostgres() {
			o.Postgres = nil
		}
	}
	x, err := exploration.OpenExploration(ctx, o)
	if err != nil {
		return done, err
	}
	done, err = searchFor(ctx, x, t)
	if err = errors.Join(err, x.Close(ctx)); err != nil || t.Attempts == 0 {
		return done, err
	}
	if x, err = exploration.OpenExploration(ctx, o); err != nil {
		return done, err
	}
	done.Luck, err = x.Luck(ctx, t.Invariant, t.Attempts)
	return done, errors.Join(err, x.Close(ctx))
}

// hungAfter ends a search that has not played the schedules which its verdict needs. A busy machine must not reach it.
const hungAfter = time.Hour

// search explores once. If the first violation is another one than the trial expects, it goes on and looks for all.
func searchFor(ctx context.Context, x *exploration.Exploration, t Trial) (done Result, err error) {
	began := time.Now()
	for _, all := range []bool{false, true} {
		var found []schedule.Violation
		var doubts []string
		var orders schedule.Result
		if t.How == CrashPoints {
			crashes, err := x.Crash(ctx, crashes.Options{Faults: t.Faults, First: !all})
			if err != nil {
				return Result{}, err
			}
			for _, p := range crashes.Points {
				found = append(found, p.Outcome.Violated...)
			}
			found = append(found, crashes.Afterwards...)
			if doubts = crashes.Open; crashes.Exit() == verdict.ExitInconclusive && len(doubts) == 0 {
				doubts = []string{crashes.Sentence()}
			}
		} else {
			o := explore.Options{Preemptions: explore.Rising, KeepGoing: all, Reduce: true, Symmetry: true, Latest: began.Add(hungAfter)}
			if orders, err = x.Explore(ctx, o); err != nil {
				return Result{}, err
			}
			for _, o := range orders.Outcomes {
				found = append(found, o.Outcome.Violated...)
			}
			found = append(found, orders.Afterwards...)
			if doubts = orders.Open; orders.Exit() == verdict.ExitInconclusive && len(doubts) == 0 {
				doubts = []string{orders.Sentence()}
			}
		}
		done = Result{Trial: t, Orders: orders, Doubts: doubts, Right: t.Invariant == "" && len(found) == 0 && len(doubts) == 0}
		for _, v := range found {
			if !slices.Contains(done.Violated, v.Invariant) {
				done.Violated = append(done.Violated, v.Invariant)
				done.Sentences = append(done.Sentences, v.Sentence)
			}
			done.Right = done.Right || v.Invariant == t.Invariant
		}
		if done.Right || t.Invariant == "" || len(found) == 0 {
			break
		}
	}
	done.Took = time.Since(began)
	return done, nil
}
