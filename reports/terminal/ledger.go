package terminal

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ledgerLine names the places of a ledger that were checked and ignored, each by its most serious entry. The questions
// name the others.
func ledgerLine(l result.Ledger) string {
	const mostNamed = 5
	var checked, ignored []string
	seen := map[string]bool{}
	for _, e := range l {
		switch {
		case seen[e.Place], e.Account == result.AccountQuestion:
		case e.Account == result.AccountCompared, e.Account == result.AccountViolation:
			checked = append(checked, wording.Cut(cmp.Or(e.Title, e.Place), 40))
		default:
			ignored = append(ignored, wording.Cut(cmp.Or(e.Title, e.Place), 40))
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
	return wording.Sentence(" ", part("Checked: ", checked), part("Ignored: ", ignored))
}
