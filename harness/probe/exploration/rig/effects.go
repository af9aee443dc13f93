package rig

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// comparison is the state of the comparison of effects.
type comparison struct {
	Observer   *observe.Observer // of requests that are compared with their serial orders: nil, unless they are deliveries
	controls   *controls.Learner
	Window     *Window        // nil between schedules
	DidAllWork bool           // the last trial has succeeded, with the changes of the controls. So the trials had their data
	doubled    []string       // see effect.Facts
	examined   []effect.Place // have differed, and had more controls
	doubts     []string       // of the schedules so far
}

// Window is what is known of the requests since the observer's window was opened.
type Window struct {
	CompareDelayed func(effect.Operations) // nil without delayed jobs

	Began     time.Time
	Others    effect.Operations // requests that made the servers ready again
	unsettled []UnsettledRequest
	AtFault   []effect.Change // see effect.Window

	Faultless, Overtaken bool // see effect.Operations
	Misled               int  // the same
}

// UnsettledRequest is such a request that has not succeeded.
type UnsettledRequest struct {
	C     explore.Case
	Plays []explore.Play
}

// runControls begins to capture changes, and finds out what single requests do.
func (x *Rig) runControls(ctx context.Context) error {
	x.Observer = x.Ops.Observe(ctx, x.Started)
	x.controls = controls.New(x.Ops)
	if known := x.Opts.explored; known != nil {
		x.controls.Adopt(known.Controls)
		x.Facts.SharedCalls = known.SharedCalls
	} else if err := x.learnControls(ctx); err != nil {
		return err
	}
	explore.KeepTallies(x.Stage, tallies(x.Observer.Facts().Controls))
	if x.doubled != nil {
		x.Observer.Update(func(f *effect.Facts) { f.Doubled = x.doubled })
	}
	if x.Observer.FindWitness() != "" {
		x.Judge.Named, x.Judge.NoExecutions = x.Observer.Executions, false
		if x.Ops.Traits().Lags {
			x.noteLate()
		}
	}
	return ctx.Err()
}

// FailsInControls reports whether single requests have doubled work already.
func (x *Rig) FailsInControls() bool {
	return x.Observer.Active() && invariant.JudgeEffects(x.Observer.Model().Controls()).Costly()
}

func (x *Rig) learnControls(ctx context.Context) error {
	began := time.Now()
	c, same := x.checked(), !x.InTurn && !x.HasAmounts()
	prompt := x.isPrompt() && !x.Ops.Traits().HasBackgroundWork
	if prompt || same && invariant.JudgeEffects(c.Compared()).Costly() { // the check has seen such a finding twice
		x.controls.LearnFrom(ctx, c, x.prepareControl, same)
	} else {
		x.controls.Learn(ctx, x.prepareControl)
		x.controls.Refer(x.checked())
	}
	if err := errors.Join(x.confirmControls(ctx), x.Observer.CheckReached()); err != nil {
		return err
	}
	if err := measure.LearnHandover(ctx, x.Ops, x.Plain(x.Clients[0], nil)); err != nil {
		return err
	}
	x.Facts.SharedCalls = measure.SharedCalls(x.Ops, began)
	return ctx.Err()
}

// confirmControls sends them again without the twins if they double work. A worker may know its jobs only in memory.
func (x *Rig) confirmControls(ctx context.Context) error {
	if !x.FailsInControls() || effect.CreatesAgain(x.Observer.Model()) { // then each answer names a new row of its own
		return nil
	}
	violated := invariant.JudgeEffects(x.Observer.Model().Controls()).Violated
	if !x.Findings.MayRestOnTwins(violated...) {
		return nil
	}
	_, err := x.Ops.ConfirmBy(ctx, operation.Finding{Violated: violated}, func() (bool, error) {
		x.controls.Relearn(ctx, x.prepareControl)
		return x.FailsInControls(), ctx.Err()
	})
	return err
}

// prepareControl implements controls.Prepare. The server processes take turns, and so do the requests of the case.
func (x *Rig) prepareControl(ctx context.Context, _ effect.Kind, _ int) (controls.Request, error) {
	var c explore.Case
	if err := x.prepareCase(&c)(ctx); err != nil {
		return controls.Request{}, err
	}
	kind, client := target.Usual, x.Clients[c.Turn%len(x.Clients)]
	if explored, _ := FindCase(x.Opts.Case); explored.Others != "" && c.Turn%2 == 0 {
		kind = explored.Others
	}
	return x.withWebhooks(c, controls.Request{Key: c.Key, Body: x.Request(c, kind).Body, Send: func(ctx context.Context) (int, []byte, error) {
		asking, cancel := context.WithTimeout(ctx, AnsweredWithin)
		defer cancel()
		a := client.Send(asking, c, x.Request(c, kind))
		return a.Status, a.Answer, nil
	}}), nil
}

// noteWarmUp counts a request that was sent while the servers recovered.
func (x *Rig) noteWarmUp(c explore.Case, play explore.Play) {
	switch w := x.Window; {
	case w == nil:
	case x.Succeeded(play):
		w.Others.Done++
	default:
		w.unsettled = append(w.unsettled, UnsettledRequest{c, []explore.Play{play}})
	}
}

// SettleOthers retries the other requests of a window that have not succeeded, and counts them.
func (x *Rig) SettleOthers(ctx context.Context, w *Window) {
	for _, u := range w.unsettled {
		if x.Succeeded(x.AskUntilFinal(ctx, u.C, u.Plays, LongEnough)[0]) {
			w.Others.Done++
		} else {
			w.Others.Open++
		}
	}
	w.unsettled = nil
}

// isNew reports whether a place differs for the first time.
func (x *comparison) isNew(d effect.Difference) bool { return !slices.Contains(x.examined, d.Place) }

// countOperations counts the operations in a window: that of the schedule, with its executions, and the others.
func (x *Rig) countOperations(ctx context.Context, w *Window, plays []explore.Play, executions int) effect.Operations {
	x.SettleOthers(ctx, w)
	n, shown := w.Others, !x.Judge.NoExecutions
	n.Faultless, n.Overtaken, n.Misled = w.Faultless, w.Overtaken, w.Misled
	switch success := slices.ContainsFunc(plays, x.Succeeded); {
	case x.Endpoint.Effect.None || x.Endpoint.NoKey: // each attempt may be executed
		for _, p := range plays {
			n.Open += len(p.Sent)
		}
	case (success || w.Misled != 0) && executions <= 1, shown && executions == 1 && slices.ContainsFunc(plays, x.EndsAsCompleted):
		n.Done++
	case shown && executions == 0 && !slices.ContainsFunc(plays, x.IsOpen):
		n.Failed++
	case !shown && !slices.ContainsFunc(plays, x.IsOpen):
		n.Refused++
	case !shown && x.Contract.MayRefuseCompleted():
		n.Taken++
	default:
		n.Open += max(1, executions)
	}
	n.Declined = n.Failed+n.Refused > 0 && !slices.ContainsFunc(plays, func(p explore.Play) bool {
		return len(p.Sent) > 0 && p.Sent[len(p.Sent)-1].Status/100 != 4
	})
	return n
}

// EndsAsCompleted reports whether the last answer to a request is the refusal that a completed key gets.
func (x *sender) EndsAsCompleted(p explore.Play) bool {
	if len(p.Sent) == 0 {
		return false
	}
	last := p.Sent[len(p.Sent)-1]
	return x.Contract.RefusesCompleted(contract.Answer(x.RetryClient().Class(last)), last.Status)
}

// AddChanges closes the window of a schedule, and adds it to the facts. It returns the effects that differ, and whether
// all changes were compared.
//
// A place may also change for other reasons, such as a bonus for every tenth payment, or a job. So the first difference
// at a place leads to more controls.
func (x *Rig) AddChanges(
	ctx context.Context, ended operation.Result, f *invariant.ScheduleFacts, plays []explore.Play, out *schedule.Outcome,
) (_ []effect.Place, complete bool) {
	w := x.Window
	if w == nil {
		return nil, false
	}
	x.Window = nil
	outdated := len(w.unsettled) > 0 || x.LateEvidence || x.CountsCalls() // retries or the judge have waited since the end
	operations := x.countOperations(ctx, w, plays, out.Executions)
	if outdated {
		ended.Window = x.Ops.Changes(ctx)
	}
	if w.CompareDelayed != nil {
		w.CompareDelayed(operations)
	}
	if x.Judge.NoExecutions && slices.ContainsFunc(plays, x.Succeeded) {
		out.Executions = 1 // the comparison says if its effect is there more or less often
	}
	compare := func(changes effect.Window) effect.Comparison {
		changes.Operations, f.Changes = operations, nil
		if !x.Observer.Active() {
			return effect.Comparison{} // the observer says why
		}
		if x.Aim != NoFaults {
			changes.Operations = x.Observer.AllowForFailedJobs(changes, x.Observer.JobsGivenUp(ctx))
		}
		f.Changes, changes.Successes, changes.AtFault = &changes, x.successes(plays), w.AtFault
		changes.Read = explore.TablesRead(x.Stage)
		return x.Observer.Model().Compare(changes)
	}
	c := compare(ended.Window)
	if len(c.Effects()) > 0 || slices.ContainsFunc(c.Differences, x.isNew) { // some of the work may be late
		x.Ops.Await(ctx, wait.LateChanges(func(changes effect.Window) bool {
			c = compare(changes)
			return c.Lacks()
		}))
	}
	if len(c.Differences) > 0 && x.watchesTick(ctx, *f.Changes) {
		c = x.Observer.Model().Compare(*f.Changes)
	}
	if slices.ContainsFunc(c.Differences, x.isNew) {
		for _, d := range c.Differences {
			x.examined = append(x.examined, d.Place)
		}
		lackedAtOnce := w.Misled != 0 && !slices.ContainsFunc(c.Differences, func(d effect.Difference) bool { return d.More })
		if lackedAtOnce || !slices.ContainsFunc(c.Differences, mayBeOfTimer) {
			ended = operation.Result{} // the shortest rest will do
		}
		err := x.Keeper.CatchUp(ctx)
		if err == nil && x.Aim != NoFaults && c.Lacks() {
			err = x.reviveDamaged(ctx)
		}
		if err != nil && ctx.Err() == nil {
			x.Observer.Missing(err.Error())
		}
		x.controls.Extend(ctx, x.prepareControl, int(x.keys.Load()), ended)
		c = x.Observer.Model().Compare(*f.Changes)
	}
	complete = f.Changes != nil && c.Complete()
	if complete {
		x.DidAllWork = slices.ContainsFunc(plays, x.Succeeded) && len(c.Differences) == 0
	}
	return c.Effects(), complete
}

// UnjudgedChanges are those of a trial whose verdict is known without them. They cost no further request, and may show
// a worse harm than the rows of the key. It returns nil if the number of operations is not known.
func (x *Rig) UnjudgedChanges(ended operation.Result) *effect.Window {
	if !x.Observer.Active() || x.Window == nil || len(x.Window.unsettled) > 0 {
		return nil
	}
	changes := ended.Window
	changes.Operations = x.Window.Others
	changes.Done++
	return &changes
}

// watchesTick finds out whether a timer has fired during a trial. It reports whether it has had a reason to.
func (x *Rig) watchesTick(ctx context.Context, trial effect.Window) bool {
	differences := func(m *effect.Model, w effect.Window) []effect.Difference { return m.Compare(w).Differences }
	s := controls.Suspect{Window: trial, Differences: differences, Within: x.Opts.known.TicksWithin()}
	if !x.controls.MayBeTick(s) {
		return false
	}
	err := x.controls.WatchTick(ctx, s, x.Plain(x.Clients[0], nil))
	x.Keeper.Broke() // all connections are new
	if err != nil && ctx.Err() == nil {
		x.Observer.Missing(err.Error())
	}
	return true
}

// mayBeOfTimer reports whether a longer rest could explain a difference. No timer takes a call back.
func mayBeOfTimer(d effect.Difference) bool { return d.Store != effect.Calls || d.More }

// IsOpen reports whether a request has no final answer yet.
func (x *sender) IsOpen(p explore.Play) bool {
	return len(p.Sent) > 0 && !x.RetryClient().Final(p.Sent[len(p.Sent)-1])
}

func (x *sender) Succeeded(p explore.Play) bool { return slices.ContainsFunc(p.Sent, x.IsSuccess) }

func (x *sender) IsSuccess(a explore.Attempt) bool {
	return contract.Success(a.Status) && x.RetryClient().Class(a) != string(contract.AnswerUnclear)
}

// successes lists the different bodies of the answers that say success.
func (x *sender) successes(plays []explore.Play) (bodies []string) {
	for _, p := range plays {
		for _, a := range p.Sent {
			if x.IsSuccess(a) {
				bodies = schedule.AddNew(bodies, string(a.Answer))
			}
		}
	}
	return bodies
}
