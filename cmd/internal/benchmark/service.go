package benchmark

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/cmd/internal/compare"
	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/claim"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// ServiceOptions are the flags of `bench claim` for a target file.
type ServiceOptions struct {
	targetfile.Selection
	Baseline, Regression string
	Routes               []string
	Stages               claim.ServiceOptions
}

// serviceOptions reads the target files, and checks the flags.
func (f *ClaimOptions) serviceOptions() (o claim.ServiceOptions, err error) {
	s := &f.Service
	o = s.Stages
	o.Dir, o.Seed, o.Rounds, o.Duplicates = f.Out, f.Bundled.Seed, 20, 4
	o.Tool, o.Environment, o.Limits = run.Version(), run.Environment, loadgen.Limits{Rate: s.Rate, Total: s.Total}
	if f.Given("runs") {
		o.Rounds = f.Bundled.Runs
	}
	switch given := f.Filter.Duplicates; {
	case len(given) > 1:
		return o, errors.New("--duplicates: give one number with --target")
	case len(given) == 1:
		o.Duplicates = given[0]
	}
	if s.Rate < 0 || s.Total < 0 {
		return o, errors.New("--max-rate, --max-total: neither can be negative")
	}
	share, err := compare.ParseShare("max-regression", s.Regression, 10)
	if err != nil {
		return o, err
	} else if share == nil || *share == 0 {
		return o, errors.New("--max-regression: no measurement can exclude every change; give a share above 0, such as 10%")
	}
	o.MaxRegression = *share
	for _, flag := range []struct{ name, file string }{{"target", s.File}, {"baseline", s.Baseline}} {
		if !f.Given(flag.name) {
			continue
		}
		if flag.file == "" {
			return o, fmt.Errorf("--%s: it is empty; name a target file", flag.name)
		}
		one := targetfile.Selection{File: flag.file, Owned: s.Owned, MayRecord: true}
		if err := one.Load(); err != nil {
			return o, err
		}
		o.Targets = append(o.Targets, one.Target)
	}
	return o, o.Validate()
}

// benchService measures one or two target files.
func (f *ClaimOptions) benchService(ctx context.Context, stdout io.Writer) error {
	o, err := f.serviceOptions()
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	resultdir.ProtectRows(f.Out, o.Targets...)
	origin := target.OriginOf(ctx, o.Targets[0])
	result, err := f.measureService(ctx, o)
	if s := result.Service; s != nil {
		s.Origin = origin
		for i := range s.Targets {
			s.Targets[i].File = origin.Relative(s.Targets[i].File)
		}
	}
	if result.Service != nil && err == nil {
		err = f.report(stdout, result)
	} else if result.Service != nil {
		err = errors.Join(err, bench.Save(f.Out, result))
	}
	if err != nil {
		return exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	}
	code := result.ServiceExit()
	switch {
	case result.Interrupted && code != verdict.ExitViolated:
		return exitcode.With(verdict.ExitInconclusive, errors.New("interrupted: the results so far are saved, and marked as interrupted"))
	case code == verdict.ExitHeld:
		return nil
	case f.Quiet:
		return exitcode.With(code, fmt.Errorf("%s; see %s", serviceExits[code], f.Out))
	}
	return exitcode.With(code, exitcode.ErrShown)
}

var serviceExits = map[int]string{
	verdict.ExitViolated: "a key was executed twice", verdict.ExitGate: "slower than the baseline", verdict.ExitInconclusive: "a check could not decide",
}

func (f *ClaimOptions) measureService(ctx context.Context, o claim.ServiceOptions) (result bench.Result, err error) {
	if slices.ContainsFunc(o.Targets, func(t target.Target) bool { return !t.Running() }) {
		if o.Postgres, err = testbed.OpenPostgres(ctx, testbed.PostgresOptions{DSN: f.Bundled.DSN, BinDir: f.Bundled.BinDir, Tell: console.Warn}); err != nil {
			return result, err
		}
	}
	result, err = f.measureRoutes(ctx, o)
	return result, errors.Join(err, o.Postgres.Close())
}
