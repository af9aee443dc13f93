package reports

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// accountStatus is the status whose colour and glyph an account has.
func accountStatus(a verdict.Account) verdict.Status {
	switch a {
	case verdict.AccountViolation:
		return verdict.Violated
	case verdict.AccountQuestion:
		return verdict.Inconclusive
	case verdict.AccountCompared:
		return verdict.Held
	}
	return verdict.NotJudged
}

// groundWords say how an entry is known.
var groundWords = map[string]string{"shown": "shown by experiment", "known": "known behaviour", "assumed": "assumed, not proved"}

// entryWhy is the reason of an entry, and its ground.
func entryWhy(e verdict.Entry) string {
	why := sentence(": ", e.Rule, strings.TrimSuffix(e.Why, "."))
	if e.Ground == string(e.Account) {
		return why
	}
	return sentence("; ", why, cmp.Or(groundWords[e.Ground], e.Ground))
}

// ledgerLine names the places of a ledger that were checked and ignored, each by its most serious entry. The questions
// name the others.
func ledgerLine(l verdict.Ledger) string {
	const mostNamed = 5
	var checked, ignored []string
	seen := map[string]bool{}
	for _, e := range l {
		switch {
		case seen[e.Place], e.Account == verdict.AccountQuestion:
		case e.Account == verdict.AccountCompared, e.Account == verdict.AccountViolation:
			checked = append(checked, cut(e.Place, 40))
		default:
			ignored = append(ignored, cut(e.Place, 40))
		}
		seen[e.Place] = true
	}
	part := func(label string, places []string) string {
		if more := len(places) - mostNamed; more > 0 {
			places = append(places[:mostNamed], fmt.Sprint("and ", more, " more"))
		} else if len(places) == 0 {
			return ""
		}
		return label + strings.Join(places, ", ") + "."
	}
	return sentence(" ", part("Checked: ", checked), part("Ignored: ", ignored))
}

// mostEntries bounds the rows of a ledger in Markdown, and those that a page shows unfolded.
const mostEntries = 20

// ledgerParts are the first entries of a ledger, and the others.
type ledgerParts struct{ First, Rest verdict.Ledger }

func splitLedger(l verdict.Ledger) ledgerParts {
	at := min(len(l), mostEntries)
	return ledgerParts{l[:at], l[at:]}
}

// ledgerMarkdown is a table with a blank line before it; "" for an empty ledger.
func ledgerMarkdown(l verdict.Ledger, consumer bool) string {
	if len(l) == 0 {
		return ""
	}
	var b strings.Builder
	parts := splitLedger(l)
	fmt.Fprintf(&b, "\n| place that %s change | judged | why |\n|---|---|---|\n", contract.WordsOf(consumer).Requests)
	for _, e := range parts.First {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", escapeMarkdown(cut(e.Place, 200)), escapeMarkdown(string(e.Account)), escapeMarkdown(cut(entryWhy(e), 200)))
	}
	if len(parts.Rest) > 0 {
		fmt.Fprintf(&b, "\n%s has %s.\n", HTMLFile, countOf(len(parts.Rest), "more entry", "more entries"))
	}
	return b.String()
}
