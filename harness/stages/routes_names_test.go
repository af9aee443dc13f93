package stages

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
)

func TestAnEmptyShardPassesOnlyIfAnotherOneTestsARoute(t *testing.T) {
	for notTested, want := range map[string]int{"": 0, "it was never called": 5} {
		var exits []int
		for shard := range 2 {
			only := &route{Route: combined.Route{Name: "POST /orders", NotTested: notTested}}
			chosen, inOtherShards, err := choose(Options{Shard: shard + 1, Shards: 2}, []*route{only})
			if err != nil {
				t.Fatal(err)
			}
			if chosen[0] != only {
				result := combined.Result{Routes: []combined.Route{chosen[0].Route}, InOtherShards: inOtherShards}
				exits = append(exits, reports.Combined(result).Exit())
			}
		}
		if !slices.Equal(exits, []int{want}) {
			t.Errorf("%q: the empty shards exit with %v", notTested, exits)
		}
	}
}

func TestEachEntryThatMatchesNoRouteIsNamed(t *testing.T) {
	all := []*route{{Route: combined.Route{Name: "POST /a paid"}}, {Route: combined.Route{Name: "POST /a sent"}}}
	var told []string
	o := Options{File: "shop.yaml", Tell: func(line string) { told = append(told, line) }, Target: target.Target{
		Routes:    map[string]target.RouteSettings{"POST /a #2": {}, "POST /a paid": {}},
		MayRepeat: []string{"POST /a"}, Untested: []string{"pair", "PUT /b"},
		Accept: []result.Accepted{{Pair: []string{"POST /a paid", "another POST /a paid"}}, {Routes: []string{"POST /a #3"}}},
	}}
	tellUnmatched(o, all)
	want := []string{`shop.yaml: accept: "POST /a #3"`, `shop.yaml: routes: "POST /a #2"`, `shop.yaml: untested: "PUT /b"`}
	if !slices.EqualFunc(told, want, strings.HasPrefix) {
		t.Errorf("%q", told)
	}
}
