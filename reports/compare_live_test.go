//go:build live

package reports

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
)

func TestTheOtherPagesOpenCleanlyAndHinderNobody(t *testing.T) {
	axe, dir := axeSource(t), t.TempDir()
	if err := errors.Join(SaveComparison(dir, []verdict.Comparison{sampleComparison()}), SaveOverview(dir, sampleFound())); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(SaveConformance(filepath.Join(dir, "conformance"), sampleConformance()), SaveExplorationHTML(dir, racedResult()), SaveIndex(filepath.Join(dir, "suite"), []html.Entry{{Dir: "1", Run: violatedRun()}, {Dir: "2", Run: gateRun()}})); err != nil {
		t.Fatal(err)
	}
	b := startBrowser(t)
	for name, w := range map[string]window{CompareFile: windows[0], model.IndexFile: windows[1], model.HTMLFile: windows[2], "suite/" + model.IndexFile: windows[3], "conformance/" + model.IndexFile: windows[1]} {
		page := filepath.Join(dir, name)
		for _, look := range windows[:2] {
			if l := ask[layout](t, b, page, look, measure); l.Overflow > 0 || !l.Styled || l.Nameless > 0 {
				t.Errorf("%s in %s: %+v", name, look.name, l)
			}
			b.keep(t, strings.ReplaceAll(strings.TrimSuffix(name, ".html"), "/", "-")+"-"+look.name)
		}
		unhindered(t, b, axe, page, w)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.complaints) > 0 {
		t.Errorf("the browser complained: %q", b.complaints)
	}
}
