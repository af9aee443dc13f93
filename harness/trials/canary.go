package trials

import (
	"context"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Canary is a broken server that a suite tests first, to show that violations are found. The zero value means that the suite has none.
type Canary struct {
	Off    bool    // turned off by the user
	Result *Result // nil if it was not tested
}

// RunCanary tests the canary.
func (r *Runner) RunCanary(ctx context.Context, trial Trial) (Canary, error) {
	done, err := r.run(ctx, trial)
	if err != nil {
		return Canary{}, fmt.Errorf("canary: %w", err)
	}
	return Canary{Result: &done}, nil
}

// Facts tell in the report what the canary has shown.
func (c Canary) Facts() []verdict.Fact {
	switch {
	case c.Off:
		return []verdict.Fact{{Name: "canary", Value: "turned off, so this run does not show that Idemstorm finds bugs"}}
	case c.Result == nil:
		return nil
	}
	value := fmt.Sprintf("found the known bug of %s (%s)", c.Result.Variant, strings.Join(c.Result.Violated, ", "))
	if !c.Result.Right {
		value = "did not find the known bug of " + c.Result.Variant
	}
	return []verdict.Fact{{Name: "canary", Value: value}}
}

// DoubtNotes say why the verdicts of the suite cannot be trusted if the canary was not detected.
func (c Canary) DoubtNotes() []string {
	if c.Result == nil || c.Result.Right {
		return nil
	}
	return []string{fmt.Sprintf("Idemstorm did not find the known bug of %s (%s), so passed checks of this suite prove nothing", c.Result.Variant, c.Result.Invariant)}
}
