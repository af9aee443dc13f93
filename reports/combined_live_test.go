//go:build live

package reports

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/model"
)

func TestACombinedPageBeginsWithTheFindingAtEveryWidth(t *testing.T) {
	dir, b := t.TempDir(), startBrowser(t)
	c := sampleCombined()
	c.Stages[0] = recordedStage(t, "wallet-check-then-insert")
	c.Stages = append(c.Stages, recordedStage(t, "shop-key-expires-too-soon"), asking("outage", "It changed.", "visits.n"), reviewing("jobs.tries", "jobs.state"))
	c.Stages[0].Ledger = result.Ledger{}.Add(
		result.Entry{Place: "accounts.balance", Account: result.AccountViolation, Why: "takes 25 with each execution", Changes: 1204},
		result.Entry{Place: "visits.n", Account: result.AccountQuestion, Changes: 12},
		result.Entry{Place: "orders", Account: result.AccountCompared, Changes: 602},
		result.Entry{Place: "customer_sessions.last_request_started_at", Account: result.AccountHarmless, Rule: "clock", Changes: 9},
	)
	if err := c.Save(dir); err != nil {
		t.Fatal(err)
	}
	for _, w := range looks() {
		unhindered(t, b, axeSource(t), filepath.Join(dir, model.HTMLFile), w)
		l := ask[layout](t, b, filepath.Join(dir, model.HTMLFile), w, measure)
		b.keep(t, "combined-"+w.name)
		if l.Overflow > 0 || !l.Styled || l.Charts != 1 || l.Nameless > 0 || !strings.Contains(l.FirstLines, "2 executions") {
			t.Errorf("%s: %+v", w.name, l)
		}
	}
}
