//go:build live

package live

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// twoServices is a service that calls another one by its name in the Compose file.
func twoServices(t *testing.T, stock string) *exploration.Exploration {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"compose.yaml": `services:
  orders: {build: ., depends_on: [stock], environment: {DATABASE_URL: "postgres://a:a@db/orders", STOCK_URL: "http://stock:8081"}}
  stock: {build: ., environment: {DATABASE_URL: "postgres://a:a@db/stock", STOCK: ` + stock + `}}`,
		"target.yaml": fmt.Sprintf(`version: 6
start: {command: [%[1]q, orders], compose: orders, downloads: false, ready: tcp}
stores: {"db:5432": postgres}
companions: [{name: warehouse, command: [%[1]q, stock], compose: stock}]
request: {path: /orders, body: '{"key": "{{key}}"}'}
key: {in: body, name: key, format: uuid4}`, built(t, "inventory")),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	described, err := target.Load(filepath.Join(dir, "target.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return openAlone(t, rig.Options{Target: described, Quiet: quietFor})
}

func TestTheStatementsOfACalledCompanionAreOrdered(t *testing.T) {
	t.Parallel()
	for stock, want := range map[string]int{"claims": verdict.ExitHeld, "looks-first": verdict.ExitViolated} {
		got, err := twoServices(t, stock).Explore(t.Context(), explore.Options{Reduce: true, Symmetry: true, Preemptions: 1})
		if err != nil || got.Exit() != want {
			t.Errorf("%s: %v: %s %q", stock, err, got.Sentence(), got.Open)
		}
	}
}

func TestACallToACompanionCanLoseItsAnswer(t *testing.T) {
	t.Parallel()
	got, err := twoServices(t, "repeats").Crash(t.Context(), crashes.Options{Faults: []string{"cut-after"}, First: true})
	doubled := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool {
		return strings.HasPrefix(p.SQL, "POST /reservations at warehouse") && p.Outcome.Breaks("at-most-once")
	})
	if err != nil || !doubled {
		t.Errorf("%v: %s: %+v", err, got.Sentence(), got.Points)
	}
}

func TestTheCallsToACompanionAreJudgedIfItReachesOnlyACollector(t *testing.T) {
	t.Parallel()
	got, err := twoServices(t, "in-memory").Explore(t.Context(), explore.Options{Reduce: true, Symmetry: true, Preemptions: 1})
	asked := slices.ContainsFunc(got.Open, func(why string) bool { return strings.Contains(why, "POST /reservations at warehouse") })
	if err != nil || got.Exit() != verdict.ExitInconclusive || !asked {
		t.Errorf("%v: %s %q", err, got.Sentence(), got.Open)
	}
}
