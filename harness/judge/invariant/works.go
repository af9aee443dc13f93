package invariant

import (
	"cmp"
	"iter"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file tells effect.Owners what each key has asked and was told. A scope is an owner, by its place in the index.

// Traffic has what a run has changed in the stores of its service.
type Traffic struct {
	Model   *effect.Model
	Changes iter.Seq[effect.Change]
}

// works is what the captured changes show about single keys. The zero value shows nothing.
type works struct {
	effect.Outcome
	ofRun  bool // the changes are those of a scenario
	judged bool // Outcome is set
}

// compareTraffic judges each key by itself. Only if that leaves something open are the totals compared.
func (ix *index) compareTraffic(in Input) effect.Comparison {
	if in.Traffic == nil {
		return in.Effects
	}
	ix.works.ofRun = true
	owners := effect.NewOwners(in.Traffic.Model)
	if owners == nil || ix.partial != "" || ix.interrupted || ix.limits.Loss.stated() {
		return in.Traffic.Model.CompareRun()
	}
	ix.noteRequests(in.Operations, owners)
	ix.noteSuccesses(in.Events, owners)
	expect := func(owner effect.Owner) effect.Expected { return ix.expectedOf(ix.scopes[owner]) }
	ix.works.Outcome, ix.works.judged = owners.Judge(in.Traffic.Changes, len(ix.scopes), expect), true
	if ix.works.Decided {
		return ix.works.Comparison
	}
	return ix.works.Locate(in.Traffic.Model.CompareRun())
}

// noteRequests gives each key the form of the request that has succeeded, or else of its first one.
func (ix *index) noteRequests(operations iter.Seq2[history.Operation, error], owners *effect.Owners) {
	for o := range operations {
		if ix.shelfOf(o.ID) != nil {
			continue
		}
		op := ix.operation(o.ID)
		if op == nil || op.place > 0 && op.request == op.scope.request {
			continue
		}
		sc := op.scope
		form := owners.NoteRequest(sc.number, o.Route, o.Key, o.Path, o.Body)
		acked := sc.firstSuccess()
		if acked == nil && op.place == 0 || acked != nil && acked.op.request == op.request {
			sc.form = form
		}
	}
}

func (ix *index) noteSuccesses(events iter.Seq2[history.Event, error], owners *effect.Owners) {
	for e := range events {
		if e.Attempt == nil || e.Attempt.Outcome != history.Returned {
			continue
		}
		op := ix.operation(e.Attempt.Op)
		if op == nil || op.scope.route == nil {
			continue
		}
		sc, route := op.scope, op.scope.route.ID
		if contract.Success(ix.answers.read(received(route, e.Attempt)).Status) {
			form := sc.form
			if sc.hasOtherRequests() { // it may get the stored answer of another one
				form = 0
			}
			owners.NoteSuccess(sc.number, route, form, e.Attempt.Body)
		}
	}
}

// expectedOf says how many executions the answers to a key stand for.
func (ix *index) expectedOf(sc *scope) effect.Expected {
	e := effect.Expected{Form: sc.form}
	acked := sc.firstSuccess()
	isOtherSuccess := func(a *attempt) bool { // a stored answer stands for no further execution
		return a.acked() && a.op.request != acked.op.request && (a.answer() != contract.AnswerReplay || acked.answer() == contract.AnswerReplay)
	}
	hasWork := sc.route == nil || sc.route.Evidence.Orders > 0 || sc.route.Evidence.Charge
	if sc.varied || !hasWork || acked != nil && sc.find(isOtherSuccess) != nil {
		e.Form = 0
	}
	mayExecute := 0
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		mayExecute += ones(a.open() || a.acked() && a.answer() != contract.AnswerReplay)
		e.Excused = e.Excused || a.op.once || a.op.special != nil && a.op.special.after != 0
	}
	e.Excused = e.Excused || ix.readings.guessed[sc] != nil
	switch {
	case !hasWork, len(sc.attempts()) == 0:
	case sc.mustExecuteOnce() && sc.failedOpen() && acked != nil:
		e.Least = max(1, sc.firstAnswers())
		e.Most, e.FailedOpen = max(e.Least, mayExecute), true
	case !sc.rulesApply(), e.Form == 0 && acked != nil:
		e.Most, e.FailedOpen, e.Refused = max(mayExecute, ones(acked != nil)), true, ones(acked == nil)
		e.Unclear = ones(acked == nil && mayExecute > 0)
	case acked != nil:
		e.Least, e.Most, e.Again = 1, 1, max(0, sc.firstAnswers()-1)
	case ix.isToldDone(sc):
		e.Least, e.Most = 1, 1
	case ix.isDenied(sc):
		e.Denied = 1
	case mayExecute > 0:
		e.Most, e.Unclear = 1, 1
	default:
		e.Refused = 1
	}
	return e
}

// firstSuccess prefers one that is no replay; nil if there is none.
func (s *scope) firstSuccess() *attempt {
	return cmp.Or(s.any(contract.AnswerFresh, contract.AnswerDone), s.any(contract.AnswerReplay))
}

// firstAnswers counts the successes without the marker of a replay, if the contract has such a marker.
func (s *scope) firstAnswers() int { return s.count(contract.AnswerFresh) }

func (ix *index) isToldDone(sc *scope) bool {
	told := sc.toldAlreadyDone()
	return told != nil && TrustsAlreadyDone(ix.contract, int(told.received))
}

// isDenied reports whether a failure was the last word on a key. An attempt beside it may have taken the key by right.
func (ix *index) isDenied(sc *scope) bool {
	return !sc.hasOtherRequests() && sc.find(func(a *attempt) bool {
		isBeside := func(b *attempt) bool { return b.open() && b.done >= a.sent }
		return a.class() == 4 && ix.wronglyRefuses(sc, a) && sc.find(isBeside) == nil
	}) != nil
}

// workOf is nil for a key that did as it was told, or whose work has no marks.
func (ix *index) workOf(sc *scope) *effect.Work { return ix.works.Works[sc.number] }

// isTraced reports whether rows show the executions of this very key.
func (ix *index) isTraced(sc *scope) bool {
	return ix.set.Orders != nil || ix.set.Audits != nil || ix.isCompared(sc) && !ix.works.Summed[sc.number]
}

// isCompared reports whether the controls explain the work of a key, by itself or in the sums of its route.
func (ix *index) isCompared(sc *scope) bool { return ix.works.judged && !ix.works.Open[sc.number] }
