package invariant

import (
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

const (
	// lateShare is the share of a bound that a machine must have been late for, all in all, for the bound to prove nothing.
	lateShare = 0.05
	// promptAnswers is how many answers in good time show that the server could have settled a key, although the machine was late.
	promptAnswers = 5
)

// stall is a time in which the machine was late. The harness measures it without the server under test.
type stall struct{ from, to int64 }

// machineLate says why a key that did not settle within [from, to] is no proof against the server: the machine was late for a good part of that time,
// and the key was not answered promptly. "" if it is a proof. If it is not known how long a request may take, any time that the machine
// was late counts, unless the server says itself that the key is in progress.
func (ix *index) machineLate(sc *scope, last *attempt, from, to int64) string {
	late, share := time.Duration(0), lateShare
	for _, s := range ix.stalls {
		late += time.Duration(max(0, min(s.to, to)-max(s.from, from)))
	}
	if ix.contract.Deadline == 0 && (last == nil || last.answer() != contract.AnswerInFlight) {
		share = 0
	}
	if late == 0 || float64(late) < share*float64(to-from) || ix.answeredInTime(sc, from, to) {
		return ""
	}
	return fmt.Sprintf("this machine was too busy for %s of the %s in which keys must get one; run it again on a less busy machine",
		late.Round(time.Millisecond), time.Duration(to-from).Round(time.Millisecond))
}

// changedOnSlowMachine says whether a fault changed stored keys while requests with this key were under way, on a machine that was late. A worker that ran into a
// time limit then leaves an expired record, which the service may remove, and execute the key anew.
func (ix *index) changedOnSlowMachine(sc *scope) bool {
	return len(ix.stalls) > 0 && slices.ContainsFunc(ix.windows, func(w window) bool { return w.records && slices.Contains(sc.faults, w.id) })
}

// answeredInTime says whether the key was asked for over half of the time at least, and each answer came in good time.
func (ix *index) answeredInTime(sc *scope, from, to int64) bool {
	first, last, answers := int64(forever), int64(0), 0
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		if a.done <= from || a.sent > to {
			continue
		}
		if !a.hasAnswer() || ix.slow(a) {
			return false
		}
		first, last, answers = min(first, a.sent), max(last, a.done), answers+1
	}
	return answers >= promptAnswers && last-first >= (to-from)/2
}
