package explorer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

// The test and its schedule are committed together, so that no path may name this machine.
func TestAnExportedScheduleIsAGoTestWithARelativePath(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "shop.yaml")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s := schedule.Schedule{Schema: schedule.Schema, Name: "shop", Setup: map[string]string{"target": file}}
	s.Outcome.Violated = []schedule.Violation{{Invariant: "at-most-once", Sentence: "2 orders exist\n(expected 1)."}}
	if err := exportSchedule(filepath.Join(dir, "two_orders_test.go"), &s); err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(filepath.Join(dir, "two_orders_test.go"))
	want := `
import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

// 2 orders exist (expected 1).
func TestTwoOrders(t *testing.T) { idemtest.ReplaySchedule(t, "testdata/two_orders.json") }
`
	if _, rest, _ := strings.Cut(string(written), "\n"); err != nil || rest != want {
		t.Errorf("%v: %s", err, written)
	}
	saved := filepath.Join(dir, "testdata", "two_orders.json")
	loaded, err := schedule.Load(saved)
	if err != nil || loaded.Setup["target"] != "../shop.yaml" || search.TargetOf(loaded, saved) != file {
		t.Errorf("%v: %v", err, loaded)
	}
}
