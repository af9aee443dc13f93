package scenarios

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

const shopFile = "start: {command: [./shop]}\nrequest: {path: /orders}\nevidence: {executions: SELECT key FROM orders}\n"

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
