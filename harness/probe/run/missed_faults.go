package run

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// faultsWithoutEffect lists the faults that leave a run open because they struck nothing. A service may pause after a
// fault, and so miss the next one at the same place. No user can change that, so such a fault is only not checked.
func faultsWithoutEffect(run *verdict.Run) []string {
	rest := *run
	rest.Windows = slices.DeleteFunc(slices.Clone(run.Windows), func(w verdict.Window) bool {
		struckBefore := func(o verdict.Window) bool {
			return o.On == w.On && o.Hits > 0 && o.UntilNS != 0 && o.UntilNS <= w.FromNS
		}
		missed := w.Hits == 0 && w.UntilNS != 0 && strings.HasPrefix(w.Kind, "path-") && !strings.HasSuffix(w.Kind, "-after-effects") &&
			slices.ContainsFunc(run.Windows, struckBefore)
		if missed {
			gap := fmt.Sprintf("the fault %s on %s, because the service still paused after an earlier fault", w.Kind, w.On)
			run.Verdict.NotChecked = append(slices.Clip(run.Verdict.NotChecked), gap)
		}
		return missed
	})
	return invariant.FaultsWithoutEffect(rest)
}
