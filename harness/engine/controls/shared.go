package controls

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Set is what a learner has found. Learners of other testbeds of the service can begin with them: the model
// compares amounts and numbers of rows, and takes each time since the first start for a clock.
type Set struct {
	facts    effect.Facts
	timing   wait.Timing
	delayed  observe.DelayedJobs
	sent     []effect.Kind
	logs     map[string]bool
	accepted bool
	silent   bool
}

// Set returns what the learner has found so far.
func (l *Learner) Set() Set {
	return Set{
		facts: cloneFacts(l.observer.Facts()), timing: l.ops.Traits().Timing, delayed: l.observer.DelayedJobs(),
		sent: slices.Clone(l.sent), logs: maps.Clone(l.logs), accepted: l.accepted, silent: l.silent,
	}
}

// Prompt reports whether all work of a request was there at its answer.
func (c Set) Prompt() bool { return c.timing.Prompt() && len(c.facts.Controls) > 0 }

// Timing is what the runner of the controls has measured.
func (c Set) Timing() wait.Timing { return c.timing }

// Silent reports whether the idle service was watched, and has sent nothing to a store or another service.
func (c Set) Silent() bool { return c.silent }

// LateModel is what the controls show, if work has followed their answers; otherwise nil.
func (c Set) LateModel() *effect.Model {
	if c.timing.Prompt() {
		return nil
	}
	return effect.Classify(c.facts)
}

// QueuesNothing reports whether there are controls, and none has added a job or sent a message to the service itself.
func (c Set) QueuesNothing() bool {
	model := effect.Classify(c.facts)
	queues := func(change effect.Change) bool {
		return model.IsJobRecord(change) && change.Old == nil && !c.isHeartbeat(change) || slices.Contains(c.facts.Declared.OwnQueues, change.Table)
	}
	return len(c.facts.Controls) > 0 && !slices.ContainsFunc(c.facts.Controls, func(w effect.Window) bool {
		return w.Kind == effect.Fresh && slices.ContainsFunc(w.Changes, queues)
	})
}

// isHeartbeat reports whether a change is a message that the service also sends without an execution.
func (c Set) isHeartbeat(message effect.Change) bool {
	return message.Store == effect.Messages && slices.ContainsFunc(c.facts.Controls, func(w effect.Window) bool {
		rests := w.Kind == effect.Idle || w.Kind == effect.Late || w.Kind == effect.Repetition
		return rests && slices.ContainsFunc(w.Changes, func(other effect.Change) bool { return other.Table == message.Table })
	})
}

// Compared is what the controls show by themselves.
func (c Set) Compared() effect.Comparison { return effect.Classify(c.facts).Controls() }

// Adopt takes controls in place of Learn, without those of some kinds.
func (l *Learner) Adopt(c Set, without ...effect.Kind) {
	l.ops.Adopt(c.timing)
	if !l.observer.Active() {
		return
	}
	l.observer.ExpectDelayedJobs(c.delayed)
	l.sent, l.logs, l.accepted = slices.Clone(c.sent), maps.Clone(c.logs), c.accepted
	l.observer.Update(func(f *effect.Facts) {
		own := *f
		*f = cloneFacts(c.facts)
		f.Controls = slices.DeleteFunc(f.Controls, func(w effect.Window) bool { return slices.Contains(without, w.Kind) })
		f.NotChecked, f.Missing = schedule.AddNew(f.NotChecked, own.NotChecked...), schedule.AddNew(f.Missing, own.Missing...)
		if own.Started.Before(f.Started) {
			f.Started = own.Started
		}
	})
}

// Refer makes the controls of the check decide what each place is, beside those that the learner has sent itself.
// It takes their experiments too.
func (l *Learner) Refer(c Set) {
	if !l.observer.Active() || len(c.facts.Controls) == 0 {
		return
	}
	isExperiment := func(w effect.Window) bool {
		return slices.Contains([]effect.Kind{effect.Varied, effect.NoWork, effect.Invalid, effect.Prepared}, w.Kind)
	}
	l.observer.Update(func(f *effect.Facts) {
		f.Reference, f.Controls = c.facts.Controls, slices.DeleteFunc(slices.Clone(f.Controls), isExperiment)
		f.Declared.Sessions = schedule.AddNew(slices.Clip(f.Declared.Sessions), c.facts.Declared.Sessions...)
		f.Declared.Proofs = slices.Concat(c.facts.Declared.Proofs, f.Declared.Proofs)
		for _, w := range c.facts.Controls {
			if isExperiment(w) {
				f.Controls = append(f.Controls, w)
			}
		}
		if c.facts.Started.Before(f.Started) {
			f.Started = c.facts.Started
		}
	})
}

// LearnFrom is Learn after controls that make it needless to watch the idle service again. With
// sameRequests, prepare would make the requests of those controls, and none is sent. Otherwise only the fresh requests
// and their repetitions are.
func (l *Learner) LearnFrom(ctx context.Context, known Set, prepare Prepare, sameRequests bool) {
	if sameRequests || !l.observer.Active() {
		l.Adopt(known, effect.Refusal, effect.Other, effect.Keyless)
		return
	}
	sent := []effect.Kind{effect.Refusal, effect.Other, effect.Keyless, effect.WarmUp, effect.Fresh, effect.Repetition}
	l.Adopt(known, sent...)
	l.Refer(known)
	defer measure.CheckQuotaInControls(l.ops)
	rests := len(l.observer.Facts().Controls)
	l.sent = nil
	if !l.send(ctx, prepare, quick, operation.Control) || !l.observer.Model().NeedsCare() {
		return
	}
	l.observer.Update(func(f *effect.Facts) {
		for i := rests; i < len(f.Controls); i++ {
			f.Controls[i].Kind = effect.WarmUp
		}
	})
	l.send(ctx, prepare, careful, operation.CarefulControl)
}

// cloneFacts copies the lists that an observer changes. It never changes the changes of a window.
func cloneFacts(f effect.Facts) effect.Facts {
	f.Controls, f.Open, f.Unconfirmed = slices.Clone(f.Controls), slices.Clone(f.Open), slices.Clone(f.Unconfirmed)
	f.NotChecked, f.Missing = slices.Clone(f.NotChecked), slices.Clone(f.Missing)
	return f
}
