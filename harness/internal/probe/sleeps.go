package probe

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// confirmingAtRealSpeed runs a scenario again that has failed with shortened sleeps. It then needs a testbed of its own,
// on which it measures the real pace.
func (t *Test) confirmingAtRealSpeed(scenario Run) Run {
	return func(ctx context.Context, turn Turn) (Outcome, error) {
		sleeps := turn.Known.Waits.Sleeps
		out, err := scenario(ctx, turn)
		out.Name = turn.StageName
		if len(sleeps) == 0 || !out.IsOfLoad() || out.Exit(t.Target.Accept) != verdict.ExitViolated {
			return out, err
		}
		if err := errors.Join(ctx.Err(), os.RemoveAll(turn.Dir), os.MkdirAll(turn.Dir, 0o755)); err != nil {
			return Outcome{}, err
		}
		turn.MayShare = false
		turn.Known.Waits.Sleeps = nil
		turn.Known.Assumed = slices.DeleteFunc(slices.Clone(turn.Known.Assumed), func(line string) bool { return line == sleeps.Assumption() })
		out, err = scenario(ctx, turn)
		out.Name = turn.StageName
		if out.Exit(t.Target.Accept) != verdict.ExitViolated {
			out.Ask(verdict.Question{Kind: verdict.Unconfirmed, Text: sleeps.Unconfirmed("it")})
		}
		return out, err
	}
}
