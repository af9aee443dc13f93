package observe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Controls are what an observer has learned. Observers of other testbeds of the service can begin with them: the model
// compares amounts and numbers of rows, and takes each time since the first start for a clock.
type Controls struct {
	facts    effect.Facts
	wait     time.Duration
	sent     []effect.Kind
	logs     map[string]bool
	accepted bool
	silent   bool
}

// Controls returns what the observer has learned so far.
func (o *Observer) Controls() Controls {
	return Controls{cloneFacts(o.facts), o.wait, slices.Clone(o.sent), maps.Clone(o.logs), o.accepted, o.silent}
}

// Started is when the testbed of the controls started.
func (c Controls) Started() time.Time { return c.facts.Started }

// Prompt reports whether all work of a request was there at its answer.
func (c Controls) Prompt() bool { return c.wait == 0 && len(c.facts.Controls) > 0 }

// Wait is how long after an answer its request may still change something.
func (c Controls) Wait() time.Duration { return c.wait }

// Silent reports whether the idle service was watched, and has sent nothing to a store or another service.
func (c Controls) Silent() bool { return c.silent }

// Compared is what the controls show by themselves.
func (c Controls) Compared() effect.Comparison { return effect.Classify(c.facts).Controls() }

// Adopt takes controls in place of Learn, without those of some kinds.
func (o *Observer) Adopt(c Controls, without ...effect.Kind) {
	if !o.Active() {
		return
	}
	o.wait, o.sent, o.logs, o.accepted = c.wait, slices.Clone(c.sent), maps.Clone(c.logs), c.accepted
	o.Update(func(f *effect.Facts) {
		own := *f
		*f = cloneFacts(c.facts)
		f.Controls = slices.DeleteFunc(f.Controls, func(w effect.Window) bool { return slices.Contains(without, w.Kind) })
		f.NotChecked, f.Missing = schedule.AddNew(f.NotChecked, own.NotChecked...), schedule.AddNew(f.Missing, own.Missing...)
		if own.Started.Before(f.Started) {
			f.Started = own.Started
		}
	})
}

// Refer makes the controls of the check decide what each place is, beside those that the observer has sent itself.
// It takes their experiments too.
func (o *Observer) Refer(c Controls) {
	if !o.Active() || len(c.facts.Controls) == 0 {
		return
	}
	isExperiment := func(w effect.Window) bool {
		return slices.Contains([]effect.Kind{effect.Varied, effect.NoWork, effect.Invalid, effect.Prepared}, w.Kind)
	}
	o.Update(func(f *effect.Facts) {
		f.Reference, f.Controls = c.facts.Controls, slices.DeleteFunc(slices.Clone(f.Controls), isExperiment)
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
func (o *Observer) LearnFrom(ctx context.Context, known Controls, prepare Prepare, sameRequests bool) {
	if sameRequests || !o.Active() {
		o.Adopt(known, effect.Refusal, effect.Other, effect.Keyless)
		return
	}
	sent := []effect.Kind{effect.Refusal, effect.Other, effect.Keyless, effect.WarmUp, effect.Fresh, effect.Repetition}
	o.Adopt(known, sent...)
	o.Refer(known)
	rests := len(o.facts.Controls)
	o.sent = nil
	o.Begin(ctx)
	if !o.send(ctx, prepare, quick, moment) || !o.Model().NeedsCare() {
		return
	}
	o.Update(func(f *effect.Facts) {
		for i := rests; i < len(f.Controls); i++ {
			f.Controls[i].Kind = effect.WarmUp
		}
	})
	o.send(ctx, prepare, careful, service.Promptly/2)
}

// cloneFacts copies the lists that an observer changes. It never changes the changes of a window.
func cloneFacts(f effect.Facts) effect.Facts {
	f.Controls, f.Open, f.Unconfirmed = slices.Clone(f.Controls), slices.Clone(f.Open), slices.Clone(f.Unconfirmed)
	f.NotChecked, f.Missing = slices.Clone(f.NotChecked), slices.Clone(f.Missing)
	return f
}
