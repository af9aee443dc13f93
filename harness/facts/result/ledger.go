package result

import (
	"cmp"
	"slices"
)

// Account says how the changes of a place were judged.
type Account string

// The accounts of a ledger.
const (
	AccountViolation Account = "violation" // the changes are not those of one execution
	AccountQuestion  Account = "question"  // nothing shows what the changes are
	AccountCompared  Account = "compared"  // they are part of one execution
	AccountDeclared  Account = "declared"  // the target file names the place
	AccountHarmless  Account = "harmless"  // a rule proves it from the values
)

var accounts = []Account{AccountViolation, AccountQuestion, AccountCompared, AccountDeclared, AccountHarmless}

// Entry accounts for changes at one place.
type Entry struct {
	Place   string  `json:"place"`           // as a target file names it
	Title   string  `json:"title,omitempty"` // as people name it, if that differs, such as mail "Welcome"
	Account Account `json:"account"`
	Ground  string  `json:"ground,omitempty"` // how that is known: declared, known, shown or assumed
	Rule    string  `json:"rule,omitempty"`   // the harmless rule, or the field that declares the place
	Why     string  `json:"why,omitempty"`    // for people, such as "takes 25 with each execution"
	Changes int     `json:"changes"`          // rows that came or went, or values that were updated
}

// RuleDeadLetter is the Rule of the messages that a consumer gave up, and a dead-letter queue took.
const RuleDeadLetter = "dead-letter"

// Ledger accounts for every captured change exactly once. Its most serious entries come first.
type Ledger []Entry

// Add returns a ledger with more entries. A place gets one entry: its most serious one, with all its changes.
func (l Ledger) Add(more ...Entry) Ledger {
	var merged Ledger
	at := map[string]int{}
	for _, e := range slices.Concat(l, more) {
		i, known := at[e.Place]
		if !known {
			at[e.Place], merged = len(merged), append(merged, e)
			continue
		}
		kept := &merged[i]
		if compareEntries(e, *kept) < 0 {
			*kept, e = e, *kept
		}
		kept.Title = cmp.Or(kept.Title, e.Title)
		if kept.Changes += e.Changes; kept.Why == "" && compareEntries(e, *kept) == 0 {
			kept.Why = e.Why
		}
	}
	slices.SortFunc(merged, compareEntries)
	return merged
}

func compareEntries(a, b Entry) int {
	return cmp.Or(
		cmp.Compare(slices.Index(accounts, a.Account), slices.Index(accounts, b.Account)),
		cmp.Compare(a.Place, b.Place), cmp.Compare(a.Rule, b.Rule),
	)
}
