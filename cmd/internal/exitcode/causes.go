package exitcode

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// ByCause adds the exit code to errors about the target or its database.
func ByCause(err error) error {
	switch {
	case errors.Is(err, testbed.ErrUnreachable):
		return With(verdict.ExitUnreachable, err)
	case errors.Is(err, run.ErrOtherPlan), errors.Is(err, service.ErrTargetFile):
		return With(verdict.ExitUsage, err)
	}
	return err
}

// StoppedOr replaces the exit code of an error that followed a signal: the run was interrupted, and the database may well be reachable.
func StoppedOr(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return err
	}
	if errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)) { // it says nothing more
		return &exitError{verdict.ExitInconclusive, errors.New("interrupted before there was a verdict")}
	}
	return &exitError{verdict.ExitInconclusive, fmt.Errorf("interrupted before there was a verdict: %w", err)}
}

// OfRuns returns nil if all invariants held. Otherwise the error only sets the exit code, since the verdict has been printed.
func OfRuns(runs []verdict.Run) error {
	var verdicts []verdict.Verdict
	for _, r := range runs {
		verdicts = append(verdicts, r.Verdict)
	}
	if code := verdict.Exit(verdicts); code != verdict.ExitHeld {
		return With(code, ErrShown)
	}
	return nil
}

// AfterFinding is an error of Idemstorm itself, such as a full disk, once a service has failed. That verdict stands.
func AfterFinding(err error) error {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return With(verdict.ExitViolated, fmt.Errorf("the service has failed, and the reports may be incomplete: %s", first))
}
