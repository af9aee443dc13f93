// Package suite chooses scenarios, runs them one after another, and writes their results, for idemstorm run and merge.
package suite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/seed"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/scenarios"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// Run runs the chosen scenarios one after another on one PostgreSQL server.
func Run(ctx context.Context, stdout io.Writer, f Options, args []string) (failed error) {
	args, err := f.TakeArgument(args)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if err := f.Choose(f.asksForBundled()); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	f.MayRecord = true
	if err := f.Load(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	named, err := findNamed(args)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if _, known := contract.FindStrategy(f.Strategy); !known {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--strategy: %q is none of %s", f.Strategy, strings.Join(contract.StrategyNames(), ", ")))
	}
	if err := f.checkShared(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if f.Seed == 0 {
		f.Seed = seed.New()
	}
	tidy, err := resultdir.Default(&f.Out, time.Now(), "", f.Target)
	if err != nil {
		return err
	}
	defer tidy()
	if f.part == nil { // the shares of a run may have one folder
		unlock, err := resultdir.Lock(f.Out)
		if err != nil {
			return exitcode.With(verdict.ExitUsage, err)
		}
		defer unlock()
	}
	private, err := tempdir.New("idemstorm-routes-")
	if err != nil {
		return err
	}
	defer func() { failed = errors.Join(failed, private.Remove()) }()
	loads, missed, err := f.loads(ctx, private.Path)
	if err != nil {
		return err
	}
	chosen, err := f.choose(named, loads)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	earlier, err := readBaseline(f.Baseline, chosen)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	chosen = append(chosen, missed...)
	out := newOutput(stdout, f)
	out.baseline, out.origin = earlier, target.OriginOf(ctx, f.Target)
	if f.File == "" {
		targetfile.AnnounceBundled(stdout, f.asksForBundled(), f.Quiet || f.JSON)
	}
	if !f.Quiet && !f.JSON {
		if hosts := f.Target.LoadHosts(); len(hosts) > 0 {
			fmt.Fprintf(stdout, "Sending load to %s: at most %v requests per second, and %d in total for each scenario.\n", strings.Join(hosts, ", "), f.Rate, f.Total)
		}
	}
	if out.events == nil {
		return f.runScenarios(ctx, out, chosen)
	}
	var names []string
	for _, c := range chosen {
		names = append(names, c.Name)
	}
	out.events.write(reports.RunEvent{Event: reports.EventStart, Tool: run.Version(), Scenarios: names, Seed: f.Seed})
	err = f.runScenarios(ctx, out, chosen)
	out.events.end(out.dir, err)
	return errors.Join(err, out.events.err)
}

// Run opens the database, runs the scenarios, and returns an error with the exit code of their verdicts.
func (f Options) runScenarios(ctx context.Context, out *output, chosen []namedScenario) error {
	if err := f.removeSummaries(); err != nil {
		return err
	}
	postgres, err := f.OpenPostgres(ctx, f.DSN, f.BinDir)
	if err != nil {
		return exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	}
	runs, err := f.runAll(ctx, postgres, out, &chosen)
	reported, unsaved := f.addUnfinished(runs, chosen, err)
	if err = errors.Join(err, unsaved, postgres.Close(), out.finish(reported)); err != nil {
		if ctx.Err() == nil && slices.ContainsFunc(runs, hasFailed) {
			return exitcode.AfterFinding(err)
		}
		return exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	}
	if f.part != nil {
		return nil // merge judges it
	}
	if err := exitcode.OfRuns(runs); err != nil || len(runs) == len(chosen) {
		return err
	}
	return exitcode.With(verdict.ExitInconclusive, fmt.Errorf("interrupted: %d of %d scenarios were not run", len(chosen)-len(runs), len(chosen)))
}

// runAll may change the scenarios that are still to run.
func (f Options) runAll(ctx context.Context, postgres *testbed.Postgres, out *output, chosen *[]namedScenario) (runs []verdict.Run, failed error) {
	canary, err := f.canary(ctx, postgres, out)
	if err != nil {
		return nil, err
	}
	var caps loadgen.Limits
	if len(f.Target.LoadHosts()) > 0 {
		caps = loadgen.Limits{Rate: f.Rate, Total: f.Total}
		if f.part != nil {
			caps = caps.Share(f.part.Of)
		}
	}
	var send run.Send
	if f.Queue != "" {
		if send, err = workers.Load(ctx, f.Queue, f.Target); err != nil {
			return nil, exitcode.With(verdict.ExitUnreachable, err)
		}
	}
	series := &run.Series{Postgres: postgres}
	defer func() { failed = errors.Join(failed, series.Close(ctx)) }()
	causes := explainer{flags: f, out: out}
	for n := 0; n < len(*chosen); n++ {
		c := (*chosen)[n]
		if c.unfit != nil {
			runs = append(runs, f.notRun(c, c.unfit.Error()))
			if err := out.scenario(runs[len(runs)-1]); err != nil {
				return runs, err
			}
			continue
		}
		c.StopAtGate = c.StopAtGate || f.Gates.Stop
		rate, p99, isSteady := f.Arrivals, f.Gates.p99, c.ref == scenarios.Steady
		if f.limitHasRate() && !isSteady {
			rate, p99 = 0, 0
		}
		isLast := !slices.ContainsFunc((*chosen)[n+1:], func(later namedScenario) bool { return later.loadAt == c.loadAt && later.fits() })
		run, err := runWhole(ctx, series, out, run.Options{
			State: c.load.State, Routes: c.load.Routes, Spread: c.spread, GateRoutes: isSteady,
			NoteUnused: func(parts []fault.Target, isSure bool) {
				*chosen = slices.Concat((*chosen)[:n+1], f.fitOutages(out, c, (*chosen)[n+1:], parts, isSure))
			},
			HasFailed: slices.ContainsFunc(runs, hasFailed),
			Scenario:  c.Scenario, Ref: c.ref, Target: c.load.Target, Variant: f.Variant, Strategy: f.Strategy, Replicas: f.Replicas, Seed: f.Seed,
			Duration: f.Duration, Rate: rate, Plan: f.Plan, Pace: f.Pace, Among: len(*chosen) > 1, Limits: caps, Send: send, Share: f.part,
			Dir: filepath.Join(out.dir, c.Name), Progress: out.progress(c.Name), Facts: canary.Facts(), Doubts: canary.DoubtNotes(),
			Terms: f.Target.Terms(f.Strict), Strict: f.Strict, Bundled: f.Bundled, P99: p99, MaxErrors: f.Gates.maxErrors,
		}, isLast)
		if c.further && f.part == nil && errors.Is(err, service.ErrTargetFile) { // the other routes keep their verdicts
			run, err = f.notRun(c, strings.Join(c.load.Routes, ", ")+" got no load: "+err.Error()), os.RemoveAll(filepath.Join(out.dir, c.Name))
		}
		if err != nil && hasFailed(run) {
			return append(runs, run), errors.Join(err, out.scenario(run))
		}
		if err != nil {
			return runs, fmt.Errorf("%s: %w", c.Name, err)
		}
		if f.part != nil {
			if err := out.share(run); err != nil {
				return nil, err
			}
			continue
		}
		run = causes.explain(ctx, run, c.load)
		runs = append(runs, run)
		if err := out.scenario(run); err != nil {
			return runs, err
		}
		if ctx.Err() != nil {
			return runs, nil
		}
	}
	return runs, nil
}

func hasFailed(r verdict.Run) bool { return r.Verdict.Exit() == verdict.ExitViolated }

// canary runs a broken server before a suite. If the harness does not detect it, a clean result of the suite means nothing.
func (f Options) canary(ctx context.Context, postgres *testbed.Postgres, out *output) (trials.Canary, error) {
	if f.Suite == "" || f.NoCanary || f.File != "" {
		return trials.Canary{Off: f.NoCanary}, nil
	}
	scenario, err := scenarios.Find(zoo.Canary.Scenario)
	if err != nil {
		return trials.Canary{}, err
	}
	show := out.progress("canary")
	show.Phase(zoo.Canary.Name, 0)
	defer show.Done()
	runner := trials.Runner{Postgres: postgres, Dir: filepath.Join(out.dir, "canary"), Keep: true}
	return runner.RunCanary(ctx, trials.Trial{
		Target: f.Target, Variant: zoo.Canary.Name, Scenario: scenario, Invariant: zoo.Canary.Invariant, Seed: f.Seed,
	})
}
