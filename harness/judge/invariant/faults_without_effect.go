package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// FaultsWithoutEffect lists the faults of a run that the history does not prove to have struck anything, each in a sentence: what held in such a fault was
// not put to the test. It reads the fault table, so it comes after Summarize. Of a run that was stopped nothing is expected.
func FaultsWithoutEffect(run verdict.Run) (list []string) {
	if run.Verdict.Interrupted {
		return nil
	}
	for _, w := range run.Windows {
		affects := func(part history.Part) bool {
			return slices.ContainsFunc(run.Faults, func(f history.Fault) bool { return f.ID == w.Fault && slices.Contains(f.Affects, part) })
		}
		// Changed records are found by later requests: none needs to be under way.
		lasting := affects(history.PartRecords)
		// A delay beside another fault only makes more requests meet it. The service may send no statement then.
		onDatabase := affects(history.PartDatabase) && !lasting // Redis affects both
		delay := w.Kind == "statement-delay" || w.Kind == "path-slow" && !onDatabase
		beside := delay && slices.ContainsFunc(run.Windows, func(o verdict.Window) bool {
			return o.Fault != w.Fault && o.Hits > 0 && o.FromNS < w.UntilNS && w.FromNS < o.UntilNS
		})
		// A service may refuse all requests at once while its database is out, so that none is in progress when a process is killed.
		besideOutage := w.Kind == "replica-kill" && slices.ContainsFunc(run.Windows, func(o verdict.Window) bool {
			return o.Fault != w.Fault && strings.HasPrefix(o.Kind, "path-") && o.Attempts > 0 && o.FromNS <= w.FromNS && w.FromNS < o.UntilNS
		})
		// The hits of these faults are calls, which a job may make after the last request.
		called := strings.HasPrefix(w.Kind, "provider-") && w.Kind != "provider-down"
		why := ""
		switch {
		case beside && w.Hits == 0, besideOutage && w.Attempts == 0:
			continue
		case strings.HasSuffix(w.Kind, "-after-effects") && w.Hits == 0 && w.UntilNS != 0:
			continue // the run has recorded why: as a doubt, or as not checked if a whole request wrote nothing
		case w.UntilNS == 0:
			why = "no healing was recorded"
		case w.Hits == 0 && w.Kind == "records-expire":
			why = "it found no such record, or their requests ended before its command did"
		case w.Hits == 0:
			why = "it affected no connection, statement, process or row"
		case w.Attempts == 0 && !lasting && !called:
			why = "no " + contract.WordsOf(run.Consumer).Attempt + " was in progress at that time"
		default:
			continue
		}
		list = append(list, fmt.Sprintf("fault %d, %s on %s, proves nothing: %s", w.Fault, w.Kind, w.On, why))
	}
	return list
}
