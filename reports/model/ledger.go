package model

import (
	"cmp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// groundWords say how an entry is known.
var groundWords = map[string]string{"shown": "shown by experiment", "known": "known behaviour", "assumed": "assumed, not proved"}

// EntryWhy is the reason of an entry, and its ground.
func EntryWhy(e result.Entry) string {
	why := wording.Sentence(": ", e.Rule, strings.TrimSuffix(e.Why, "."))
	if e.Ground == string(e.Account) {
		return why
	}
	return wording.Sentence("; ", why, cmp.Or(groundWords[e.Ground], e.Ground))
}

// mostEntries bounds the rows of a ledger in Markdown, and those that a page shows unfolded.
const mostEntries = 20

// ledgerParts are the first entries of a ledger, and the others.
type ledgerParts struct{ First, Rest result.Ledger }

func SplitLedger(l result.Ledger) ledgerParts {
	at := min(len(l), mostEntries)
	return ledgerParts{l[:at], l[at:]}
}
