package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/claim"
	"github.com/idemstorm/idemstorm/harness/loadgen"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// serviceFlags are the flags of `bench claim` for a target file.
type serviceFlags struct {
	targetFlags
	baseline, regression string
	options              claim.ServiceOptions
}

// The flags that apply to one way of measuring only.
var (
	serviceOnly = []string{"baseline", "max-regression", "time", "only", "rate", "p99", "i-own-this-target", "max-rate", "max-total"}
	bundledOnly = []string{"grid", "strategies", "clients", "handler", "sync-commit", "duration", "warm-up", "pool", "no-pgbench"}
)

func (f *serviceFlags) add(cmd *cobra.Command) {
	flags, o := cmd.Flags(), &f.options
	flags.StringVar(&f.file, "target", "", "target file of the service to measure, see idemstorm help target-file (default: the bundled strategies)")
	flags.StringVar(&f.baseline, "baseline", "", "a second target file, which takes turns with --target and is compared with it (default: none)")
	flags.StringVar(&f.regression, "max-regression", "10%", "with --baseline: fail if the typical latency of first requests or replays is higher by more than this")
	flags.DurationVar(&o.Time, "time", 2*time.Minute, "with --target: time for the whole benchmark")
	flags.StringSliceVar(&o.Only, "only", nil, "with --target: run only these of the stages latency, statements, storm, rate (default: all; with --baseline the first two)")
	flags.Float64Var(&o.Rate, "rate", 0, "with --target: requests per second while latency is measured (default: less than half of what the service can do, at most 200)")
	flags.DurationVar(&o.P99, "p99", 0, "with --target: find the highest rate whose p99 is within this (default: about ten times the median)")
	f.addOwnHostsFlag(cmd)
	flags.Float64Var(&f.rate, "max-rate", remoteRate, "maximum requests per second to a target on another host")
	flags.Int64Var(&f.total, "max-total", remoteTotal, "maximum requests to a target on another host")
}

// checkBenchMode refuses flags that would have no effect.
func checkBenchMode(cmd *cobra.Command) error {
	given := cmd.Flags().Changed
	refused, why := serviceOnly, "needs --target"
	if given("target") {
		refused, why = bundledOnly, "applies to the bundled strategies, and not to --target; remove it"
	}
	if i := slices.IndexFunc(refused, given); i >= 0 {
		return fmt.Errorf("--%s: %s", refused[i], why)
	}
	if given("max-regression") && !given("baseline") {
		return errors.New("--max-regression: needs --baseline")
	}
	return nil
}

// serviceOptions reads the target files, and checks the flags.
func (f *benchFlags) serviceOptions(cmd *cobra.Command) (o claim.ServiceOptions, err error) {
	s := &f.service
	o = s.options
	o.Dir, o.Seed, o.Rounds, o.Duplicates = f.out, f.options.Seed, 20, 4
	o.Tool, o.Environment, o.Limits = harness.Version(), harness.Environment, loadgen.Limits{Rate: s.rate, Total: s.total}
	if cmd.Flags().Changed("runs") {
		o.Rounds = f.options.Runs
	}
	switch given := f.filter.Duplicates; {
	case len(given) > 1:
		return o, errors.New("--duplicates: give one number with --target")
	case len(given) == 1:
		o.Duplicates = given[0]
	}
	if s.rate < 0 || s.total < 0 {
		return o, errors.New("--max-rate, --max-total: neither can be negative")
	}
	share, err := parseShare("max-regression", s.regression, 10)
	if err != nil {
		return o, err
	} else if share == nil || *share == 0 {
		return o, errors.New("--max-regression: no measurement can exclude every change; give a share above 0, such as 10%")
	}
	o.MaxRegression = *share
	for _, flag := range []struct{ name, file string }{{"target", s.file}, {"baseline", s.baseline}} {
		if !cmd.Flags().Changed(flag.name) {
			continue
		}
		if flag.file == "" {
			return o, fmt.Errorf("--%s: it is empty; name a target file", flag.name)
		}
		one := targetFlags{file: flag.file, owned: s.owned}
		if err := one.load(); err != nil {
			return o, err
		}
		o.Targets = append(o.Targets, one.target)
	}
	return o, o.Validate()
}

// benchService measures one or two target files.
func (f *benchFlags) benchService(cmd *cobra.Command) error {
	ctx := cmd.Context()
	o, err := f.serviceOptions(cmd)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	protectRows(f.out, o.Targets...)
	result, err := f.measureService(ctx, o)
	if result.Service != nil && err == nil {
		err = f.report(cmd.OutOrStdout(), result)
	} else if result.Service != nil {
		err = errors.Join(err, bench.Save(f.out, result))
	}
	if err != nil {
		return stoppedOr(ctx, unreachable(err))
	}
	code := result.Service.Exit()
	switch {
	case result.Interrupted && code != verdict.ExitViolated:
		return exitWith(verdict.ExitInconclusive, errors.New("interrupted: the results so far are saved, and marked as interrupted"))
	case code == verdict.ExitHeld:
		return nil
	case f.quiet:
		return exitWith(code, fmt.Errorf("%s; see %s", serviceExits[code], f.out))
	}
	return exitWith(code, errShown)
}

var serviceExits = map[int]string{
	verdict.ExitViolated: "a key was executed twice", verdict.ExitGate: "slower than the baseline", verdict.ExitInconclusive: "a check could not decide",
}

func (f *benchFlags) measureService(ctx context.Context, o claim.ServiceOptions) (result bench.Result, err error) {
	if slices.ContainsFunc(o.Targets, func(t target.Target) bool { return !t.Running() }) {
		if o.Postgres, err = testbed.OpenPostgres(ctx, testbed.PostgresOptions{DSN: f.options.DSN, BinDir: f.options.BinDir, Tell: warn}); err != nil {
			return result, err
		}
	}
	show := newProgress(f.quiet)
	defer show.Done()
	o.Progress = func(stage string) { show.Phase(stage, 0) }
	result, err = claim.RunService(ctx, o)
	return result, errors.Join(err, o.Postgres.Close())
}
