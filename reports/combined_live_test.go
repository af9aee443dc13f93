//go:build live

package reports

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/model"
)

func TestACombinedPageBeginsWithTheFindingAtEveryWidth(t *testing.T) {
	dir, b := t.TempDir(), startBrowser(t)
	c := sampleCombined()
	c.Stages[0] = recordedStage(t, "wallet-check-then-insert")
	c.Stages = append(c.Stages, recordedStage(t, "shop-key-expires-too-soon"), asking("outage", "It changed.", "visits.n"), reviewing("jobs.tries", "jobs.state"))
	c.Stages[0].Ledger = verdict.Ledger{}.Add(
		verdict.Entry{Place: "accounts.balance", Account: verdict.AccountViolation, Why: "takes 25 with each execution", Changes: 1204},
		verdict.Entry{Place: "visits.n", Account: verdict.AccountQuestion, Changes: 12},
		verdict.Entry{Place: "orders", Account: verdict.AccountCompared, Changes: 602},
		verdict.Entry{Place: "customer_sessions.last_request_started_at", Account: verdict.AccountHarmless, Rule: "clock", Changes: 9},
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
