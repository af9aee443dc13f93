package reports

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
)

// warnedRoute has passed all tiers, with one wrong answer.
func warnedRoute(route string) []Stage {
	orders := violating(schedule.Violation{
		Invariant: "someone-succeeds", Harm: "The loser of a race between duplicates was answered 500", Minor: true, OfAnswer: true,
	})
	orders.Complete = true
	stages := changed(tiered(route, 6), 1, orders)
	stages[1].Warns = true
	return stages
}

func TestAWarningHasItsOwnMarkInEachFormat(t *testing.T) {
	for _, c := range []Combined{ofTiers(warnedRoute("")), ofTiers(warnedRoute("POST /a"), tiered("POST /b", 6))} {
		if c.Exit() != 0 {
			t.Errorf("exit code %d", c.Exit())
		}
		texts := formatsOf(t, c)
		for _, format := range []string{"terminal", "verbose", model.HTMLFile, model.MarkdownFile} {
			wantParts(t, texts[format], "! ", "between duplicates was answered 500", "--strict")
		}
		wantParts(t, texts[model.JUnitFile], `failures="0"`)
		dir := t.TempDir()
		if err := c.Save(dir); err != nil {
			t.Fatal(err)
		}
		sarif, err := os.ReadFile(filepath.Join(dir, SARIFFile))
		if err != nil {
			t.Fatal(err)
		}
		wantParts(t, string(sarif), `"level": "warning"`, "only the answer is wrong")
	}
}
