package markdown

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ledgerMarkdown is a table with a blank line before it; "" for an empty ledger.
func ledgerMarkdown(l result.Ledger, consumer bool) string {
	if len(l) == 0 {
		return ""
	}
	var b strings.Builder
	parts := model.SplitLedger(l)
	fmt.Fprintf(&b, "\n| place that %s change | judged | why |\n|---|---|---|\n", contract.WordsOf(consumer).Requests)
	for _, e := range parts.First {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", escapeMarkdown(wording.Cut(e.Place, 200)), escapeMarkdown(string(e.Account)), escapeMarkdown(wording.Cut(model.EntryWhy(e), 200)))
	}
	if len(parts.Rest) > 0 {
		fmt.Fprintf(&b, "\n%s has %s.\n", model.HTMLFile, wording.CountOf(len(parts.Rest), "more entry", "more entries"))
	}
	return b.String()
}
