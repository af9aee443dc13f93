package reports

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func TestASummarySpeaksOfTimeOnlyWhereThatHelps(t *testing.T) {
	search := func(next time.Duration) Stage {
		r := schedule.Result{Complete: true, Schedules: 9}
		if next > 0 {
			r.Next = &schedule.Bound{Preemptions: 3, Schedules: 500, Took: next}
		}
		return Stage{Name: "explore", Orders: &r}
	}
	ended := func(kind result.QuestionKind, text string) Stage {
		s := combined.Stage{Name: "race", OutOfTime: kind == result.TimeOver}
		s.Ask(result.Question{Kind: kind, Text: text})
		return Stage(s)
	}
	question, late := asking("race", "It grows.", "visits.n"), ended(result.TimeOver, "the time was over")
	failed := Stage{Name: "pair", Orders: &schedule.Result{Schedules: 1, Afterwards: []schedule.Violation{{Invariant: "at-most-once"}}}}
	for name, c := range map[string]struct {
		stages       []Stage
		says, silent string
	}{
		"a whole pass":            {[]Stage{search(0)}, "More time would add nothing.", "--time"},
		"a pass with more orders": {[]Stage{search(10 * time.Minute)}, "Try --time 31m.", "nothing"},
		"orders for days":         {[]Stage{search(100 * time.Hour)}, "No violation found", "More time"},
		"a question":              {[]Stage{search(0), question}, "It grows.", "More time"},
		"a question, more orders": {[]Stage{search(time.Minute), question}, "It grows.", "More time"},
		"a failure":               {[]Stage{failed, late}, "Failed", "More time"},
		"the time was over":       {[]Stage{late}, "More time would add: the rest of race. Try --time", "? race"},
		"a signal is no question": {[]Stage{ended(result.Interrupted, "interrupted")}, "Not run: the rest of race", "? race"},
		"a busy machine":          {[]Stage{ended(result.Disturbed, "too busy")}, "Idemstorm could not finish a check", "question"},
	} {
		if got := summaryOf(t, c.stages...); !strings.Contains(got, c.says) || strings.Contains(got, c.silent) {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
