package search

import (
	"fmt"
	"slices"
	"strings"
)

// racingTriggers names the deferred triggers that may hide a race inside a COMMIT.
func (x *Searcher) racingTriggers() []string {
	safe := x.Bed.Target.SafeTriggers
	names := slices.DeleteFunc(x.Stage.RacingTriggers(), func(name string) bool { return slices.Contains(safe, name) })
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("a trigger that runs at COMMIT writes, or may have refused a commit. The explorer cannot run it "+
		"in two transactions at once.\nIf it locks what it reads, or reads only rows of its own request, write safe_triggers: [%s]",
		strings.Join(slices.Concat(safe, slices.Compact(names)), ", "))}
}
