//go:build live

package live

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// anomaly is a pair of transactions of the Hermitage tests (github.com/ept/hermitage), which begin with the rows (1, 10) and (2, 20).
type anomaly struct {
	name        string
	first       []string
	second      []string // nil: as first
	rollback    bool     // of the first
	preventedBy string   // the weakest isolation level of MariaDB at which they end like a serial order
}

const (
	readAll = "SELECT concat(id, ':', value) FROM test ORDER BY id"
	third   = "SELECT concat(id, ':', value) FROM test WHERE value % 3 = 0 ORDER BY id"
)

var levels = []string{"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

var anomalies = []anomaly{
	{"G0", []string{"UPDATE test SET value = 11 WHERE id = 1", "UPDATE test SET value = 21 WHERE id = 2"}, []string{"UPDATE test SET value = 12 WHERE id = 1", "UPDATE test SET value = 22 WHERE id = 2"}, false, "READ UNCOMMITTED"},
	{"G1a", []string{"UPDATE test SET value = 101 WHERE id = 1"}, []string{readAll}, true, "READ COMMITTED"},
	{"G1b", []string{"UPDATE test SET value = 101 WHERE id = 1", "UPDATE test SET value = 11 WHERE id = 1"}, []string{readAll}, false, "READ COMMITTED"},
	{"G1c", []string{"UPDATE test SET value = 11 WHERE id = 1", "SELECT value FROM test WHERE id = 2"}, []string{"UPDATE test SET value = 22 WHERE id = 2", "SELECT value FROM test WHERE id = 1"}, false, "SERIALIZABLE"},
	{"PMP", []string{"SELECT id FROM test WHERE value = 30", third}, []string{"INSERT INTO test VALUES (3, 30)"}, false, "REPEATABLE READ"},
	{"PMP with a write predicate", []string{"SELECT id FROM test WHERE value = 20", "DELETE FROM test WHERE value = 20"}, []string{"UPDATE test SET value = value + 10"}, false, "SERIALIZABLE"},
	{"P4", []string{"SELECT value FROM test WHERE id = 1 INTO @v", "UPDATE test SET value = @v + 1 WHERE id = 1"}, nil, false, "SERIALIZABLE"},
	{"G-single", []string{"SELECT value FROM test WHERE id = 1", "SELECT value FROM test WHERE id = 2"}, []string{"UPDATE test SET value = 12 WHERE id = 1", "UPDATE test SET value = 18 WHERE id = 2"}, false, "REPEATABLE READ"},
	{"G-single with a write predicate", []string{"SELECT value FROM test WHERE id = 1", "DELETE FROM test WHERE value = 20"}, []string{"UPDATE test SET value = 12 WHERE id = 1", "UPDATE test SET value = 18 WHERE id = 2"}, false, "SERIALIZABLE"},
	{"G2-item", []string{readAll, "UPDATE test SET value = 11 WHERE id = 1"}, []string{readAll, "UPDATE test SET value = 21 WHERE id = 2"}, false, "SERIALIZABLE"},
	{"G2", []string{third, "INSERT INTO test VALUES (3, 30)"}, []string{third, "INSERT INTO test VALUES (4, 42)"}, false, "SERIALIZABLE"},
	{"gap lock", []string{"SELECT id FROM test WHERE id > 2 FOR UPDATE", "INSERT INTO test VALUES (3, 30)"}, []string{"SELECT id FROM test WHERE id > 2 FOR UPDATE", "INSERT INTO test VALUES (4, 42)"}, false, "REPEATABLE READ"},
}

// transactions describes a service on MariaDB with an endpoint for each transaction at each level. Its name ends in the number of the level.
func transactions(t *testing.T) target.Target {
	t.Helper()
	text := fmt.Sprintf(`name: transactions
start:
  command: [%s]
  env: {DB_HOST: "{{mysql_host}}", DB_PORT: "{{mysql_port}}", DB_USER: "{{mysql_user}}", DB_PASSWORD: "{{mysql_password}}", DB_NAME: "{{mysql_name}}"}
idle: true
schema: {sql: "CREATE TABLE test (id int PRIMARY KEY, value int); INSERT INTO test VALUES (1, 10), (2, 20)"}
evidence: {executions: "SELECT id, id AS %s FROM test"}
endpoints:
`, built(t, "transactions"), "`key`")
	for i, a := range anomalies {
		for n, level := range levels {
			for half, sql := range [][]string{a.first, a.second} {
				body, err := json.Marshal(map[string]any{"isolation": level, "sql": sql, "rollback": a.rollback && half == 0})
				if err != nil {
					t.Fatal(err)
				}
				text += fmt.Sprintf("  %s: {path: /run, body: '%s'}\n", endpointAt(i, half, n), strings.ReplaceAll(string(body), "'", "''"))
			}
		}
	}
	described, err := target.Parse("transactions.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return described
}

func endpointAt(anomaly, half, level int) string {
	return fmt.Sprintf("t%d-%d-%d", anomaly, half+1, level)
}

var counterexamples = flag.Int("counterexamples", 2, "how often each anomaly of MariaDB is searched for; its counterexample must be the same each time")

// Each anomaly is found at the strictest level that allows it, and not at the next one. MariaDB decides alike each time: who waits, what a transaction
// sees, and which one a deadlock ends. So the counterexample is always the same.
func TestTheAnomaliesOfMariaDBAreFoundAtTheLevelsThatAllowThem(t *testing.T) {
	t.Parallel()
	first := endpointAt(0, 0, 0)
	x := open(t, rig.Options{Target: transactions(t), Together: []string{first, first}, Quiet: quietFor})
	for i, a := range anomalies {
		half := 1
		if a.second == nil {
			half = 0
		}
		find := func(level int) schedule.Result {
			if err := x.SetEndpoints(t.Context(), []string{endpointAt(i, 0, level), endpointAt(i, half, level)}, ""); err != nil {
				t.Fatal(err)
			}
			return search(t, x, explore.Options{Preemptions: schedule.Unbounded, Symmetry: true})
		}
		prevents := slices.Index(levels, a.preventedBy)
		if got := find(prevents); got.Schedule != nil || !got.Complete {
			t.Errorf("%s, %s: %s, open %q", a.name, levels[prevents], got.Sentence(), got.Open)
		}
		if prevents == 0 {
			continue
		}
		var before []string
		for range *counterexamples {
			got := find(prevents - 1)
			if got.Schedule == nil {
				t.Fatalf("%s, %s: %s, open %q", a.name, levels[prevents-1], got.Sentence(), got.Open)
			}
			if now := shape(got.Schedule); before == nil {
				before = now
			} else if !slices.Equal(now, before) {
				t.Errorf("%s: before\n%s\nnow\n%s", a.name, strings.Join(before, "\n"), strings.Join(now, "\n"))
			}
		}
	}
}
