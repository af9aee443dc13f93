package observe

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// latest is how long after an answer work is looked for that nobody has declared.
const latest = 8 * time.Second

// findLateWork follows the rests after the first controls, which before has classified. It reports whether it has seen
// work come after an answer, and makes all later probes wait for it. With expected, it also waits for work that the
// rests have not shown.
func (o *Observer) findLateWork(ctx context.Context, prepare Prepare, before *effect.Model, rests []effect.Window, expected bool) bool {
	isBusy := func(w effect.Window) bool { return !before.Quiet(w) }
	within, silence := latest, latest // only a long silence tells such work from a timer that fires seldom
	switch {
	case slices.ContainsFunc(rests[1:], isBusy):
		if o.lastChange(ctx, before, 2*idleFor, 0) > 0 { // it goes on, so it is the work of a timer
			return false
		}
	case isBusy(rests[0]): // the other rests were that silence
		within, silence = 2*idleFor, idleFor
	case !expected || o.lastChange(ctx, before, latest-idleFor, idleFor) == 0:
		return false
	}
	// The second request follows the work of the first at once. So it waits longest if a worker polls.
	late := time.Duration(0)
	for _, then := range []time.Duration{0, silence} {
		request, err := prepare(ctx, effect.Fresh, len(o.sent))
		if err == nil {
			_, _, err = request.Send(ctx)
		}
		if sleep(ctx, moment); err != nil { // the next control says why
			return false
		}
		o.Take(ctx, effect.Tested)
		took := o.lastChange(ctx, before, within, then)
		if took == 0 || took > within || ctx.Err() != nil {
			return false
		}
		late = max(late, took)
	}
	o.Update(func(f *effect.Facts) {
		for i := len(f.Controls) - len(rests); i < len(f.Controls); i++ {
			f.Controls[i].Kind = effect.Late
		}
	})
	if late > idleFor/2 { // earlier work is awaited in any case
		o.wait = service.AwaitLateWork(o.bed.Target, late)
	}
	return true
}

// hasSlipped reports whether some work of a fresh request has fallen into the next control: its own window lacks a
// kind of change that both the next one and another fresh request show.
func hasSlipped(controls []effect.Window) bool {
	for i := 1; i < len(controls); i++ {
		for _, c := range controls[i].Changes {
			shows := func(w effect.Window) bool {
				return w.Kind == effect.Fresh && slices.ContainsFunc(w.Changes, func(d effect.Change) bool {
					return d.Table == c.Table && (d.Old == nil) == (c.Old == nil) && (d.New == nil) == (c.New == nil)
				})
			}
			others := slices.Concat(controls[:i], controls[i+1:])
			if before := controls[i-1]; before.Kind == effect.Fresh && !shows(before) && slices.ContainsFunc(others, shows) {
				return true
			}
		}
	}
	return false
}

// lastChange waits some time for a change that a model does not explain, and then until there has been none for another
// time. It returns when the last one came; 0 for none. It gives up at a change after the first time.
func (o *Observer) lastChange(ctx context.Context, m *effect.Model, first, then time.Duration) (last time.Duration) {
	changed := func() bool { return !m.Quiet(o.Take(ctx, effect.Tested)) }
	seen, _ := tracker.End{Changed: changed, First: first, Quiet: then, AtMost: first}.Await(ctx) // the caller asks ctx
	return seen.Last
}
