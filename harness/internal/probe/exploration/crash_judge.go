package exploration

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// judgePoint ends and judges a crash point whose key has settled. It returns explore.ErrRepeat if it must run again.
func (x *crashRun) judgePoint(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) (schedule.Outcome, error) {
	p, err := x.endPoint(ctx, c, plays, beside)
	if x.askIfSessionIsLost(c) {
		return schedule.Outcome{}, ctx.Err()
	}
	if err != nil {
		return p.outcome, err
	}
	all := slices.Concat(beside.Plays, p.plays)
	if x.doubtsAgeing(ctx, p.facts, all, p.outcome.Executions) || x.endsParking(ctx, p.facts, all, p.outcome.Executions) {
		return p.outcome, explore.ErrRepeat
	}
	var found operation.Finding
	// Only the changes show that the end of a lease may have doubled a call.
	if x.observer.Active() && (x.needsChanges(p.facts) || x.observer.Model().MayRekey(x.ops.Changes(ctx))) {
		found.Places = x.addChanges(ctx, p.ended, &p.facts, all, &p.outcome)
	} else {
		found.Places = x.guessedCalls(c, p.facts)
	}
	if err := ctx.Err(); err != nil { // what an interruption has cut short is not judged
		return p.outcome, err
	}
	judged := x.judgeFacts(p.facts)
	found.Violated = judged.Violated
	if again, err := x.ops.Confirm(ctx, found); again || err != nil {
		return p.outcome, cmp.Or(err, explore.ErrRepeat)
	}
	p.outcome.Violated = x.keepSchedule(p.facts, judged)
	return p.outcome, nil
}

// endedPoint is what a crash point has left.
type endedPoint struct {
	plays   []explore.Play
	ended   operation.Result
	facts   invariant.ScheduleFacts
	outcome schedule.Outcome
}

// endPoint waits for the work of a crash point, and reads its evidence. Unfinished work is an error that ends the
// crash points, unless work is doubled already.
func (x *crashRun) endPoint(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) (p endedPoint, err error) {
	p.plays = slices.Clone(plays)
	end := func(expected []explore.Play, fault *operation.Fault) (err error) {
		p.ended, err = x.endTrial(ctx, expected, fault)
		if err == nil {
			p.facts, p.outcome, err = x.readEvidence(ctx, c, p.plays, beside)
		}
		return err
	}
	fault := x.describeFault(beside.Events[0].Fault.Name)
	if err := end(plays, fault); err != nil {
		return p, err
	}
	unfinished := p.ended.Unfinished
	if x.mayHoldMessage(ctx, plays[0], p.outcome, fault.Name) {
		if err := fault.Restart(ctx); err != nil {
			return p, err
		}
		if err := end(nil, nil); err != nil {
			return p, err
		}
	}
	if unfinished != nil && p.outcome.Executions <= 1 && len(p.facts.Calls) <= 1 {
		return p, unfinished
	}
	guess, err := x.retryGuess(ctx, c, &p, beside, func() error { return end(p.plays, nil) })
	if err != nil {
		return p, err
	}
	defer func() { p.facts.Guess = guess }() // each end reads the facts anew
	if sent := p.plays[0].Sent; x.isCostly(p.facts) || !contract.Success(sent[len(sent)-1].Status) {
		return p, nil
	}
	err = x.retryUnlessItHides(ctx, c, &p, func() error { return end(nil, nil) })
	return p, err
}

func (x *crashRun) describeFault(name string) *operation.Fault {
	return &operation.Fault{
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
	if !x.bed.Target.Consumes() || isKill(fault) || play.Sent[len(play.Sent)-1].Status != contract.StatusAcknowledged {
		return false
	}
	if !x.judge.NoExecutions {
		return o.Executions == 0
	}
	return x.window != nil && x.observer.Lacks(ctx, 1+x.window.others.Done)
}
