package invariant

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

var zombieFenced = Invariant{
	ID:      "zombie-fenced",
	Meaning: "A request that was stopped saves nothing after another one has taken over its key",
	Unit:    "keys with a retired claim",
	Needs:   []EvidenceKind{NeedExecutions},
	ByFault: true,
	judge: func(ix *index, res *checked) {
		res.skipped = "no claim went stale"
		if slices.ContainsFunc(ix.scopes, func(sc *scope) bool {
			return slices.ContainsFunc(sc.holds, func(h hold) bool { return h.Stall == history.StallPause })
		}) {
			res.skipped = fmt.Sprintf("no retry took over the key of a stalled request, although locks should expire after %s: idemstorm target check FILE --lock-lifetime measures it",
				ix.contract.StaleAfter)
		}
		for _, sc := range ix.lives {
			// If a stated loss may have undone the retirement, the claim is in flight again, and its worker may go on.
			stale := sc.find(func(a *attempt) bool { return a.answer() == contract.AnswerStale && !a.unsafe })
			list, known := ix.executions(sc)
			if h := sc.takenOver(ix.contract.StaleAfter); h != nil && stale == nil && known && sc.rulesApply() {
				res.countCheckedIn(sc.faults)
				if len(list) > 1 {
					rows := exampleRows(list)
					v := sc.violation(fmt.Sprintf("%s was taken over by a retry while operation %d was stalled, and both took effect: %s.", sc, h.op.id, listIDs(rows)),
						append(sc.attemptsOf(list), sc.firstOf(h.op))...)
					v.Rows, v.Expected, v.Seen = rows, "the stalled request has no effect after the takeover", fmt.Sprintf("%d executions", len(list))
					res.addViolationIn(sc.faults, v)
				}
				continue
			}
			if stale == nil || !known || !sc.rulesApply() {
				continue
			}
			res.countCheckedIn(sc.faults)
			what := ""
			if len(list) > 1 {
				what = "executed more than once"
			} else if holder := sc.onlyHolder(stale); holder != nil && len(list) == 1 && list[0].op == holder.op.id {
				what = "executed by the worker that had lost it"
			}
			if what == "" {
				continue
			}
			rows := exampleRows(list)
			v := sc.violation(fmt.Sprintf("%s was retired as stale and %s: %s.", sc, what, listIDs(rows)), append(sc.attemptsOf(list), stale)...)
			v.Rows, v.Expected, v.Seen = rows, "the retired claim's worker rolls back", fmt.Sprintf("%d executions", len(list))
			res.addViolationIn(sc.faults, v)
		}
	},
}

// onlyHolder is the one attempt that can have made the claim which the stale answer retired; nil if there are several, or if its operation was sent again
// and may have claimed anew.
func (s *scope) onlyHolder(stale *attempt) (holder *attempt) {
	for i := range s.attempts() {
		a := &s.attempts()[i]
		if a.sent > stale.done || a == stale || !a.mayClaim() {
			continue
		}
		if holder != nil {
			return nil
		}
		holder = a
	}
	if holder == nil || s.find(func(a *attempt) bool { return a != holder && a.op == holder.op }) != nil {
		return nil
	}
	return holder
}
