package combined

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// searchedRoutes is a short test of two routes, of which one has a schedule for each violation.
func searchedRoutes(at string, violated ...result.Violation) Result {
	r := Result{Depth: Short}
	for _, name := range []string{"POST /a", "POST /a #2"} {
		orders := &schedule.Result{Complete: true, Schedules: 9}
		for _, v := range violated {
			if name == at {
				orders.Outcomes = schedule.CountOutcome(orders.Outcomes, schedule.Outcome{Violated: []result.Violation{v}}, 1)
				orders.Violating++
			}
		}
		r.Routes = append(r.Routes, Route{Name: name, Title: name})
		r.Stages = append(r.Stages, Stage{Name: "explore", Route: name, Orders: orders})
	}
	return r
}

func harmsIn(entries []result.Accepted) (harms []string) {
	for _, a := range entries {
		harms = append(harms, a.Harms...)
	}
	return harms
}

func TestAnAcceptedHarmHidesNoOther(t *testing.T) {
	doing := func(harms, pair string) result.Violation {
		return result.Violation{Invariant: "acked-durable", Harms: harms, Pair: pair}
	}
	known, ofPair := doing("doubled orders", ""), doing("wrong stock", "POST /a; POST /a #2")
	accepted := searchedRoutes("POST /a", known, ofPair).Judge().New
	for i := range accepted {
		accepted[i].Reason = "later"
	}
	reworded := known
	reworded.Sentence, reworded.Harm = "Other words.", "Other words"
	for name, c := range map[string]struct {
		Result
		want []string
	}{
		"the same in other words": {searchedRoutes("POST /a", reworded, ofPair), nil},
		"the pair's other route":  {searchedRoutes("POST /a #2", ofPair), nil},
		"in the same schedule":    {searchedRoutes("POST /a", doing("doubled mails; doubled orders", "")), []string{"doubled mails"}},
		"in a later schedule":     {searchedRoutes("POST /a", known, doing("lost orders", "")), []string{"lost orders"}},
		"at a further request":    {searchedRoutes("POST /a #2", known), []string{"doubled orders"}},
		"with another rival":      {searchedRoutes("POST /a", ofPair, doing("wrong stock", "POST /a; POST /b")), []string{"wrong stock"}},
		"without a name":          {searchedRoutes("POST /a", known, doing("", "")), []string{"acked-durable"}},
	} {
		c.Accept = accepted
		if v := c.Judge(); !slices.Equal(harmsIn(v.New), c.want) || v.Exit != len(c.want) {
			t.Errorf("%s: exit %d, new: %v", name, v.Exit, v.New)
		}
	}
}

func TestAHarmIsGoneOnlyWhereItsStageHasRun(t *testing.T) {
	for name, change := range map[string]func(*Result){
		"gone":          func(*Result) {},
		"another shard": func(r *Result) { r.Routes, r.Stages = r.Routes[1:], r.Stages[1:] },
		"not tested":    func(r *Result) { r.Routes[0].NotTested, r.Stages = "never called", r.Stages[1:] },
		"left out": func(r *Result) {
			r.Stages[0] = Stage{Name: "explore", Route: "POST /a", NotRun: "no steps", LeftOut: true}
		},
		"cut short":     func(r *Result) { r.Stages[0].OutOfTime = true },
		"another stage": func(r *Result) { r.Accept[0].FoundBy = "storm" },
		"thorough":      func(r *Result) { r.Accept[0].Thorough = true },
		"half a pair":   func(r *Result) { r.Accept[0].Routes, r.Accept[0].Pair = nil, []string{"POST /a", "POST /b"} },
	} {
		r := searchedRoutes("POST /a", result.Violation{Invariant: "recovers"})
		r.Accept = []result.Accepted{{Routes: []string{"POST /a"}, Harms: []string{"recovers", "lost mails"}, FoundBy: "explore", Reason: "later"}}
		change(&r)
		if got := harmsIn(r.Judge().Gone); !slices.Equal(got, map[string][]string{"gone": {"lost mails"}}[name]) {
			t.Errorf("%s: %q", name, got)
		}
	}
}
