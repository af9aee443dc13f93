package interrupt

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
)

// This file keeps the result of a test that a signal has stopped.

// UnlessStopped drops an error that has followed a signal, if the test has a result to show. It warns of one that says more.
func UnlessStopped(ctx context.Context, result reports.Combined, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	worked := slices.ContainsFunc(result.Stages, func(s combined.Stage) bool { return s.Fits })
	if code := result.Exit(); code == verdict.ExitHeld || code != verdict.ExitViolated && !worked {
		return err
	}
	if !isOnlyStop(ctx, err) {
		console.Warn(console.OneLine(err))
	}
	return nil
}

// isOnlyStop reports whether each of some joined errors is that of the signal.
func isOnlyStop(ctx context.Context, err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(part error) bool { return !isOnlyStop(ctx, part) })
	}
	return errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx))
}

// interimExit is the exit code of a command that cannot end in time: 1 if a test has saved a finding in dir, and else 5.
func interimExit(dir *string) int {
	if dir == nil {
		return verdict.ExitInconclusive
	}
	if saved, err := combined.Load(*dir); err == nil && saved.Verdict.Exit == verdict.ExitViolated {
		return verdict.ExitViolated
	}
	return verdict.ExitInconclusive
}
