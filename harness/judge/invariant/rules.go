package invariant

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// claims is what has been sent so far, for one request, by attempts that may have taken the key.
type claims struct {
	claimers  int
	openSince int64 // first sent of those whose claim may stay open for good
	openUntil int64 // latest end of those whose claim ends with their answer
	agedOpen  bool  // one of the former is older than the stale threshold
	agedUntil int64 // the same as openUntil, of those older than the threshold
	failers   int
	executors int
}

// openAt says whether a claim may have been open at that time or later.
func (c *claims) openAt(sent int64) bool { return c.openSince != forever || c.openUntil >= sent }

// sweep is one pass over a key's attempts. Every rule asks for a cause that was sent before the answer came, so the attempts
// are taken by their end, and before each one those are counted in that were sent by then: two sorted lists, each walked once.
type sweep struct {
	*keyHistory
	byRequest claimsByRequest
	claimers  int
	retirers  int      // stale answers and open attempts: each may have retired a claim
	openOnes  int      // open attempts alone
	refused   int      // claimers whose answer was a refusal
	completed *attempt // first to end with a 2xx
	failed    *attempt // first to end with previous-failed
	occupied  *attempt // first to end with an answer that shows a record
	fresh     *attempt
	sent      int // attempts counted in
	aged      int // attempts counted in as older than the stale threshold
	steps     int // attempts touched, for the test that the work is linear
}

// judge applies the rules to one key and returns the first broken one, or nil. The work is linear in the attempts once they
// are sorted, whatever share of the outcomes is unknown.
func (l *keyHistory) judge() *ruleViolation {
	broken, _ := l.judgeCounts()
	return broken
}

// few is how many attempts most keys have at most.
const few = 16

func (l *keyHistory) judgeCounts() (broken *ruleViolation, steps int) {
	s := sweep{keyHistory: l}
	if l.executions > 1 {
		return &ruleViolation{rule: "it was executed " + number(l.executions) + " times"}, 0
	}
	byEnd := make([]int32, 0, few) // places of the attempts; those of equal ends in the order of sending
	for i := range l.attempts {
		byEnd = append(byEnd, int32(i))
	}
	slices.SortStableFunc(byEnd, func(a, b int32) int { return cmp.Compare(l.attempts[a].done, l.attempts[b].done) })
	for _, i := range byEnd {
		a := &l.attempts[i]
		s.steps++
		s.countIn(a.done)
		if b := s.rule(a); b != nil {
			return b, s.steps
		}
		if a.acked() && s.completed == nil {
			s.completed = a
		}
		if a.answer() == contract.AnswerFresh {
			s.fresh = a
		}
		if a.answer() == contract.AnswerPreviousFailed && s.failed == nil {
			s.failed = a
		}
		if a.recordSeen() && s.occupied == nil {
			s.occupied = a
		}
	}
	return s.oneOwner(), s.steps
}

// countIn counts every attempt sent by the moment, and every claim that has grown old by it.
func (s *sweep) countIn(until int64) {
	for ; s.aged < len(s.attempts) && s.attempts[s.aged].sent <= until-s.staleAfter; s.aged++ {
		s.steps++
		a := &s.attempts[s.aged]
		switch c := s.byRequest.of(a.op.request); {
		case !a.mayClaim():
		case s.mayEndInFlight(a):
			c.agedOpen = true
		default:
			c.agedUntil = max(c.agedUntil, a.done)
		}
	}
	for ; s.sent < len(s.attempts) && s.attempts[s.sent].sent <= until; s.sent++ {
		s.steps++
		a := &s.attempts[s.sent]
		if a.open() || a.answer() == contract.AnswerStale {
			s.retirers++
		}
		if a.open() {
			s.openOnes++
		}
		if !a.mayClaim() {
			continue
		}
		c := s.byRequest.of(a.op.request)
		s.claimers++
		c.claimers++
		if s.mayEndInFlight(a) {
			c.openSince = min(c.openSince, a.sent)
		} else {
			c.openUntil = max(c.openUntil, a.done)
		}
		if a.answer() != contract.AnswerFresh {
			c.failers++
		}
		if a.answer() == contract.AnswerRejected {
			s.refused++
		}
		if s.mayExecute(a) {
			c.executors++
		}
	}
}

// claimsByRequest are the claims of a key. As a rule a key has one request, which needs no map.
type claimsByRequest struct {
	some   bool
	first  uint64
	claims claims // of the first
	others map[uint64]*claims
}

var noClaims = claims{openSince: forever, openUntil: -1, agedUntil: -1}

func (r *claimsByRequest) of(request uint64) *claims {
	if !r.some {
		r.some, r.first, r.claims = true, request, noClaims
	}
	if request == r.first {
		return &r.claims
	}
	if r.others == nil {
		r.others = map[uint64]*claims{}
	}
	if r.others[request] == nil {
		c := noClaims
		r.others[request] = &c
	}
	return r.others[request]
}

// rule judges one answer by what may have caused it.
func (s *sweep) rule(a *attempt) *ruleViolation {
	if !a.hasAnswer() {
		return nil
	}
	broken := func(rule string, cause *attempt) *ruleViolation {
		return &ruleViolation{rule: rule, cause: cause, at: a}
	}
	c := s.byRequest.of(a.op.request)
	switch a.answer() {
	case contract.AnswerFresh:
		return s.freshRule(a)
	case contract.AnswerInFlight:
		open := c.openAt(a.sent)
		if s.claims.HideBody { // the claim may be of another request
			open = open || s.byRequest.claims.openAt(a.sent)
			for _, other := range s.byRequest.others {
				open = open || other.openAt(a.sent)
			}
		}
		if !open {
			return broken("no claim of the same request was open at that time", nil)
		}
		return s.ended(a)
	case contract.AnswerStale:
		if !c.agedOpen && c.agedUntil < a.sent {
			return broken("no claim of the same request was old enough", nil)
		}
		return s.ended(a)
	case contract.AnswerReplay:
		switch {
		case c.executors == 0:
			return broken("no attempt of the same request can have executed by then", nil)
		case s.completed != nil && (s.completed.body != a.body || s.completed.status != a.status):
			return broken("it differs from an earlier answer", s.completed)
		case s.failed != nil:
			return broken("the key had failed", s.failed)
		}
	case contract.AnswerPreviousFailed:
		switch {
		case c.failers == 0:
			return broken("no earlier attempt of the same request can have failed", nil)
		case s.completed != nil:
			return broken("the key had been completed", s.completed)
		case s.executions == 1:
			return broken("the rows say that it was executed", nil)
		}
	case contract.AnswerMismatch:
		if s.claimers == c.claimers {
			return broken("no other request can have taken the key by then", nil)
		}
		for _, known := range []*attempt{s.completed, s.failed} {
			if known != nil && known.done < a.sent && known.op.request == a.op.request {
				return broken("the key belongs to this very request", known)
			}
		}
	}
	return nil
}

// ended refuses answers of a record in flight after the key's fate was known.
func (s *sweep) ended(a *attempt) *ruleViolation {
	if s.completed != nil && s.completed.done < a.sent {
		return &ruleViolation{rule: "the key had been completed", cause: s.completed, at: a}
	}
	if s.failed != nil && s.failed.done < a.sent {
		return &ruleViolation{rule: "the key had failed", cause: s.failed, at: a}
	}
	return nil
}

// freshRule allows one execution, and none over a record that no other attempt can have retired.
func (s *sweep) freshRule(a *attempt) *ruleViolation {
	// A claim is retired by another attempt than its own, or goes with its worker.
	retirable := s.claims.EndWithWorker && s.openOnes > 0 ||
		s.retirers > s.openOnes || s.openOnes > 1 || s.openOnes == 1 && s.refused > 0
	switch b := s.occupied; {
	case s.fresh != nil:
		return &ruleViolation{rule: "it had been executed already", cause: s.fresh, at: a}
	case !s.mayExecute(a):
		return &ruleViolation{rule: "the rows say that another operation was executed", at: a}
	case s.completed != nil && s.completed.body != a.body:
		return &ruleViolation{rule: "its replay has another body", cause: s.completed, at: a}
	case s.failed != nil:
		return &ruleViolation{rule: "the key had failed", cause: s.failed, at: a}
	case b != nil && b.done < a.sent && !retirable:
		return &ruleViolation{rule: "the key was taken, and no request retired its record", cause: b, at: a}
	}
	return s.ended(a)
}
