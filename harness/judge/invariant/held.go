package invariant

import (
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// hold is a time during which a request was held between two of its statements. It was in flight then, for certain.
type hold struct {
	history.Held
	op *operation
}

// String is a sentence for counterexamples.
func (h hold) String() string {
	where := "before " + cutText(h.Before)
	if h.Before == "" {
		where = "after " + cutText(h.After) + ", before its answer"
	}
	if h.Stall != "" {
		where += map[history.Stall]string{history.StallPause: ", with its process paused", history.StallKill: ", and its process was killed there"}[h.Stall]
	}
	return fmt.Sprintf("Operation %d was held %s.", h.op.id, where)
}

// longestText is how much of a statement a sentence shows, in characters.
const longestText = 80

func cutText(sql string) string {
	if runes := []rune(sql); len(runes) > longestText {
		return string(runes[:longestText-1]) + "…"
	}
	return sql
}

// judgeHeld looks at the requests that were sent while the first request of their key was held. Each may get the answer that the contract has for a key
// in flight. It may also wait, and it may be executed, if the first request was held before it had taken the key: then that one comes second.
func (ix *index) judgeHeld(p contract.Promise, res *checked) {
	if !slices.ContainsFunc(ix.scopes, func(sc *scope) bool { return len(sc.holds) > 0 }) {
		res.skipped = "no request could be stopped on its way, because none sent a statement through Idemstorm's proxies. Write slow_body, so that duplicates arrive while the first request is in progress"
	}
	waited := false
	for _, sc := range ix.scopes {
		for _, h := range sc.holds {
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				if a.op == h.op || a.op.spellingName() != p.Situation.Probe() || a.sent < h.FromNS || a.sent > h.UntilNS || !a.hasAnswer() {
					continue
				}
				mayBeReplay := a.done > h.UntilNS && !ix.failsAfterWait(p, sc, h, a)
				if p.Situation == contract.SameInFlight && p.Does == contract.Refuses && (mayBeReplay || contract.Success(a.status)) { // it shows nothing of a refusal
					waited = true
					continue
				}
				res.countChecked()
				if mayBeReplay || contract.Success(a.status) || unavailable(a) && !slices.Contains(p.Status, int(a.status)) {
					continue
				}
				later := ix.contract.Promise(contract.OtherRequest)
				switch {
				case p.Does == contract.Refuses && notRefused(p, a) == "":
				case p.Situation == contract.OtherInFlight && later.Does == contract.Refuses && notRefused(later, a) == "":
				default:
					res.addViolation(sc.wrongAnswer(p, fmt.Sprintf("%d %s", a.received, a.errorText().text), sc.firstOf(h.op), a))
				}
			}
		}
	}
	if waited && res.looked == 0 {
		res.hidden = "no duplicate was refused while its first request was at work: they wait for it, which you can state as in_flight: {does: waits}"
	}
}

// failsAfterWait reports whether a duplicate got an answer that is wrong after the success of the held request too. Then
// it does not matter whether that answer came before the end of the hold.
func (ix *index) failsAfterWait(p contract.Promise, sc *scope, h hold, a *attempt) bool {
	success := sc.find(func(first *attempt) bool { return first.op == h.op && first.acked() })
	if p.Situation != contract.SameInFlight || len(sc.faults) > 0 || sc.disturbed || success == nil {
		return false
	}
	return ix.refuses(sc, a) || a.class() == 5 && !unavailable(a)
}

// coversLockLifetime says whether the hold lasted about as long as a lock does. It began a moment after the request had taken its lock.
func (h hold) coversLockLifetime(lifetime time.Duration) bool {
	return lifetime > 0 && h.UntilNS-h.FromNS >= int64(lifetime)*3/4
}

// takenOver is the hold during which another request took the key over: the lock expired, and the request went on after the key had been in progress.
// nil if there is none.
func (s *scope) takenOver(lifetime time.Duration) *hold {
	for i := range s.holds {
		h := &s.holds[i]
		during := func(a *attempt) bool { return a.op != h.op && a.sent >= h.FromNS && a.done <= h.UntilNS }
		busy := s.find(func(a *attempt) bool { return during(a) && (!a.hasAnswer() || !a.answer().Final()) }) // also one that waited until its client gave up
		if !h.coversLockLifetime(lifetime) || busy == nil {
			continue
		}
		succeeded := func(a *attempt) bool { return during(a) && a.acked() && a.done > busy.done }
		// It got past the expired lock, and waited in the database for a row of the stalled request.
		caughtUp := func(a *attempt) bool {
			return h.Waiting > 0 && busy.hasAnswer() && a.op != h.op && a.sent > busy.done && a.done > h.UntilNS && h.UntilNS-a.sent > int64(lifetime)/8
		}
		if s.find(succeeded) != nil || s.find(caughtUp) != nil {
			return h
		}
	}
	return nil
}
