package reports

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestAPassNamesItsUntestedEndpointsInEachFormat(t *testing.T) {
	const endpoint = "booking (POST /bookings)"
	passed := Stage{Name: "explore", Orders: &schedule.Result{Complete: true, Schedules: 9}}
	c, dir := Combined(Combined{Stages: []Stage{passed}, Untested: []string{endpoint}}.Result()), t.TempDir()
	var b strings.Builder
	err := c.WriteSummary(&b, terminal.Terminal{}, model.HTMLFile)
	got := b.String()
	if err != nil || !strings.Contains(got, endpoint) || !strings.Contains(got, "1 other endpoint was left out") ||
		strings.Contains(got, "would add nothing") {
		t.Errorf("%v:\n%s", err, got)
	}
	if err := c.Save(dir); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{model.HTMLFile, model.JUnitFile, model.MarkdownFile, SARIFFile} {
		if text, err := os.ReadFile(filepath.Join(dir, name)); !strings.Contains(string(text), endpoint) {
			t.Errorf("%s does not name it: %v", name, err)
		}
	}
}
