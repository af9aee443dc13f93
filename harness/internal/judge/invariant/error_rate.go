package invariant

import (
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
)

// stretch is how many attempts in a row show an error rate. Attempts are counted, not milliseconds: a pause in the traffic is no recovery.
const stretch = 20

// isServerError says whether an attempt counts as an error of the server: no answer, or a 5xx. A client that hung up as planned is no error.
func isServerError(a *history.Attempt) bool {
	if a.Outcome == history.Returned {
		return a.Status >= 500
	}
	return a.Cause != history.CauseGaveUp && a.Cause != history.CauseInterrupted
}

// errorLevel is the share of errors among the attempts that ended before a moment; 0 if there are none. marks are in the order of their ends.
func errorLevel(marks []mark, before int64) float64 {
	var all, failed float64
	for i := range marks {
		if marks[i].done >= before {
			break
		}
		all++
		if marks[i].bad {
			failed++
		}
	}
	return failed / max(all, 1)
}

// errorsBack finds how long after a heal the error rate was back at level: until the last error before the first stretch of attempts that has no more
// errors than level allows; 0 if the very first stretch is such a one. marks are the attempts that the fault concerns, in the order of their ends. Only
// those that ended in (healed, until] count: then something else strikes, or the run ends. why says why it is not known.
func errorsBack(marks []mark, healed, until int64, level float64) (took time.Duration, why string) {
	after := func(at int64) int { return sort.Search(len(marks), func(i int) bool { return marks[i].done > at }) }
	marks = marks[after(healed):max(after(healed), after(until))]
	allowed := int(math.Ceil(level * stretch))
	if len(marks) < stretch {
		return 0, fmt.Sprintf("only %d attempts ended between the heal and the next strike or the end", len(marks))
	}
	failed := 0
	for i := range marks {
		failed += ones(marks[i].bad)
		first := i - stretch + 1
		if first > 0 {
			failed -= ones(marks[first-1].bad)
		}
		switch {
		case first < 0 || failed > allowed:
		case first == 0:
			return 0, ""
		default:
			return time.Duration(marks[first-1].done - healed), ""
		}
	}
	return 0, "not before the next strike or the end"
}

func ones(is bool) int {
	if is {
		return 1
	}
	return 0
}
