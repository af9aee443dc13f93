package combined

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// On a busy machine, a key that expires within seconds may do so during a schedule. The variations repeat an old key on
// every machine, and name the cause. So their finding comes first.

// MayShowExpiry reports whether a search has seen a key executed again after its first execution had ended, although
// the retries of the check were not.
func MayShowExpiry(check, search Stage) bool {
	if len(check.Suspected) > 0 || search.Orders == nil || search.Orders.Schedule == nil {
		return false
	}
	s := search.Orders.Schedule
	keptOut := slices.Contains(s.Outcome.Answers, string(contract.AnswerInFlight)) // so its retry was executed
	return s.Outcome.Breaks("at-most-once") && (s.Preemptions == 0 || keptOut)
}

// putExpiryFirst moves that finding before those of such a search.
func (v *Verdict) putExpiryFirst(stages []Stage) {
	varied := slices.IndexFunc(stages, func(s Stage) bool { return s.Varied != nil })
	if varied < 1 {
		return
	}
	searches := stages[varied-1 : varied]
	if stages[varied].Tier > 0 { // other stages lie between them
		searches = slices.DeleteFunc(slices.Clone(stages[:varied]), func(s Stage) bool { return Whole(s.Name) != Whole(AllOrders) })
	}
	if !slices.ContainsFunc(searches, func(s Stage) bool { return MayShowExpiry(stages[0], s) }) {
		return
	}
	at := slices.IndexFunc(v.Findings, func(f Finding) bool { return f.Stage == stages[varied].Name && f.Invariant == "at-most-once" })
	if at > 0 {
		v.Findings = slices.Concat(v.Findings[at:at+1], v.Findings[:at], v.Findings[at+1:])
	}
}
