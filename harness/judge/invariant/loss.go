package invariant

import (
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// Loss is a weakened durability that a scenario states: of what was acknowledged, the last before one fault struck may be gone
// afterwards. The zero value states nothing, and then every acknowledged commit must survive everything.
type Loss struct {
	Fault  int           // the fault's place in the timeline, from 1
	Kind   string        // its kind
	Window time.Duration // what was acknowledged longer than this before the strike is safe
}

func (l Loss) stated() bool { return l.Fault > 0 }

func (l Loss) String() string {
	return fmt.Sprintf("orders that were confirmed up to %s before the %s may be lost", l.Window, l.Kind)
}

// crash is the fault of a stated loss, as it recorded itself: the database of afterwards is that of some moment in [safe, strike]. Nothing
// commits in [began, over].
type crash struct {
	safe, strike int64 // of the notes; -1 without one
	began, over  int64 // the old database was surely gone, and was surely alone until the end
}

// findCrash completes the crash, if the scenario states a loss and the fault struck. A crash that can have lost more than was stated is a doubt: what it
// lost beyond is no violation, but the run cannot be held.
func (ix *index) findCrash() {
	l := ix.limits.Loss
	if !l.stated() || ix.crash.safe < 0 || ix.crash.strike < ix.crash.safe {
		ix.crash = crash{safe: -1, strike: -1}
		return
	}
	ix.crash.began, ix.crash.over = forever, forever
	for _, w := range ix.windows {
		if w.id == l.Fault {
			ix.crash.began, ix.crash.over = w.began, w.healing
		}
	}
	if reach := time.Duration(ix.crash.strike - ix.crash.safe); reach > l.Window {
		ix.doubts = append(ix.doubts, fmt.Sprintf("this machine was too slow: the %s could lose orders of the last %s, but the scenario allows only %s",
			l.Kind, reach.Round(time.Millisecond), l.Window))
	}
}

// findSavedAnswers finds the answers from the time of the loss whose executions are there. A crash loses the end of the log and nothing before it: what was
// acknowledged before such a request was sent is in front of it in the log, and must be there too.
func (ix *index) findSavedAnswers() {
	if !ix.crash.known() {
		return
	}
	latest := ix.crash.safe
	for _, s := range ix.scopes {
		s.keep() // a crash marks the attempts, here and later
		for i := range s.attempts() {
			a := &s.attempts()[i]
			a.proven = ix.crash.mayLose(a) && s.executedBy(a)
			if a.proven {
				latest = max(latest, a.sent)
			}
		}
	}
	ix.crash.safe = latest
}

// executedBy says whether the rows show the very execution that the attempt was answered with: an order of its operation, and a record with its
// answer, which no other execution of the key has given.
func (s *scope) executedBy(a *attempt) bool {
	if a.answer() != contract.AnswerFresh || s.key == "" {
		return false
	}
	if s.find(func(b *attempt) bool { return b != a && b.answer() == contract.AnswerFresh && b.body == a.body }) != nil {
		return false
	}
	list := s.orderExecutions()
	return slices.ContainsFunc(list, func(e execution) bool { return e.op == a.op.id }) &&
		slices.ContainsFunc(s.records, func(r *evidence.Record) bool { return r.Body != "" && bodyHash([]byte(r.Body)) == a.body })
}

// known says whether there was a crash that a loss is stated for.
func (c crash) known() bool { return c.safe >= 0 }

// mayLose says whether the attempt was answered by the old database after the last safe moment, and before another database took over: what it did may
// be gone, unless it is proven to be there.
func (c crash) mayLose(a *attempt) bool {
	return c.known() && a.hasAnswer() && !a.proven && a.sent < c.began && a.done >= c.safe && a.done <= c.over
}

// splitAtCrash finds the keys that a stated loss has to explain, and divides each into what was before the crash and what came after. A key is divided only if
// it has an answer from the time of the loss, and either an acknowledged order of it is gone, or no single life of its record fits all answers and rows.
func (ix *index) splitAtCrash() {
	if !ix.crash.known() {
		ix.lives = ix.scopes
		return
	}
	for _, s := range ix.scopes {
		lost := ix.loseOrders(s)
		if !lost && s.unsafe > 0 && s.rulesApply() && s.route.Tier != contract.TierNone {
			l := ix.historyOf(s)
			lost = l.judge() != nil
		}
		if lost {
			ix.lives = append(ix.lives, ix.before(s), ix.after(s))
		} else {
			ix.lives = append(ix.lives, s)
		}
	}
}

// before is the key as the old database had it, up to its end. Its rows are gone, but what other systems recorded is not.
func (ix *index) before(s *scope) *scope {
	half := *s
	half.whole, half.gone = s, true
	half.details = new(*s.details)
	half.orders, half.audits, half.replays, half.records, half.loose = nil, nil, nil, nil, nil
	for _, a := range s.attempts() {
		switch {
		case a.sent >= ix.crash.began:
		case a.done <= ix.crash.over:
			half.loose = append(half.loose, a)
		case a.mayClaim():
			half.loose = append(half.loose, a.unknown())
		}
	}
	return &half
}

// after is the key as the new database has it. What was answered while everything was still safe has survived. What was answered later may have survived:
// if it may have written, it counts as a request without an answer; if it only read, it says nothing about the new database.
func (ix *index) after(s *scope) *scope {
	half := *s
	half.whole, half.loose = s, nil
	for _, a := range s.attempts() {
		switch {
		case !a.unsafe:
			half.loose = append(half.loose, a)
		case a.mayClaim():
			half.loose = append(half.loose, a.unknown())
		}
	}
	return &half
}

// unknown is the attempt as if its answer had never come.
func (a attempt) unknown() attempt {
	a.out, a.means, a.status, a.body = lost, meaningOf(contract.AnswerUnknown), 0, 0
	return a
}

// includes says whether the operation is of this scope, or of the whole that this is a half of.
func (s *scope) includes(op *operation) bool {
	return op.scope == s || (s.whole != nil && op.scope == s.whole)
}
