package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var failClosed = Invariant{
	ID:      "fail-closed",
	Meaning: "While the key store is down, endpoints that move money answer 503 and execute nothing",
	Unit:    "requests that need the key store, during its outage",
	ByFault: true,
	judge: func(ix *index, res *checked) {
		res.skipped = "no request that needs the key store was sent while it was down"
		if ix.contract.TiersByWork {
			ix.judgeWorkInOutage(res)
			return
		}
		var late []*attempt
		reached := false // a request has met the outage, and not only a time limit before its claim
		for _, sc := range ix.scopes {
			if sc.key == "" || sc.user <= 0 || !sc.hasTier(contract.TierClosed) || sc.off {
				continue
			}
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				w := ix.outageOver(a)
				if w == nil {
					continue
				}
				res.countCheckedIn(ix.outagesOver(a))
				// A request may be refused before its claim (authentication, gates), and a 503 is a refusal in whatever words: rows show if it was none. If the
				// outage includes the handlers' own database, any 5xx is a refusal.
				refused := slices.Contains([]contract.Answer{contract.AnswerStoreDown, contract.AnswerGated, contract.AnswerRejected}, a.answer()) ||
					a.status == http.StatusServiceUnavailable || w.database && a.status >= http.StatusInternalServerError
				if a.hasAnswer() && !refused {
					v := sc.violation(fmt.Sprintf("%s was answered %s to operation %d during %s.", sc, a.describe(), a.op.id, w.name), a)
					v.Expected, v.Seen = "503, the key store is out", a.describe()
					res.addViolationIn(ix.outagesOver(a), v)
				}
				reached = reached || w.database || a.answer() == contract.AnswerStoreDown || !ix.slow(a)
				if ix.late(a) {
					late = append(late, a)
				}
			}
			list, _ := ix.executions(sc)
			for _, e := range list {
				op := ix.operation(e.op)
				if op == nil || op.scope != sc || !ix.onlyInOutage(sc, op) {
					continue
				}
				v := sc.violation(fmt.Sprintf("%s was executed (%s) by operation %d, which was only ever sent while the key store was out.",
					sc, listIDs(e.rowsToShow()), op.id), sc.attemptsOf([]execution{e})...)
				v.Rows, v.Expected, v.Seen = e.rowsToShow(), "nothing executed", "1 execution"
				res.addViolationIn(sc.faults, v)
			}
		}

		bound := ix.contract.Deadline + ix.limits.Slack
		for _, sc := range ix.scopes {
			if len(late) > 0 && sc.find(func(a *attempt) bool { return ix.late(a) && ix.outageOver(a) == nil }) != nil {
				res.doubt = fmt.Sprintf("%d refusals took longer than %s, and so did requests outside the outage: this does not show why", len(late), bound)
				return
			}
		}
		for _, a := range late {
			took := time.Duration(a.done - a.sent).Round(time.Millisecond)
			v := a.op.scope.violation(fmt.Sprintf("%s kept operation %d waiting for %s in an outage.", a.op.scope, a.op.id, took), a)
			v.Expected, v.Seen = "an answer within "+bound.String(), fmt.Sprintf("%s after %s", a.describe(), took)
			res.addViolationIn(ix.outagesOver(a), v)
		}
		if res.looked > 0 && res.count == 0 && !reached {
			res.doubt = "all requests in the outage were slow, and none was refused for its key store: they may have run out of time before their claim. Run it on a less busy machine"
		}
	},
}

// judgeWorkInOutage is fail-closed for a service with answers of its own. Only a first success shows a fault, because a
// replay may come from a cache.
func (ix *index) judgeWorkInOutage(res *checked) {
	if !slices.ContainsFunc(ix.windows, func(w window) bool { return w.isOutage() && !w.unfelt }) {
		res.hidden = res.skipped
	}
	for _, sc := range ix.scopes {
		if sc.key == "" || sc.user <= 0 || !sc.hasTier(contract.TierClosed) {
			continue
		}
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			w := ix.outageOver(a)
			if w == nil || w.unfelt || !a.hasAnswer() {
				continue
			}
			res.countCheckedIn(ix.outagesOver(a))
			if a.answer() == contract.AnswerFresh && !sc.knownToOtherStore(a, w.began) {
				v := sc.violation(fmt.Sprintf("%s was answered %s to operation %d during %s.", sc, a.describe(), a.op.id, w.name), a)
				v.Harm = "A request was executed while the key store was down"
				v.Sentence += " If its route may do that, name it under may_fail_open."
				v.Expected, v.Seen = "a refusal, and no execution", a.describe()
				res.addViolationIn(ix.outagesOver(a), v)
			}
		}
	}
}

// late says whether the server took longer than its own deadline allows, with the scenario's slack; a client that hung up earlier
// proves nothing.
func (ix *index) late(a *attempt) bool {
	return ix.contract.Deadline > 0 && time.Duration(a.done-a.sent) > ix.contract.Deadline+ix.limits.Slack
}

// onlyInOutage says whether no attempt of the operation can have reached the store: each was sent during an outage, or refused because of one. An
// attempt without an answer may be at work until the server's deadline, so its outage has to last beyond that.
func (ix *index) onlyInOutage(sc *scope, op *operation) bool {
	found := false
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		if a.op != op {
			continue
		}
		found = true
		if a.answer() == contract.AnswerStoreDown {
			continue
		}
		w := ix.outageOver(a)
		if w == nil || (!a.hasAnswer() && w.healing != forever && a.done+ix.margin() > w.healing) {
			return false
		}
	}
	return found
}
