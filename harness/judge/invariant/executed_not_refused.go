package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// executedNotRefused compares each refusal of a request with what was done under its key.
//
// A refusal is a violation if the identical request was executed: before it, meanwhile, or by the very request that was refused. The client was told
// that the action failed, and will do it again under another key. These are no refusals in this sense:
//
//   - what the contract answers in flight, and what its row for replay says where that refuses;
//   - an answer to another request under the key, which mismatch-rejected judges;
//   - 429 and 5xx: they say nothing of the action, and the client asks again. A 5xx counts only as the stored answer, which the client gets for good.
//
// One order of events is legal although the key was refused and executed: the refusal came first, and every request that can have executed was sent
// after it. Where the contract says that a refused key may run anew (after_4xx: executes), or does not say, the later request did the action by right.
// It is legal, too, where a fault was felt, which may have undone the refused attempt together with its record.
// If one request that succeeded had been sent before the refusal was answered, the two ran beside each other, and no row excuses the refusal,
// unless it has freed an abandoned key.
var executedNotRefused = Invariant{
	ID:      "executed-not-refused",
	Meaning: "No client is told that its request failed if it was executed",
	Unit:    "executed keys",
	Needs:   []EvidenceKind{NeedBacking},
	ByFault: true,
	judge: func(ix *index, res *checked) {
		for _, r := range ix.set.Refused {
			if !r.Counts() {
				res.addViolation(violation{
					Sentence: fmt.Sprintf("Requests were refused, and each of them still changed %s by %+v.", r.Place(), r.By),
					Expected: "no change by a refused request", Seen: fmt.Sprintf("%s changed by %+v", r.Place(), r.By),
				})
			}
		}
		for _, sc := range ix.lives {
			if !sc.rulesApply() {
				continue
			}
			executed := ix.executedRequests(sc)
			if len(executed) == 0 {
				continue
			}
			res.countCheckedIn(sc.faults)
			refused := sc.find(func(a *attempt) bool {
				return slices.Contains(executed, a.op.request) && ix.wronglyRefuses(sc, a)
			})
			if refused == nil {
				continue
			}

			// The counterexample shows a success too, if one was answered. quoteRefusal adds what the answers say.
			var success *attempt
			for i := range sc.attempts() {
				if a := &sc.attempts()[i]; a.acked() && a.op.request == refused.op.request && (success == nil || a.done < success.done) {
					success = a
				}
			}
			list, _ := ix.executions(sc)
			if len(list) == 0 {
				list = append(chargeExecutions(sc.charges), ix.ownedExecutions(sc)...)
			}
			rows, shown := exampleRows(list), ""
			if len(rows) > 0 && rows[0].ID != executionInChanges {
				shown = " (" + listIDs(rows) + ")"
			}
			v := sc.violation(fmt.Sprintf("%s: operation %d was refused with %d, but the identical request was executed%s.",
				sc, refused.op.id, refused.received, shown), success, refused)
			offer := ix.acceptRefusedReplay(refused)
			v.Sentence += offer
			v.Parts.Repeats, v.Parts.Details = shown == "", strings.TrimSpace(offer)
			// A fault may have struck the check of the log-in. The client then logs in again, and keeps its key.
			isOfLogin := refused.status == http.StatusUnauthorized && success != nil && len(sc.faults) > 0
			v.OfAnswer = ix.promisesNoReplay() || isOfLogin
			v.Rows, v.Expected, v.Seen = rows, "the answer of the request that was executed", number(refused.received)
			if p := ix.contract.Promise(contract.SameInFlight); p.Does != contract.Unstated {
				v.Expected += fmt.Sprintf("; while that one runs, the contract says: %s", p)
			}
			res.addViolationIn(sc.faults, v)
		}
	},
}

// promisesNoReplay reports whether a client that is told "failed" can only send the same request again, and no contract
// says what that gets. A client with keys would take a new one, which doubles the work.
func (ix *index) promisesNoReplay() bool {
	c := ix.contract
	return c.NoKeys && !c.Consumer && c.Promise(contract.Repeated).Does == contract.Unstated
}

// acceptRefusedReplay offers the line for a service that refuses each completed key, as with "already exists".
func (ix *index) acceptRefusedReplay(refused *attempt) string {
	c := ix.contract
	replays := c.Meanings.ClaimsMayExpire || c.Promise(contract.Repeated).Does != contract.Unstated
	if replays || c.Meanings.Undeclared != contract.ByControls || c.MayRefuseDuplicates || refused.status/100 != 4 {
		return ""
	}
	return accept(contract.Promise{Situation: contract.Repeated, Does: contract.Refuses, Status: []int{int(refused.status)}})
}

// executedRequests are the requests that were done under a key, by the answers and by the rows. A row that does not name its operation belongs to the
// only request, if there is only one.
func (ix *index) executedRequests(sc *scope) (list []uint64) {
	add := func(request uint64) {
		if !slices.Contains(list, request) {
			list = append(list, request)
		}
	}
	for i := range sc.attempts() {
		if a := &sc.attempts()[i]; a.acked() {
			add(a.op.request)
		}
	}
	rows, _ := ix.executions(sc)
	if len(rows) == 0 {
		// No transaction holds a charge and the request together: a request may have failed after its charge. Where the contract says that a failed key
		// stays failed, the refusal is right.
		mayHaveFailed := ix.contract.Promise(contract.AfterFailure).Does == contract.Refuses && sc.find((*attempt).open) != nil
		if !mayHaveFailed {
			rows = chargeExecutions(sc.charges)
		}
	}
	for _, e := range append(rows, ix.ownedExecutions(sc)...) {
		if op := ix.operation(e.op); op != nil && sc.includes(op) {
			add(op.request)
		} else if len(sc.ops()) > 0 && !sc.hasOtherRequests() {
			add(sc.ops()[0].request)
		}
	}
	return list
}

// hasOtherRequests says whether the key was used for different requests.
func (s *scope) hasOtherRequests() bool { return s.rivals }

// wronglyRefuses says whether an answer is wrong if its request was executed.
func (ix *index) wronglyRefuses(sc *scope, a *attempt) bool {
	return ix.refuses(sc, a) && !ix.executedLater(sc, a) && !ix.mayHaveFreedKey(sc, a) && !sc.mayHaveLeftClaim(a)
}

// mayHaveLeftClaim says whether a refusal may come from an abandoned claim. A route that fails open leaves one if the answer to its claim is lost.
func (s *scope) mayHaveLeftClaim(refused *attempt) bool {
	return s.hasTier(contract.TierOpen) && (s.disturbed || len(s.faults) > 0) && refused.answer() == contract.AnswerPreviousFailed
}

// refuses says whether an answer tells the client for good that its action was not done, and is not what the contract answers to a used key.
func (ix *index) refuses(sc *scope, a *attempt) bool {
	if !a.hasAnswer() || a.op.once {
		return false
	}
	switch a.answer() {
	case contract.AnswerFailed:
		if unavailable(a) || !ix.repeatsFailure(sc, a) {
			return false
		}
		last := a
		for i := range sc.attempts() {
			if sc.attempts()[i].op == a.op {
				last = &sc.attempts()[i]
			}
		}
		return a == last
	case contract.AnswerRefused: // where duplicates wait, only a fault explains an answer "in progress"
		if ix.contract.Promise(contract.SameInFlight).Does != contract.Waits || len(sc.faults) > 0 || sc.disturbed {
			return false
		}
	case contract.AnswerRejected, contract.AnswerPreviousFailed, contract.AnswerMalformed:
	default:
		return false
	}
	c, status := ix.contract, int(a.status)
	switch {
	case status == http.StatusRequestTimeout, c.Refuses(contract.Repeated, status):
		return false
	case c.MayRefuseDuplicates && status/100 == 4 && sc.mayFollowExecution(a):
		return false
	case sc.hasOtherRequests() && (c.Refuses(contract.OtherRequest, status) || c.Refuses(contract.OtherInFlight, status)):
		return false // another request may have held the key
	}
	return len(sc.faults) == 0 || !c.Refuses(contract.StoreUnreachable, status)
}

// mayFollowExecution says whether another attempt can have done the action by the time that one was refused.
func (s *scope) mayFollowExecution(refused *attempt) bool {
	return s.find(func(a *attempt) bool { return a.sent <= refused.done && (!a.hasAnswer() || a.class() != 4) }) != nil
}

// executedLater says whether a refusal may have come first, and a later request done the action by right.
func (ix *index) executedLater(sc *scope, refused *attempt) bool {
	later := false
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		if a.op.request != refused.op.request {
			continue
		}
		if a.acked() && a.sent <= refused.done {
			return false
		}
		later = later || a.sent > refused.done && a.mayClaim() && a.answer() != contract.AnswerRejected
	}
	row := ix.contract.Promise(contract.AfterRefusal)
	anew := row.Does == contract.Executes || row.Does == contract.Unstated || row.May(contract.Executes, int(refused.status))
	return later && (anew || sc.disturbed || len(sc.faults) > 0 || refused.answer() == contract.AnswerPreviousFailed)
}

// mayHaveFreedKey says whether a refusal may have retired an abandoned claim, so that a duplicate beside it has claimed the key by right.
func (ix *index) mayHaveFreedKey(sc *scope, refused *attempt) bool {
	if !ix.contract.StaleLooksFailed || refused.answer() != contract.AnswerPreviousFailed {
		return false
	}
	abandoned := sc.find(func(a *attempt) bool {
		return a.open() && time.Duration(refused.done-a.sent) >= ix.contract.StaleAfter
	})
	doneBefore := sc.find(func(a *attempt) bool { return a.acked() && a.done < refused.sent })
	claimedAfter := sc.find(func(a *attempt) bool {
		return a.done > refused.sent && a.mayClaim() && a.answer() != contract.AnswerRejected
	})
	return abandoned != nil && doneBefore == nil && claimedAfter != nil
}
