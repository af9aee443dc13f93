package crashes

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// judgePoint concludes a crash point whose key has settled.
func (x *crashRun) judgePoint(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) (schedule.Outcome, error) {
	var p endedPoint
	var judged invariant.Judgement
	hasLostSession := sync.OnceValue(func() bool { return x.askIfSessionIsLost(c) })
	sent := x.SentBy(plays)
	sent.Fault = x.describeFault(beside.Events[0].Fault.Name)
	judge := func(ctx context.Context, ended operation.Result) (found operation.Finding, err error) {
		p, err = x.readPoint(ctx, c, plays, beside, ended)
		if err != nil || hasLostSession() {
			return found, cmp.Or(err, errSessionLost)
		}
		if p.isHasty {
			return operation.Finding{Hasty: true}, nil
		}
		if x.RepeatsKnownError(p.plays, p.isLikeRepetition || slices.ContainsFunc(slices.Concat(beside.Plays, p.plays), x.Succeeded)) {
			p.facts.Recovery = 0
		}
		if p.facts.Stored = x.Observer.Active() && x.storedKey != "" && x.storedKey == c.Key && x.IsOpen(p.plays[0]); p.facts.Stored {
			p.facts.Recovery, x.storedKey = min(p.facts.Recovery, rig.LongEnough), ""
		}
		p.facts.StruckJob = x.Stage.ActingProcess() != nil
		all := slices.Concat(beside.Plays, p.plays)
		if x.DoubtsAgeing(ctx, x.Rig, p.facts, all, p.outcome.Executions) || x.endsParking(ctx, x, p.facts, all, p.outcome.Executions) {
			return operation.Finding{Hasty: true}, nil
		}
		found.Places, err = x.comparePoint(ctx, c, &p, all)
		if err != nil {
			return found, err
		}
		judged = x.JudgeFacts(p.facts)
		found.Violated = judged.Violated
		return found, nil
	}
	_, err := x.Ops.Conclude(ctx, operation.Trial, sent, judge)
	if hasLostSession() { // that explains any error too
		return schedule.Outcome{}, ctx.Err()
	}
	if err == nil {
		p.outcome.Violated, p.outcome.Asked = x.KeepSchedule(p.facts, judged), askedAboutCalls(judged.Questions)
	}
	return p.outcome, err
}

// concludeHasty ends a crash point that a shortcut has left without a verdict.
func (x *crashRun) concludeHasty(ctx context.Context) error {
	_, err := x.Ops.Conclude(ctx, operation.Trial, operation.Sent{}, func(context.Context, operation.Result) (operation.Finding, error) {
		return operation.Finding{Hasty: true}, nil
	})
	return err
}

var errSessionLost = errors.New("the session of the request has ended with its process")

// comparePoint returns the places at which a crash point differs from the controls.
func (x *crashRun) comparePoint(ctx context.Context, c explore.Case, p *endedPoint, all []explore.Play) (places []effect.Place, _ error) {
	// Only the changes show that the end of a lease may have doubled a call.
	if x.Observer.Active() && (x.NeedsChanges(p.facts) || x.Window != nil && x.Window.Misled != 0 || x.Observer.Model().MayRekey(x.Ops.Changes(ctx))) {
		places, _ = x.AddChanges(ctx, p.ended, &p.facts, all, &p.outcome)
	} else {
		places = x.GuessedCalls(c, p.facts)
		p.facts.Unjudged = x.UnjudgedChanges(p.ended)
	}
	return places, ctx.Err() // what an interruption has cut short is not judged
}

// readPoint reads the evidence of a crash point, and sends its last retries. Unfinished work is an error that ends the
// crash points, unless work is doubled already.
func (x *crashRun) readPoint(
	ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects, ended operation.Result,
) (p endedPoint, err error) {
	p.plays, p.ended = slices.Clone(plays), ended
	end := func(expected []explore.Play) (err error) {
		p.ended, err = x.AwaitWork(ctx, expected)
		if err == nil {
			p.facts, p.outcome, err = x.ReadEvidence(ctx, c, p.plays, beside)
		}
		return err
	}
	fault := x.describeFault(beside.Events[0].Fault.Name)
	p.facts, p.outcome, err = x.ReadEvidence(ctx, c, p.plays, beside)
	if err != nil {
		return p, err
	}
	unfinished := p.ended.Unfinished
	if x.mayHoldMessage(ctx, plays[0], p.outcome, fault.Name) {
		if err := fault.Restart(ctx); err != nil {
			return p, err
		}
		if err := end(nil); err != nil {
			return p, err
		}
	}
	if unfinished != nil && p.outcome.Executions <= 1 && len(p.facts.Calls) <= 1 {
		return p, unfinished
	}
	if err := x.outwaitMisleading(ctx, c, &p, beside, func() error { return end(p.plays) }); err != nil {
		return p, err
	}
	guess, err := x.retryGuess(ctx, c, &p, beside, func() error { return end(p.plays) })
	if err != nil {
		return p, err
	}
	defer func() { p.facts.Guess, p.facts.LikeRepetition = guess, p.isLikeRepetition }() // each end reads the facts anew
	if sent := p.plays[0].Sent; x.IsCostly(p.facts) || !contract.Success(sent[len(sent)-1].Status) {
		return p, nil
	}
	err = x.madeUpFor.retryUnlessItHides(ctx, x, c, &p, func() error { return end(nil) })
	return p, err
}

func (x *crashRun) describeFault(name string) *wait.Fault {
	return &wait.Fault{
		Name: name, Kills: isKill(name), LeavesDoubt: slices.Contains(leaveDoubt, name),
		Restart: func(ctx context.Context) error { return cmp.Or(x.killStruck(ctx), x.restartStruck(ctx)) },
	}
}

// leaveDoubt are the faults after which a job cannot know whether its step was carried out, and may repeat it later.
var leaveDoubt = []string{"cut-after", "cut-in-flight", "answer-too-late", "answers-lost"}

func isKill(fault string) bool { return strings.HasPrefix(fault, "kill-server") }

// mayHoldMessage reports whether a consumer has outlived a fault and acknowledged a message whose work is missing. A
// timer may publish a copy at any later time, and no wait shows that none will. So the consumer is killed: what is
// missing then is lost.
func (x *crashRun) mayHoldMessage(ctx context.Context, play explore.Play, o schedule.Outcome, fault string) bool {
	if !x.Bed.Target.Consumes() || isKill(fault) || play.Sent[len(play.Sent)-1].Status != contract.StatusAcknowledged {
		return false
	}
	if !x.Judge.NoExecutions {
		return o.Executions == 0
	}
	return x.Window != nil && x.Observer.Lacks(ctx, 1+x.Window.Others.Done)
}
