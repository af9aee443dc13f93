package scenarios

import (
	"errors"
	"maps"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// A service that keeps everything in Redis is not judged by what happens to a SQL database, and its requests are slowed down on their way to Redis.
func TestAServiceWithoutASQLDatabaseGetsNoFaultsOfOne(t *testing.T) {
	const file = "name: payouts\nstart: {command: [./payouts]}\nredis: {env: REDIS_URL}\nrequest: {path: /payouts}\nevidence: {http: {path: /payouts, key: key}}\n"
	for text, usesSQL := range map[string]bool{file: false, file + "schema: {sql: CREATE TABLE payouts (id int)}\n": true} {
		described, err := target.Parse("payouts.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		all, err := General(described)
		if err != nil {
			t.Fatal(err)
		}
		suits := map[string]bool{}
		for _, s := range all {
			suits[s.Name] = s.CheckTarget(described) == nil
			for _, f := range s.For(described).Faults {
				if suits[s.Name] && !usesSQL && f.Target() == fault.Database {
					t.Errorf("%s strikes with %s", s.Name, f.Kind)
				}
			}
		}
		if !suits["crash"] || !suits["race"] || !suits["redis-outage"] || suits["outage"] != usesSQL || !suits["in-flight"] {
			t.Errorf("SQL %t: %v", usesSQL, suits)
		}
	}
}

func TestTheNamesOfAUserNeverMeetThoseOfTheBundledServer(t *testing.T) {
	const file = "start: {command: [./shop]}\nmain: pay\nendpoints: {pay: {path: /pay}, order: {path: /orders}, checkout: {path: /checkout}}\n"
	shop, err := target.Parse("shop.yaml", []byte(file))
	all, unread := All()
	if err = errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		for _, ph := range s.For(shop).Workload.Phases {
			if len(ph.Mix) > 0 && !maps.Equal(ph.Mix, map[string]int{"target": 1}) {
				t.Errorf("%s sends %v", s.Name, ph.Mix)
			}
		}
	}
	for mix, want := range map[string]string{"order": "order", "roll": "target", "ordr": "ordr"} {
		own := Scenario{Workload: workload.Spec{Phases: []workload.Phase{{Mix: map[string]int{mix: 1}}}}}
		if got := own.For(shop).Workload.Phases[0].Mix; got[want] != 1 || (own.CheckTarget(shop) != nil) != (mix == "ordr") {
			t.Errorf("a file with the mix %s sends %v: %v", mix, got, own.CheckTarget(shop))
		}
	}
}
