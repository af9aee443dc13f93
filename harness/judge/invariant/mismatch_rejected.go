package invariant

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var mismatchRejected = Invariant{
	ID:      "mismatch-rejected",
	Meaning: "A used key with another body is refused. The same body written differently is accepted",
	Unit:    "keys with several requests or spellings",
	judge: func(ix *index, res *checked) {
		for _, sc := range ix.lives {
			if sc.rulesApply() && (sc.hasOtherSpelling() || sc.any(contract.AnswerMismatch) != nil) {
				res.countChecked()
				ix.judgeMismatch(sc, res)
			}
		}
	},
}

// leavesMismatches reports whether an unstated invariant is this one, although the run has sent other bodies under used
// keys. Its result must say that no answer to them was judged.
func (ix *index) leavesMismatches(id string) bool {
	hasNoProfile := ix.contract.Promise(contract.OtherRequest).Does == contract.Unstated
	return id == "mismatch-rejected" && hasNoProfile && slices.ContainsFunc(ix.lives, (*scope).hasOtherSpelling)
}

// hasOtherSpelling says whether the key was used with several requests or several spellings of one.
func (s *scope) hasOtherSpelling() bool {
	return slices.ContainsFunc(s.ops(), func(op *operation) bool {
		return op.request != s.ops()[0].request || op.spellingName() != s.ops()[0].spellingName()
	})
}

// judgeMismatch finds the request that took the key, by the rows if they say, else by the first fresh answer, else by the first
// replay, and compares every attempt with it.
func (ix *index) judgeMismatch(sc *scope, res *checked) {
	list, _ := ix.executions(sc)
	executed := map[uint64]bool{}
	var winner *operation
	for _, e := range list {
		if op := ix.operation(e.op); op != nil && sc.includes(op) {
			executed[op.request], winner = true, op
		}
	}
	if len(executed) > 1 {
		v := sc.violation(fmt.Sprintf("%s was executed for %d different requests: %s.", sc, len(executed), listIDs(exampleRows(list))),
			sc.attemptsOf(list)...)
		v.Rows, v.Expected, v.Seen = exampleRows(list), "one request takes the key", fmt.Sprintf("%d requests executed", len(executed))
		res.addViolation(v)
		return
	}
	if a := sc.firstSuccess(); winner == nil && a != nil {
		winner = a.op
	}
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		spelled := cmp.Or(a.op.spellingName(), "as first spelled")
		wrong := false // for certain: no other request was sent before the mismatch, or this very request had taken the key before
		if a.answer() == contract.AnswerMismatch && !a.op.once {
			wrong = sc.find(func(b *attempt) bool { return b.op.request != a.op.request && b.sent <= a.done }) == nil ||
				winner != nil && winner.request == a.op.request &&
					sc.find(func(b *attempt) bool { return b.op.request == a.op.request && b.acked() && b.done < a.sent }) != nil
		}
		var v violation
		switch {
		case winner != nil && a.op.request != winner.request && a.acked():
			what := "answered with success too"
			if a.answer() == contract.AnswerReplay {
				what = "given the stored answer"
			}
			v = sc.violation(fmt.Sprintf("%s belongs to operation %d, and operation %d with another request (%s) was %s.",
				sc, winner.id, a.op.id, spelled, what), sc.firstOf(winner), a)
			v.Expected = "422, a mismatch"
		case wrong:
			v = sc.violation(fmt.Sprintf("%s refused operation %d as a mismatch, but no other request had used the key (%s).",
				sc, a.op.id, spelled), sc.firstOf(winner), a)
			v.Expected = "the answer of the same request"
		default:
			continue
		}
		v.Seen = a.describe()
		res.addViolation(v)
	}
}
