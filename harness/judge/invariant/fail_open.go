package invariant

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// failOpen expects one success at least in an outage, for single requests may fail for other reasons. If requests fail without an outage too, such as by
// their deadline on a busy machine, an outage without a success proves nothing.
var failOpen = Invariant{
	ID:      "fail-open",
	Meaning: "While the key store is down, endpoints that can work without it still execute",
	Unit:    "requests that do not need the key store, during its outage",
	ByFault: true,
	judge: func(ix *index, res *checked) {
		res.skipped = "no request that can work without the key store was sent while only the key store was down"
		storeAlone := func(w window) bool { return w.isOutage() && !w.database && !w.unfelt }
		failsOpen := func(sc *scope) bool { return sc.hasTier(contract.TierOpen) }
		if ix.contract.TiersByWork && !(slices.ContainsFunc(ix.windows, storeAlone) && slices.ContainsFunc(ix.scopes, failsOpen)) {
			res.hidden = res.skipped
		}
		m := ix.margin()
		var inside []*attempt
		proceeded := false
		for _, sc := range ix.scopes {
			if sc.key == "" || sc.user <= 0 || !sc.hasTier(contract.TierOpen) || sc.off {
				continue
			}
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				databaseOut := func(w window) bool { return w.database && w.overlaps(a.sent, a.done, m) }
				w := ix.outageOver(a)
				if w == nil || !a.hasAnswer() || slices.ContainsFunc(ix.windows, databaseOut) {
					continue
				}
				res.countCheckedIn(ix.outagesOver(a))
				proceeded = proceeded || a.answer() == contract.AnswerFresh
				if a.answer() == contract.AnswerStoreDown {
					v := sc.violation(fmt.Sprintf("%s refused operation %d during %s.", sc, a.op.id, w.name), a)
					v.Expected, v.Seen = "the request is executed without the key store", a.describe()
					res.addViolationIn(ix.outagesOver(a), v)
				}
				inside = append(inside, a)
			}
		}
		if proceeded || len(inside) == 0 || res.count > 0 {
			return
		}
		text := fmt.Sprintf("None of %d requests that do not need the key store was executed while it was down.", len(inside))
		for _, sc := range ix.scopes {
			if sc.key == "" || sc.user <= 0 || sc.route == nil || sc.off {
				continue
			}
			// Outside of all faults, and on tier 1, where a request that lacks only its store is told so, a failure has another reason than the store.
			failed := sc.find(func(a *attempt) bool {
				inFault := func(w window) bool { return w.overlaps(a.sent, a.done, m) }
				return a.answer() == contract.AnswerFailed && (!slices.ContainsFunc(ix.windows, inFault) ||
					!ix.contract.TiersByWork && sc.hasTier(contract.TierClosed) && ix.outageOver(a) != nil)
			})
			if failed != nil {
				res.doubt = text + " Others failed that did not lack their store, so this does not show why."
				return
			}
		}
		v := inside[0].op.scope.violation(text, inside[:min(len(inside), maxRefs)]...)
		v.Expected, v.Seen = "requests proceed without dedup", "the first was answered "+inside[0].describe()
		res.addViolationIn(ix.outagesOver(inside...), v)
	},
}
