//go:build live

package reports

import (
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
)

// cutOff names the tables that are wider than a desktop's window, and those whose p99 needs scrolling in any window.
const cutOff = `(() => {
  document.querySelectorAll('details').forEach(d => d.open = true);
  const isHidden = (cell, box) => cell.getBoundingClientRect().right > box.getBoundingClientRect().right;
  return [...document.querySelectorAll('.scroll')].filter(box =>
    innerWidth > 1000 && box.scrollWidth > box.clientWidth ||
    [...box.querySelectorAll('thead th')].some(head => /^(p99|value|now|B)( |$)/.test(head.textContent) && isHidden(head, box))
  ).map(box => box.ariaLabel);
})()`

func TestNoTableIsCutOnADesktopAndAPhoneShowsP99(t *testing.T) {
	run := outageRun()
	run.Failures, run.Verdict.Gates = sampleFailures(), gateRun().Verdict.Gates
	run.Endpoints = append(run.Endpoints, run.Endpoints[0])
	run.Endpoints[1].Endpoint = "POST /api/trading/positions/{id}/close"
	run.Endpoints[1].Ended = map[string]int64{"previous-failed": 1, "stale": 1, "mismatch": 1, "store-down": 1, "rejected": 1, "failed": 1, "unsent": 1}
	run.Latency = append(run.Latency, sampleSeries("checkout previous-failed", stats.Service, 12_345, 120))
	c, dir := sampleComparison(), t.TempDir()
	c.B.Run = run
	baseline := Baseline{Dir: "runs/monday", Runs: []verdict.Comparison{c}}
	if err := baseline.Save(dir, run, violatedRun()); err != nil {
		t.Fatal(err)
	}
	b := startBrowser(t)
	for _, page := range []string{model.IndexFile, CompareFile, filepath.Join(run.Scenario, model.HTMLFile), filepath.Join(violatedRun().Scenario, model.HTMLFile)} {
		for _, w := range []window{{"desktop", 1280, "light"}, {"phone", 390, "light"}} {
			if cut := ask[[]string](t, b, filepath.Join(dir, page), w, cutOff); len(cut) > 0 {
				t.Errorf("%s on a %s: %q", page, w.name, cut)
			}
		}
	}
}
