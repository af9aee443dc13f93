package operation

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// errQueued is what End reports if a job library or a broker still has work.
const errQueued = UnfinishedError("the service has queued work for itself, and has not finished it. " +
	"If that takes longer, write effects_within: 1m")

// End waits for the work of the open operation, and reads its changes. The window of a trial or of Traffic stays
// open, so further attempts may follow. A trial or a control with a job left in its queue cannot pass.
func (r *Runner) End(ctx context.Context, p Purpose, sent Sent) (ended Result, err error) {
	r.note(func(p *progress) { ended.took = time.Since(p.opened) })
	if err := r.Limited(); err != nil && p != Load { // nobody may judge what a limit has cut short
		return ended, err
	}
	if p == WarmUp {
		r.endWarmUp(ctx, sent)
		return ended, ctx.Err()
	}
	began := time.Now()
	switch {
	case p == Load:
		ended.Unfinished, err = r.awaitLoad(ctx, sent)
	case p == Reference:
		r.watchReference(ctx, sent)
	case sent.MayNeverEnd:
		r.awaitFailing(ctx, p)
	case sent.Fault != nil && r.holdsJobs():
		ended.Unfinished = r.awaitRecovery(ctx, sent)
	default:
		ended.Unfinished = r.awaitWork(ctx, p, sent)
	}
	if p != Load { // an interrupted run is still judged
		err = ctx.Err()
		ended.took += time.Since(began)
	}
	if err == nil && sent.Inspect != nil {
		err = sent.Inspect(ctx)
	}
	if err != nil {
		return ended, err
	}
	r.noteEnd(p, sent, ended.Unfinished)
	if p.isControl() || p == Load && sent.Traffic == nil { // the next window follows without a gap
		ended.Window = r.take(ctx, effect.Tested)
	} else {
		ended.Window = r.Changes(ctx)
	}
	if r.observer.Active() {
		r.observer.NoteForeignRecords(ended.Window, p == Trial && !r.crashing)
	}
	if p == Together {
		ended.Rows, ended.Drawn, err = r.undo(ctx)
	}
	return ended, err
}

// endWarmUp runs the jobs that Begin has paused. Other work gets its time before the next window opens.
func (r *Runner) endWarmUp(ctx context.Context, sent Sent) {
	if r.holdsJobs() {
		r.runUsualJobs(ctx, sent)
	}
	r.note(func(p *progress) { p.contiguous = false })
}

// awaitWork waits for the facts that end the work, and for silence where no fact does.
func (r *Runner) awaitWork(ctx context.Context, p Purpose, sent Sent) (unfinished error) {
	silence, answered := r.silence(p), time.Now()
	if !r.holdsJobs() {
		end := tracker.End{AtLeast: silence}
		if sent.Enough != nil {
			end = r.untilEnough(p, func() bool { return !sent.Enough(r.Changes(ctx)) })
		}
		return r.awaitFreely(ctx, end)
	}
	work := r.runUsualJobs(ctx, sent)
	switch {
	case sent.OtherRoutes:
		return r.awaitFreely(ctx, tracker.End{AtLeast: max(silence, service.Promptly)})
	case p.isControl() && !sent.Executed: // a repetition may cause work that no known job does
		return r.awaitFreely(ctx, tracker.End{AtLeast: max(r.lag()-time.Since(answered), moment)})
	case p.isControl():
		return r.awaitFreely(ctx, tracker.End{AtLeast: moment})
	case work == explore.WorkQueued:
		return r.awaitFreely(ctx, tracker.End{})
	}
	return nil
}

// awaitFailing gives jobs that may fail for ever only as long as the latest work takes.
func (r *Runner) awaitFailing(ctx context.Context, p Purpose) {
	waiting, cancel := context.WithTimeout(ctx, latest)
	defer cancel()
	r.AwaitQueues(waiting)
	_ = service.Pause(ctx, r.silence(p)) // End asks ctx
}

// awaitFreely lets the jobs run by themselves, and waits for their queues and for the other signs of an end.
func (r *Runner) awaitFreely(ctx context.Context, end tracker.End) (unfinished error) {
	if r.stage != nil {
		r.stage.ResumeJobs()
	}
	end.Queues = r.bed
	if seen, _ := end.Await(ctx); seen.Queued > 0 { // the caller asks ctx
		return errQueued
	}
	return nil
}

func (r *Runner) noteEnd(purpose Purpose, sent Sent, unfinished error) {
	r.note(func(p *progress) {
		p.phase = finished
		if sent.Enough != nil || purpose == Candidate {
			p.phase = seenEnough
		}
		p.contiguous = purpose.isControl()
	})
	if !r.observer.Active() {
		return
	}
	if errors.Is(unfinished, errQueued) && (purpose == Trial || purpose.isControl()) {
		r.observer.Missing(errQueued.Error())
	}
	if purpose.isControl() {
		r.observer.NoteQueues()
	}
}

// Settle waits for the work of operations that no End has awaited, so that it cannot fall into a later window.
func (r *Runner) Settle(ctx context.Context) error {
	if at, _ := r.state(); at == underWay {
		r.finish(ctx)
	}
	return ctx.Err()
}

// SettleCalls is Settle for a service that makes counted calls after its answers. A call without a key belongs to the
// operation at whose time it comes.
func (r *Runner) SettleCalls(ctx context.Context) error {
	if at, _ := r.state(); at != finished && r.callsLate() {
		r.finish(ctx)
	}
	return ctx.Err()
}

// finish gives the work of the latest operation the rest of its time.
func (r *Runner) finish(ctx context.Context) {
	switch at, sinceAnswer := r.state(); {
	case at == finished:
	case at == unused:
		r.AwaitQueues(ctx)
	case r.holdsJobs(): // among the crash points, an operation that nobody ends has met no fault
		r.runUsualJobs(ctx, Sent{Executed: r.crashing && r.awaitsUsualWork()})
	default:
		r.awaitFreely(ctx, tracker.End{AtLeast: r.silence(WarmUp) - sinceAnswer})
	}
	r.note(func(p *progress) {
		p.phase = finished
		p.contiguous = false
	})
}

// Changes returns what the open window has so far, without a wait.
func (r *Runner) Changes(ctx context.Context) effect.Window {
	if !r.observer.Active() {
		return effect.Window{Kind: effect.Tested, End: time.Now()}
	}
	return r.observer.Window(ctx, effect.Tested)
}

// take returns the open window, and opens the next.
func (r *Runner) take(ctx context.Context, kind effect.Kind) effect.Window {
	if r.observer == nil {
		return effect.Window{Kind: kind, End: time.Now()}
	}
	return r.observer.Take(ctx, kind)
}

// LookAgain follows an End whose window differs from the controls. It waits while work is missing: for a moment, or
// with a queue for as long as its jobs may take after a fault.
func (r *Runner) LookAgain(ctx context.Context, missing func(effect.Window) bool) {
	within := service.Promptly
	if r.lag() > 0 && len(r.confirmed) == 0 {
		within += r.Recovery()
	}
	if service.Pause(ctx, service.SampleEvery) == nil { // a surplus may be late too
		end := tracker.End{Missing: func() bool { return missing(r.Changes(ctx)) }, Within: within}
		_, _ = end.Await(ctx) // the caller asks ctx
	}
}

// AwaitEvidence waits until the evidence of the target file shows an execution, or should have. A log may be late.
func (r *Runner) AwaitEvidence(ctx context.Context, missing func() bool) {
	r.awaitFreely(ctx, tracker.End{Missing: missing, Within: max(service.ShownWithin, 2*r.effects())})
}

// AwaitLateWrite waits while something is missing that the service may write just after its answer. Jobs stay paused.
func (*Runner) AwaitLateWrite(ctx context.Context, missing func() bool) {
	_, _ = tracker.End{Missing: missing, Within: service.Promptly}.Await(ctx) // the caller asks ctx
}

// AwaitLastSteps waits for the statements that follow the answers of warm-ups. prompt says that none has been seen so far.
func (*Runner) AwaitLastSteps(ctx context.Context, prompt bool) error {
	if prompt {
		return service.Pause(ctx, service.SampleEvery)
	}
	return service.Pause(ctx, service.Promptly)
}

// AwaitQueues waits only for the jobs and messages that the service has queued for itself.
func (r *Runner) AwaitQueues(ctx context.Context) { r.awaitFreely(ctx, tracker.End{}) }
