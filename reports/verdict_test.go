package reports

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/reports/terminal"
)

var (
	// citedSteps matches a citation that does not say by itself what the step is, as "step 4 (INSERT orders)" does.
	citedSteps = regexp.MustCompile(`[Ss]teps? (\d+)(?: and (\d+))?(?: [^(]|[^ \d])`)
	savedTimes = regexp.MustCompile(`(?:saved|executed) (\d+) times|Found (\d+) executions`)
)

func TestEachSavedFindingNamesItsRouteShowsItsStepsAndAgreesInItsCounts(t *testing.T) {
	files, _ := filepath.Glob("testdata/mistakes/*.json.gz")
	if len(files) < 50 {
		t.Fatalf("only %d saved findings", len(files))
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".json.gz")
		c := Combined{Request: "POST /the/route", Stages: []Stage{recordedStage(t, name)}}
		var out strings.Builder
		if err := c.WriteVerdict(&out, terminal.Terminal{Width: 80}, "report.html"); err != nil {
			t.Fatal(err)
		}
		worst, _, _ := strings.Cut(out.String(), "Run again")
		said, f := strings.Join(strings.Fields(worst), " "), c.view().Findings[0]
		if !strings.HasPrefix(said, "✗ POST /the/route: ") || strings.Contains(said, f.Checks[0]+" in ") {
			t.Errorf("%s does not begin with its route, or names a check:\n%s", name, worst)
		}
		for _, cited := range citedSteps.FindAllStringSubmatch(f.Cause, -1) {
			for _, n := range cited[1:] {
				if n != "" && !strings.Contains(said, fmt.Sprintf(" %s, ", n)) && !strings.Contains(said, "tep "+n+" (") {
					t.Errorf("%s does not show step %s:\n%s", name, n, worst)
				}
			}
		}
		counts := map[string]bool{}
		for _, m := range savedTimes.FindAllStringSubmatch(said, -1) {
			counts[m[1]+m[2]] = true
		}
		if len(counts) > 1 || counts["1"] && f.Checks[0] == "at-most-once" {
			t.Errorf("the counts of %s disagree:\n%s", name, worst)
		}
	}
}
