package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

const shopFile = "start: {command: [./shop]}\nrequest: {path: /orders}\nevidence: {executions: SELECT key FROM orders}\n"

func TestTheQuickSuiteGivesAServiceTheGeneralScenarios(t *testing.T) {
	for file, want := range map[string][]string{
		shopFile:                       {"mismatch", "race", "storm", "outage"},
		string(orderserver.TargetFile): {"body-mismatch", "duplicate-key-race", "retry-storm", "store-outage"},
	} {
		described, err := target.Embedded("service", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		suite, err := SuiteFor("quick", described)
		var names []string
		for _, s := range suite {
			names = append(names, s.Name)
		}
		if err != nil || !slices.Equal(names, want) {
			t.Errorf("%v, want %v; %v", names, want, err)
		}
	}
}

func TestAGateFollowsItsEndpointToAServiceWithOne(t *testing.T) {
	shop, err := target.Parse("shop.yaml", []byte(shopFile))
	if err != nil {
		t.Fatal(err)
	}
	s, err := Find("duplicate-key-race")
	if err != nil {
		t.Fatal(err)
	}
	s.Gates = []invariant.Gate{{Group: "order done", Quantile: 0.95, Limit: time.Second}}
	if group := s.For(shop).Gates[0].Group; group != "target done" || s.CheckTarget(shop) != nil {
		t.Errorf("%q; %v", group, s.CheckTarget(shop))
	}
	s.Gates[0].Group = "ordr done"
	if err := s.CheckTarget(shop); err == nil || !strings.Contains(err.Error(), "gates[0].group") {
		t.Errorf("a misspelt endpoint: %v", err)
	}
}
