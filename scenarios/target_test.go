package scenarios

import (
	"testing"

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
