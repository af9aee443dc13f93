package invariant

import (
	"fmt"
	"sort"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// stretch is how many attempts without an error show that the errors have ended. Attempts are counted, not milliseconds: a pause in the traffic is no recovery.
const stretch = 20

// isServerError says whether an attempt counts as an error of the server: no answer, or a 5xx. A client that hung up as planned is no error.
func isServerError(a *history.Attempt) bool {
	if a.Outcome == history.Returned {
		return a.Status >= 500
	}
	return a.Cause != history.CauseGaveUp && a.Cause != history.CauseInterrupted
}

// errorsBack finds how long after a heal the last error came; 0 if none did. marks are the attempts that the fault concerns, in the order of their ends. Only
// those that ended in (healed, until] count: then something else strikes, or the run ends. why says why it is not known.
func errorsBack(marks []mark, healed, until int64) (took time.Duration, why string) {
	after := func(at int64) int { return sort.Search(len(marks), func(i int) bool { return marks[i].done > at }) }
	marks = marks[after(healed):max(after(healed), after(until))]
	if len(marks) < stretch {
		return 0, fmt.Sprintf("only %d attempts ended between the heal and the next strike or the end", len(marks))
	}
	last := len(marks) - 1
	for last >= 0 && !marks[last].bad {
		last--
	}
	switch {
	case last < 0:
		return 0, ""
	case len(marks)-1-last < stretch:
		return 0, "not before the next strike or the end"
	}
	return time.Duration(marks[last].done - healed), ""
}

func ones(is bool) int {
	if is {
		return 1
	}
	return 0
}
