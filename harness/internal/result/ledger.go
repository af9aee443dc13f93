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
	Place   string  `json:"place"` // as a target file names it
	Account Account `json:"account"`
	Rule    string  `json:"rule,omitempty"` // the harmless rule, or the field that declares the place
	Why     string  `json:"why,omitempty"`  // for people, such as "takes 25 with each execution"
	Changes int     `json:"changes"`        // rows that came or went, or values that were updated
}

// RuleDeadLetter is the Rule of the messages that a consumer gave up, and a dead-letter queue took.
const RuleDeadLetter = "dead-letter"

// Ledger accounts for every captured change exactly once. Its most serious entries come first.
type Ledger []Entry

// Add returns a ledger with more entries. Entries with the same place, account and rule become one.
func (l Ledger) Add(more ...Entry) Ledger {
	l = slices.Clone(l)
	for _, e := range more {
		at, found := slices.BinarySearchFunc(l, e, compareEntries)
		if !found {
			l = slices.Insert(l, at, e)
			continue
		}
		l[at].Changes += e.Changes
		l[at].Why = cmp.Or(l[at].Why, e.Why)
	}
	return l
}

func compareEntries(a, b Entry) int {
	return cmp.Or(
		cmp.Compare(slices.Index(accounts, a.Account), slices.Index(accounts, b.Account)),
		cmp.Compare(a.Place, b.Place), cmp.Compare(a.Rule, b.Rule),
	)
}
