package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file words what the owners of transactions show about one key.

// ownedExecutions are those of a key that has several, or was denied.
func (ix *index) ownedExecutions(sc *scope) (list []execution) {
	if w := ix.workOf(sc); w != nil {
		for _, e := range w.Executions {
			list = append(list, execution{id: e.Transaction, rows: []source{{owned: rowOfExample(e.Example)}}})
		}
	}
	return list
}

func rowOfExample(e effect.Example) *history.Row {
	return &history.Row{Table: e.Table, In: e.Table, ID: e.Row, Fields: e.Values}
}

// judgeOwned is at-most-once for a key whose evidence shows nothing wrong.
func (ix *index) judgeOwned(sc *scope, res *checked) {
	w := ix.workOf(sc)
	switch {
	case w != nil && w.Doubled:
		if !(effect.Change{Store: w.Executions[0].Store}).Leaves() { // its difference has the words for those
			res.addViolationIn(sc.faults, withWorstPlace(sc.executedOften(ix.ownedExecutions(sc), w.Place), w.Surplus))
		}
	case w != nil && len(w.Executions) > 1 && sc.failedOpen():
		res.countFailedOpen(sc)
	case ix.works.ofRun && sc.firstAnswers() > 1 && !sc.expiring && !sc.varied && !ix.limits.Loss.stated():
		ix.judgeFirstAnswers(sc, res)
	}
}

func (s *scope) executedOften(list []execution, at effect.Place) violation {
	n, rows := len(list), exampleRows(list)
	harm, shown := harmOfExecutions(n, rows[0]), listIDs(rows)
	if at.Column != "" {
		harm, shown = fmt.Sprintf("One operation changed %s %d times", at, n), "each time it changed "+at.String()
	}
	if list[0].id != "" {
		var ids []string
		for _, e := range list[:len(rows)] {
			ids = append(ids, e.id)
		}
		shown += ", in the transactions " + strings.Join(ids[:len(ids)-1], ", ") + " and " + ids[len(ids)-1]
	}
	v := s.violation(fmt.Sprintf("%s was executed %d times: %s.", s, n, shown), s.attemptsOf(list)...)
	v.Rows, v.Expected, v.Seen = rows, "at most 1 execution", fmt.Sprintf("%d executions", n)
	v.Harm, v.Harms = harm, result.Doubled(at.String())
	return v
}

// judgeFirstAnswers counts the executions that have left no marks. A replay repeats the first answer, so two
// different ones are two executions. Equal ones are, if the sums of the route have too much.
func (ix *index) judgeFirstAnswers(sc *scope, res *checked) {
	first := sc.any(contract.AnswerFresh)
	inSums := slices.IndexFunc(ix.effects.Differences, func(d effect.Difference) bool {
		return d.Class == effect.Effect && d.More && d.During != effect.Refusal && d.Route == sc.endpoint
	})
	if ix.isTraced(sc) && inSums < 0 { // its rows show one execution
		return
	}
	second := sc.find(func(a *attempt) bool {
		return a.answer() == contract.AnswerFresh && a != first && a.op.request == first.op.request &&
			(a.body != first.body || inSums >= 0 || sc.failedOpen())
	})
	switch {
	case second == nil:
	case sc.failedOpen():
		res.countFailedOpen(sc)
	default:
		v := sc.violation(fmt.Sprintf("%s got %d first answers, and each stands for an execution.", sc, sc.firstAnswers()), first, second)
		v.Harm, v.Expected = "One operation got several first answers", "1 first answer, and then its replays"
		v.Seen, v.Harms = fmt.Sprintf("%d first answers", sc.firstAnswers()), result.Doubled("answers")
		if inSums >= 0 {
			d := ix.effects.Differences[inSums]
			v.Harm, _, _ = describeHarm(d)
			v.Harms = nameOfDifference(d)
		}
		res.addViolationIn(sc.faults, v)
	}
}

// judgeOwnedLoss is acked-durable for a key whose evidence shows nothing wrong.
func (ix *index) judgeOwnedLoss(sc *scope, res *checked) {
	w := ix.workOf(sc)
	told := sc.find(func(a *attempt) bool { return a.acked() || a.already })
	switch {
	case w != nil && w.MixUp != nil:
		res.addViolationIn(sc.faults, ix.mixedUp(sc, w.MixUp))
	case w != nil && w.Lost:
		v := sc.violation(fmt.Sprintf("%s was %s, but it has changed nothing in %s.", sc, told.answered(), w.Place), sc.find((*attempt).open), told)
		v.Harm, v.Harms, v.Expected, v.Seen = harmOfLoss(told, w.InPart), result.Lost(w.Place.String()), "exactly 1 execution", "no execution"
		if told.already {
			v.Harm = harmOfLostRetry
		}
		res.addLoss(sc, v)
	case told != nil && sc.hasTier(contract.TierOpen) && sc.failedOpen() && ix.effects.Declared.NoEvidence && !ix.isTraced(sc) &&
		!(ix.isCompared(sc) && ix.contract.Marker.Stated()):
		res.doubt = "no row or answer ties the work of " + sc.endpoint + " to its key, so work that is lost while its key store is away " +
			"cannot be seen. Write evidence.executions"
	}
}

func (ix *index) mixedUp(sc *scope, m *effect.MixUp) violation {
	other, where, name := ix.scopes[m.Of], "its answer", "answer"
	if m.Row != nil {
		where, name = m.Place.String()+" of its row", m.Place.String()
	}
	first := func(s *scope) *attempt { return s.find(func(*attempt) bool { return true }) }
	v := sc.violation(fmt.Sprintf("%s has %q in %s. Only key %s has sent that value.", sc, shorten(m.Value), where, other.key),
		first(sc), first(other))
	v.Harm, v.Harms, v.Shared = "A request got a value of another request in "+where, result.Wrong(name), true
	v.Expected, v.Seen = "the value of its own request", shorten(m.Value)
	if m.Row != nil {
		v.Rows = rowsOf(*rowOfExample(*m.Row))
	}
	return v
}
