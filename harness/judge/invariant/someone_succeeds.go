package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// What a 5xx must be like to show that it comes neither from an overload nor from a time limit of the service.
const (
	fewRequests  = 8                      // at most so many were under way with it
	failedSoon   = int64(time.Second)     // it came sooner than this
	failedKeys   = 3                      // at least so many keys got one, unless Limits.FailedKeys says otherwise
	failingShare = 0.25                   // so many other 5xx leave the result open
	leastWait    = int64(4 * time.Second) // a client has waited at least so long for an answer that did not come
	refusedShare = 0.5                    // so do so many keys whose action was refused,
	refusedLeast = 10                     // if they are no fewer than this: a scenario may have some refused on purpose
)

// someoneSucceeds judges runs without faults only. It leaves out
//
//   - what a client may have caused: keys of which a request was not sent whole, or whose client hung up, and malformed keys;
//   - errors for a locked database file, which only the test may run several processes on;
//   - keys of which a request was held for longer than locks last;
//   - keys that another user or endpoint has too: a system behind the service, such as a payment provider, may know them from there;
//   - requests that show how a situation is answered;
//   - a 5xx by which the contract refuses duplicates, or lets an action fail;
//   - a 503 with Retry-After while another request has the key, since the service means to put the duplicate off.
//
// A service may be overloaded by many requests, and then a 5xx proves nothing. Neither does one that came late, or while the machine was late.
var someoneSucceeds = Invariant{
	ID:      "someone-succeeds",
	Meaning: "Without a fault, one request succeeds for each new key, and no client gets a 5xx",
	Unit:    "answers",
	Minor:   true,
	judge: func(ix *index, res *checked) {
		w := ix.contract.Words()
		if len(ix.windows) > 0 {
			res.skipped = "the run has faults, and each may explain a failure"
			return
		}
		var failed []*attempt
		var unanswered []*attempt
		var refused *attempt // of the keys of which each request was refused
		keys, refusedKeys := 0, 0
		for _, sc := range ix.scopes {
			if last := sc.find(func(a *attempt) bool { return a.out == lost && a.done-a.sent >= leastWait }); last != nil {
				unanswered = append(unanswered, last)
			}
			outlived := slices.ContainsFunc(sc.holds, func(h hold) bool { return h.coversLockLifetime(ix.contract.StaleAfter) })
			if outlived || sc.erased || sc.unsent+len(sc.cut) > 0 || sc.find(func(a *attempt) bool { return !a.hasAnswer() }) != nil {
				continue
			}
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				if a.op.once || a.op.malformed {
					continue
				}
				res.countChecked()
				if ix.isErrorWithoutFault(a) && !slices.Contains(ix.set.LockedOut, a.ref()) {
					failed = append(failed, a)
				}
			}
			if len(sc.attempts()) > 0 && !sc.attempts()[0].op.once && sc.key != "" {
				keys++
				if sc.find(func(a *attempt) bool { return a.answer() != contract.AnswerRejected }) == nil {
					refused = &sc.attempts()[0]
					refusedKeys++
				}
			}
			if last := ix.findAllRefused(sc); last != nil {
				v := sc.violation(fmt.Sprintf("%s: each %s was told that another one has the key, and none was executed. The last was %s.",
					sc, w.Attempt, cmp.Or(last.settlement(), "answered "+last.describe())), last)
				v.Expected, v.Seen = "one of the "+w.Attempts+" succeeds", last.describe()
				v.Parts.Repeats = true
				v.Harm = fmt.Sprintf("All %s of an operation were refused as duplicates, and none was executed", w.Attempts)
				res.addViolation(v)
			}
		}
		enough := refusedKeys >= refusedLeast || ix.limits.FailedKeys == 1
		if enough && float64(refusedKeys) > refusedShare*float64(keys) {
			res.doubt = fmt.Sprintf("for %d of %d keys, all requests were refused (for example operation %d with %d), so this run tested little. Check request.body, the users' balances and the stock",
				refusedKeys, keys, refused.op.id, refused.received)
			if w.Consumer {
				res.doubt = fmt.Sprintf("%d of %d messages were dead-lettered, so this run tested little. Check message.body, and the log of the consumer", refusedKeys, keys)
			}
		}
		if len(failed) == 0 && len(unanswered) < failedKeys {
			ix.askIfAllUnclear(res)
			return
		}
		scopes := map[string]int{} // of each key
		for _, sc := range ix.scopes {
			scopes[sc.key]++
		}
		failed = slices.DeleteFunc(failed, func(a *attempt) bool { return a.op.scope.key != "" && scopes[a.op.scope.key] > 1 })

		var proven []*attempt // one for each key
		sent, done := ix.requestTimes()
		underWay := func(at int64) int {
			begun, _ := slices.BinarySearch(sent, at+1)
			ended, _ := slices.BinarySearch(done, at)
			return begun - ended
		}
		unproven := 0
		for _, a := range failed {
			late := slices.ContainsFunc(ix.stalls, func(s stall) bool { return s.to >= a.sent && s.from <= a.done })
			switch {
			case late || a.done-a.whole >= failedSoon || ix.slow(a) || max(underWay(a.sent), underWay(a.done)) > fewRequests:
				unproven++
			case len(proven) == 0 || proven[len(proven)-1].op.scope != a.op.scope:
				proven = append(proven, a)
			}
		}
		only5xx := res.doubt == "" && len(unanswered) < failedKeys // nothing else is in doubt
		switch {
		case len(proven) >= ix.limits.FailedKeys:
			for _, a := range proven {
				res.addViolation(ix.failure(a))
			}
		case w.Consumer && (len(proven) > 0 || len(unanswered) >= failedKeys || float64(unproven) >= failingShare*float64(res.looked)):
			res.doubt = fmt.Sprintf("%d deliveries were requeued or not settled although nothing failed: see the log of the consumer", len(failed)+len(unanswered))
		case len(proven) > 0:
			res.doubt = fmt.Sprintf("%d key(s) got a 5xx although nothing failed, such as a %d for operation %d: see the log of the service, and run it again", len(proven), proven[0].received, proven[0].op.id)
		case len(unanswered) >= failedKeys && len(ix.set.LeftOpen) > 0:
			res.doubt = fmt.Sprintf("under %d keys a request got no answer, such as operation %d. The service has left a transaction open, and others wait for its locks. Its last statement: %s",
				len(unanswered), unanswered[0].op.id, ix.set.LeftOpen[0])
		case unproven+len(unanswered) > 0 && ix.set.Deadlocks > 0:
			res.doubt = fmt.Sprintf("%d requests got a 5xx or no answer although nothing failed, and PostgreSQL ended %d deadlocks. Take locks in the same order in all requests, or repeat the transaction",
				unproven+len(unanswered), ix.set.Deadlocks)
		case len(unanswered) >= failedKeys:
			res.doubt = fmt.Sprintf("under %d keys a request got no answer although nothing failed, such as operation %d: see the log of the service", len(unanswered), unanswered[0].op.id)
		case float64(unproven) >= failingShare*float64(res.looked):
			res.doubt = fmt.Sprintf("%d of %d answers were 5xx although nothing failed: the service may be overloaded, or has a time limit that is too short for this machine", unproven, res.looked)
		}
		if only5xx && res.doubt != "" && !w.Consumer && ix.set.Deadlocks == 0 {
			ix.askIfOnlyAnswers(res, failed)
		}
		res.disturbed = len(proven) == 0 && len(ix.stalls) > 0 && len(ix.set.LeftOpen) == 0 && ix.set.Deadlocks == 0
	},
}

// askIfAllUnclear follows a run without a key to look at. If each has an answer of unknown meaning, that is the one question.
func (ix *index) askIfAllUnclear(res *checked) {
	isClear := func(sc *scope) bool {
		return len(sc.attempts()) > 0 && sc.find(func(a *attempt) bool { return a.answer() == contract.AnswerUnclear }) == nil
	}
	if res.looked == 0 && res.doubt == "" && len(ix.readings.questions) > 0 && !slices.ContainsFunc(ix.scopes, isClear) {
		res.doubt, res.asked = whyUnclear, true
	}
}

// askIfOnlyAnswers marks the doubt about 5xx answers that would be no more than a warning. Another stage may prove that one.
func (ix *index) askIfOnlyAnswers(res *checked, failed []*attempt) {
	if slices.ContainsFunc(failed, func(a *attempt) bool { return !ix.failure(a).OfAnswer }) {
		return
	}
	const check = "someone-succeeds"
	q := result.Question{Kind: result.Unfinished, Text: check + " could not be judged: " + res.doubt, WouldWarn: check}
	res.asked, res.questions = true, result.AddQuestions(res.questions, q)
}

// isErrorWithoutFault says whether an answer is a 5xx that the contract does not allow while nothing fails.
func (ix *index) isErrorWithoutFault(a *attempt) bool {
	if a.status/100 != 5 || a.allowed || !slices.Contains([]contract.Answer{contract.AnswerFailed, contract.AnswerStoreDown, contract.AnswerUnknown}, a.answer()) {
		return false
	}
	if a.putOff && a.op.scope.find(func(b *attempt) bool { return !b.putOff && b.sent <= a.done && b.done >= a.sent }) != nil {
		return false
	}
	return !slices.ContainsFunc([]contract.Situation{contract.Repeated, contract.SameInFlight, contract.OtherRequest, contract.OtherInFlight}, func(s contract.Situation) bool {
		return ix.contract.Refuses(s, int(a.status))
	})
}

// findAllRefused finds the last request of a key that was used by nobody, although each of its requests was refused because of another one.
func (ix *index) findAllRefused(sc *scope) (last *attempt) {
	if sc.key == "" || len(sc.orders)+len(sc.audits)+len(sc.charges)+len(sc.records) > 0 {
		return nil
	}
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		switch a.answer() {
		case contract.AnswerMismatch, contract.AnswerPreviousFailed:
			last = a
		case contract.AnswerInFlight, contract.AnswerRefused:
		default:
			return nil
		}
		if a.op.once {
			return nil
		}
	}
	if last == nil || slices.ContainsFunc(ix.scopes, func(other *scope) bool { return other != sc && other.key == sc.key }) {
		return nil // it may be in progress; or another user or endpoint has the key
	}
	return last
}

// requestTimes are the times at which requests were sent and had ended, in order. What a service still does for a client that hung up counts too.
func (ix *index) requestTimes() (sent, done []int64) {
	for _, sc := range ix.scopes {
		for _, list := range [][]attempt{sc.attempts(), sc.cut} {
			for i := range list {
				a := &list[i]
				end := a.done
				if !a.hasAnswer() {
					end += ix.margin()
				}
				sent, done = append(sent, a.sent), append(done, end)
			}
		}
	}
	slices.Sort(sent)
	slices.Sort(done)
	return sent, done
}

// failure is the counterexample of a 5xx. If another request had the key, it shows that one too, and how to accept the answer.
func (ix *index) failure(a *attempt) violation {
	sc := a.op.scope
	winner := sc.find(func(b *attempt) bool { return b != a && b.sent <= a.done && b.done >= a.sent && b.acked() })
	other := cmp.Or(winner, sc.find(func(b *attempt) bool { return b.done < a.sent && b.acked() }))
	v := sc.violation(fmt.Sprintf("%s: operation %d was %s, although nothing failed.", sc, a.op.id, a.answered()), other, a)
	v.Parts.Repeats = true
	if other != nil && !ix.contract.Consumer {
		addDetails(&v, accept(contract.Promise{Situation: contract.SameInFlight, Does: contract.Refuses, Status: []int{int(a.status)}}))
	}
	switch request := ix.contract.Words().Request; {
	case winner != nil:
		v.Harm = "The loser of a race between duplicates was " + a.answered()
	case other != nil:
		v.Harm = "A repeated " + request + " was " + a.answered()
	default:
		v.Harm = "A valid " + request + " was " + a.answered()
	}
	v.Harms = nameOfFailure("someone-succeeds", "server error")
	situation := contract.SameInFlight
	if winner == nil && other != nil {
		situation = contract.Repeated
	}
	succeeds := sc.find(func(b *attempt) bool { return b.acked() && b.op.request == a.op.request }) != nil
	v.OfAnswer = succeeds && (other == nil || ix.contract.Promise(situation).Does == contract.Unstated)
	v.Rows = exampleRows(sc.orderExecutions())
	v.Expected, v.Seen = "no 5xx without a fault", number(a.received)
	if ix.contract.Consumer {
		v.Expected, v.Seen = "no delivery fails without a fault", a.answered()
	}
	return v
}
