package crashes

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// An answer that is only guessed to be a success may report the fault. If its work is missing, the client does what a
// user would do after an error, and tries again. Work that is still missing then is lost, whatever the answer meant.

// retryGuess does that for a crash point that has ended. end ends it once more.
func (x *crashRun) retryGuess(ctx context.Context, c explore.Case, p *endedPoint, beside explore.SideEffects, end func() error) (*invariant.Guess, error) {
	guess, unanswered := x.withoutGuesses(p.plays, beside)
	if guess == nil || !x.missesEffect(ctx, p.outcome) {
		return nil, nil
	}
	answered := p.plays
	p.plays = x.AskPastLimit(ctx, ctx, c, unanswered, x.Patience())
	if err := end(); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(p.plays, x.Succeeded) || !x.missesEffect(ctx, p.outcome) {
		return guess, nil
	}
	for i := range answered {
		copy(p.plays[i].Sent, answered[i].Sent)
	}
	var err error
	p.facts, p.outcome, err = x.ReadEvidence(ctx, c, p.plays, beside)
	return nil, err
}

// withoutGuesses returns the plays as if their successes had not arrived. The guess is nil if one of them is known.
func (x *crashRun) withoutGuesses(plays []explore.Play, beside explore.SideEffects) (guess *invariant.Guess, _ []explore.Play) {
	if isSlowStep(beside) || slices.ContainsFunc(beside.Plays, x.Succeeded) {
		return nil, nil
	}
	plays = slices.Clone(plays)
	for i := range plays {
		plays[i].Sent = slices.Clone(plays[i].Sent)
		for n, a := range plays[i].Sent {
			if !x.IsSuccess(a) {
				continue
			}
			guess = invariant.GuessAbout(&x.Contract.Meanings, rig.ReceivedAt(x.AnswerRoute(), a), n > 0)
			if guess == nil || a.DoneNS < beside.Events[0].Fault.AtNS {
				return nil, nil
			}
			a.Status, a.Received, a.Headers, a.Answer = 0, 0, nil, nil
			plays[i].Sent[n] = a
		}
	}
	return guess, plays
}

// missesEffect reports whether any work of the operation is missing.
func (x *crashRun) missesEffect(ctx context.Context, o schedule.Outcome) bool {
	if !x.Judge.NoExecutions && o.Executions == 0 {
		return true
	}
	if x.Window == nil {
		return false
	}
	x.SettleOthers(ctx, x.Window)
	with := x.Window.Others
	with.Done++
	isMissing := func(d effect.Difference) bool { return d.Class == effect.Effect && !d.More }
	return slices.ContainsFunc(x.Ops.Observer().CompareSoFar(ctx, with).Differences, isMissing)
}
