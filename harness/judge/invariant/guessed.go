package invariant

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// After a fault, an answer that is only guessed to be a success proves neither lost work nor a wrong replay.

// Guess is such an answer.
type Guess struct {
	Doubt  contract.Doubt `json:"doubt"`
	Status int            `json:"status"`
	// The values of the field answers that settle it.
	AsSuccess string `json:"as_success"`
	AsEither  string `json:"as_either"`
}

// GuessAbout is nil if an answer is known to be a success. A retry that is answered like a repetition is told that its
// work is done.
func GuessAbout(m *contract.Meanings, a contract.Received, isRetry bool) *Guess {
	doubt := contract.DoubtAbout(m, a)
	if doubt == contract.NoDoubt || doubt == contract.LikeRepetition && isRetry {
		return nil
	}
	return &Guess{doubt, a.Status, m.Declaration(a, meansSuccess), m.Declaration(a, "success_or_error")}
}

// question recommends nothing, since a service that ignores an error gives the same answer.
func (g *Guess) question() result.Question {
	return result.Question{
		Kind: result.UndeclaredAnswer, Place: "answers: " + g.AsEither, Owner: "answers",
		Text: fmt.Sprintf("after a fault, a request got %d without its work. It is not known whether that answer reports the error.", g.Status),
		Fixes: []result.Fix{
			{If: "the user sees an error, as in a flash message", Field: "answers", Value: g.AsEither},
			{If: "it always means success, so that work was lost", Field: "answers", Value: g.AsSuccess},
		},
	}
}

// addGuess accounts for a guessed success that came without its work. g may be nil.
func (j *Judgement) addGuess(g *Guess) {
	switch {
	case g == nil:
	case g.Doubt.AsksUser():
		j.ask(g.question())
	case g.Doubt == contract.PageForRedirect:
		j.Assumed = addLine(j.Assumed, contract.AssumedOfPages)
	}
}

// doubtGuesses treats a guess like a lost answer if a retry was told something else, and notes the keys that have no
// other success.
func (ix *index) doubtGuesses(in Input) {
	guesses := ix.findGuesses(in)
	if len(guesses) == 0 {
		return
	}
	ix.readings.guessed = map[*scope]*Guess{}
	for _, sc := range ix.scopes {
		isKnown := func(a *attempt) bool { return a.acked() && guesses[a.ref()] == nil }
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			corrects := func(b *attempt) bool { return isKnown(b) && b.op == a.op && b.sent >= a.done && b.body != a.body }
			switch g := guesses[a.ref()]; {
			case g == nil:
			case sc.find(corrects) != nil:
				a.reread(lost, contract.AnswerUnclear, 0)
			case !in.retriesGuesses && sc.find(isKnown) == nil:
				ix.readings.guessed[sc] = g
			}
		}
	}
}

// Faults are those of a run.
type Faults struct{ timeline faultTimeline }

// FaultsOf leaves the errors of a history to its other readers.
func FaultsOf(events iter.Seq2[history.Event, error]) (f Faults) {
	for e := range events {
		if e.Fault != nil {
			f.timeline.add(e.Fault)
		}
	}
	return f
}

// MayHaveMet reports whether a fault can explain the answer of an attempt. A first attempt may meet a broken
// connection long after its fault.
func (f Faults) MayHaveMet(sent, done int64, isRetry bool) bool {
	return slices.ContainsFunc(f.timeline, func(w window) bool { return done >= w.struck && (!isRetry || sent <= w.healed) })
}

// MayHaveMetOutage reports whether the key store may have been away for an attempt. A pool may hold broken connections
// for a while.
func (f Faults) MayHaveMetOutage(sent, done int64) bool {
	return slices.ContainsFunc(f.timeline, func(w window) bool { return w.store && w.overlaps(sent, done, int64(time.Second)) })
}

// findGuesses reads the history again, because the index keeps no bodies.
func (ix *index) findGuesses(in Input) map[history.Ref]*Guess {
	if len(ix.windows) == 0 || len(ix.contract.Meanings.Executed) == 0 {
		return nil
	}
	guesses := map[history.Ref]*Guess{}
	for e := range in.Events {
		if e.Attempt == nil || ix.operation(e.Attempt.Op) == nil {
			continue
		}
		sc, ref := ix.operation(e.Attempt.Op).scope, history.Ref{Op: e.Attempt.Op, N: e.Attempt.N}
		a := sc.find(func(a *attempt) bool { return a.ref() == ref })
		if a == nil || !a.acked() || sc.route == nil || sc.varied {
			continue
		}
		isRetry := a.sent >= sc.attempts()[0].done
		if !(Faults{ix.windows}).MayHaveMet(a.sent, a.done, isRetry) {
			continue
		}
		if g := GuessAbout(&ix.contract.Meanings, received(sc.route.ID, e.Attempt), isRetry); g != nil {
			guesses[ref] = g
		}
	}
	return guesses
}

// doubtLostEffects lets each guess explain the missing work of one operation in the totals of a run.
func (ix *index) doubtLostEffects() {
	var guesses []*Guess
	for _, sc := range ix.scopes {
		switch g := ix.readings.guessed[sc]; {
		case g == nil:
		case g.Doubt == contract.PageForRedirect:
			ix.readings.assumed = addLine(ix.readings.assumed, contract.AssumedOfPages)
		case ix.set.Orders != nil && sc.route.Evidence.Orders > 0 && len(sc.orders) == 0: // the totals expect nothing of it
		case g.Doubt.AsksUser():
			guesses = append(guesses, g)
		}
	}
	ix.effects.doubtLosses(guesses)
}

// doubtLosses turns the losses that some guesses can explain into a question. Larger ones remain violations.
func (v *effectVerdict) doubtLosses(guesses []*Guess) {
	left := slices.DeleteFunc(slices.Clone(v.lost), func(d effect.Difference) bool { return d.Undone <= len(guesses) })
	if len(guesses) == 0 || len(left) == len(v.lost) {
		return
	}
	v.lost = left
	v.violations[idAckedDurable] = judgeEffects(effect.Comparison{Differences: left, Declared: v.Declared}).violations[idAckedDurable]
	v.ask(idAckedDurable, guesses[0].question())
}

// askAboutGuess follows a key that has a guessed success, and no execution.
func (res *checked) askAboutGuess(g *Guess) {
	if g.Doubt.AsksUser() && len(res.questions) < mostLines {
		res.questions = result.AddQuestions(res.questions, g.question())
		res.doubt, res.asked = whyUnclear, true
	}
}
