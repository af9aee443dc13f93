package invariant

import "github.com/idemstorm/idemstorm/harness/facts/contract"

// constraints are what a key's answers and rows say together about the attempt that owned its record. All times are ends or sendings of answers that show
// the record.
type constraints struct {
	request     uint64 // of the answers that show their own request's record
	own         bool   // there is such an answer
	conflict    bool   // such answers are of different requests
	foreign     map[uint64]bool
	seenBy      int64 // the record was there by then: the first end of an answer that shows it
	inFlightAt  int64 // it was in flight at that time or later: the last sending of an in-flight answer; -1 without one
	endedBy     int64 // it had ended by then: the first end of a replay or of previous-failed
	ended       bool
	fresh       *attempt
	mustExecute bool // a replay, a fresh answer or a row says so
	mustFail    bool
}

// oneOwner is the last rule, and a complete one where no claim can have been retired: then one attempt owned the record for good,
// and there must be one that meets all constraints. It took the key by the time the record was first seen, was still at work when
// it was last seen in flight, and had ended by the time that was first seen. Where claims may have been retired, the same is asked
// of the last owner, and only by what was seen once the key's fate was known.
func (s *sweep) oneOwner() *ruleViolation {
	c := s.constraints()
	if c.seenBy == forever && c.fresh == nil && s.executions != 1 {
		return nil
	}
	for i := range s.attempts {
		s.steps++
		if s.mayOwn(&s.attempts[i], c) {
			return nil
		}
	}
	if s.executions == 1 && c.seenBy == forever {
		return &ruleViolation{rule: "it was executed, but every answer says that it was not"}
	}
	return &ruleViolation{rule: "no attempt can have held the key so that all answers fit"}
}

// retirePossible says whether a claim may have been retired: an answer says so, or an answer that the client did not see may have, and there was
// time enough for a claim to go stale, or it goes with its worker.
func (l *keyHistory) retirePossible() bool {
	opened := false
	for i := range l.attempts {
		if l.attempts[i].answer() == contract.AnswerStale {
			return true
		}
		opened = opened || l.attempts[i].open()
	}
	return opened && (l.claims.EndWithWorker || l.lastDone()-l.attempts[0].sent >= l.staleAfter)
}

// lastDone is the end of the last attempt: what happens later shows in no answer.
func (l *keyHistory) lastDone() (last int64) {
	for i := range l.attempts {
		last = max(last, l.attempts[i].done)
	}
	return last
}

func (s *sweep) constraints() constraints {
	c := constraints{seenBy: forever, inFlightAt: -1, endedBy: forever, mustExecute: s.executions == 1}
	retired, decided := s.retirePossible(), int64(forever) // when the key's fate was decided for certain
	for i := range s.attempts {
		if a := &s.attempts[i]; a.isFinal() {
			decided = min(decided, a.done)
		}
	}
	for i := range s.attempts {
		s.steps++
		a := &s.attempts[i]
		answer := a.answer()
		if answer == contract.AnswerFresh {
			c.fresh, c.mustExecute = a, true
		}
		if !a.recordSeen() || retired && !a.isFinal() && a.sent <= decided {
			continue
		}
		c.seenBy = min(c.seenBy, a.done)
		if answer == contract.AnswerInFlight {
			c.inFlightAt = max(c.inFlightAt, a.sent)
		}
		switch {
		case answer == contract.AnswerInFlight && s.claims.HideBody: // it does not say of which request
			continue
		case answer == contract.AnswerMismatch:
			if c.foreign == nil {
				c.foreign = map[uint64]bool{}
			}
			c.foreign[a.op.request] = true
			continue
		case answer == contract.AnswerReplay:
			c.ended, c.mustExecute, c.endedBy = true, true, min(c.endedBy, a.done)
		case answer == contract.AnswerPreviousFailed:
			c.ended, c.mustFail, c.endedBy = true, true, min(c.endedBy, a.done)
		}
		c.conflict = c.conflict || (c.own && c.request != a.op.request)
		c.own, c.request = true, a.op.request
	}
	return c
}

// isFinal says whether the answer shows that the key's fate was decided for good.
func (a *attempt) isFinal() bool {
	return a.acked() || a.answer() == contract.AnswerPreviousFailed
}

// mayOwn says whether the attempt can have owned the record.
func (s *sweep) mayOwn(a *attempt, c constraints) bool {
	switch {
	case c.conflict, !a.mayClaim(), c.fresh != nil && a != c.fresh,
		c.own && a.op.request != c.request, c.foreign[a.op.request],
		a.sent > c.seenBy,
		c.mustExecute && !s.mayExecute(a),
		c.mustFail && (c.mustExecute || a.answer() == contract.AnswerFresh):
		return false
	}
	ends := c.endedBy
	if !a.open() && (!s.mayEndInFlight(a) || c.ended) {
		ends = min(ends, a.done)
	}
	return c.inFlightAt <= ends
}
