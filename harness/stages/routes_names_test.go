package stages

import (
	"slices"
	"testing"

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
				exits = append(exits, reports.NewCombined(result).Exit())
			}
		}
		if !slices.Equal(exits, []int{want}) {
			t.Errorf("%q: the empty shards exit with %v", notTested, exits)
		}
	}
}

func TestANumberedNameStillMeansItsOperation(t *testing.T) {
	paid := &route{Route: combined.Route{Name: "POST /a paid", Former: "POST /a"}}
	sent := &route{Route: combined.Route{Name: "POST /a sent", Former: "POST /a #2"}}
	all, second := []*route{paid, sent}, []string{"POST /a #2"}
	for name, want := range map[string][]*route{"POST /a": all, "POST /a #2": {sent}, "POST /a paid": {paid}} {
		chosen, _, err := choose(Options{Routes: []string{name}}, all)
		if err != nil || !slices.Equal(chosen, want) {
			t.Errorf("--route %s: %v, %v", name, chosen, err)
		}
	}
	if got := sent.settingsName(target.Target{Routes: map[string]target.RouteSettings{second[0]: {}}}); got != second[0] {
		t.Errorf("the settings are those of %s", got)
	}
	harms := []string{"doubled orders"}
	whole := combined.Result{Renamed: renamed(all), Accept: []target.Accepted{
		{Routes: second, Harms: harms}, {Pair: []string{"POST /a", "POST /a #2"}, Harms: harms},
	}}
	atPaid, atSent := whole.Of(paid.Route).Accept, whole.Of(sent.Route).Accept
	if len(atPaid) != 1 || len(atSent) != 2 || !slices.Equal(atPaid[0].Pair, []string{paid.Name, sent.Name}) {
		t.Errorf("%+v, %+v", atPaid, atSent)
	}
}
