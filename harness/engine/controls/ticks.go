package controls

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file finds out whether a timer that fires seldom has made the changes that a window has too many.

const (
	mostWatches = 3 // of one learner
	tickTakes   = 2 * time.Second
	lookEvery   = 250 * time.Millisecond
)

// Suspect is a window into which a tick may have fallen.
type Suspect struct {
	Window effect.Window
	// Differences compares the window with the controls of a model.
	Differences func(*effect.Model, effect.Window) []effect.Difference
	// Within is how long the timers of the service may take to fire; 0 if none is known.
	Within time.Duration
}

func (s Suspect) differencesIn(m *effect.Model) []effect.Difference {
	return s.Differences(m, s.Window)
}

// MayBeTick reports whether WatchTick could explain a difference, and would leave no proven one.
func (l *Learner) MayBeTick(s Suspect) bool {
	if s.Within == 0 || s.Window.Mixed || l.watches >= mostWatches || !l.observer.Active() || !l.hasBystanders() {
		return false
	}
	m := l.observer.Model()
	now := s.differencesIn(m)
	if len(now) == 0 {
		return false
	}
	left := s.differencesIn(m.WithTick(s.Window))
	isProven := func(d effect.Difference) bool { return d.Class == effect.Effect }
	return len(left) < len(now) && !slices.ContainsFunc(left, isProven)
}

// hasBystanders reports whether there are processes that a request to the first server does not reach, not even as a job.
func (l *Learner) hasBystanders() bool {
	all := slices.Concat(l.bed.Replicas, l.bed.Companions)
	isForeign := func(p *target.Replica) bool { return !p.IsChild() }
	reached := l.bed.Target.Consumes() || l.bed.FeedsItself() || service.CalledCompanions(l.bed) > 0
	return len(all) > 1 && !reached && !slices.ContainsFunc(all, isForeign)
}

// WatchTick starts all processes anew, sends the first server a plain operation, and kills that server. So no late write
// of a request can follow, and what the others commit is the work of their timers. That joins the facts if it explains
// the suspect.
func (l *Learner) WatchTick(ctx context.Context, s Suspect, plain operation.Operation) error {
	k := l.ops.Keeper()
	if err := k.Kill(k.All()...); err != nil {
		return err
	}
	start := func(ctx context.Context) error { return k.Start(ctx, k.All()...) }
	if err := l.observer.CheckStart(ctx, start); err != nil {
		return err
	}
	if err := service.Pause(ctx, wait.Tick); err != nil { // the work of a start is no tick
		return err
	}
	ended, err := l.ops.Run(ctx, plain.As(operation.Control))
	if err != nil {
		return err
	}
	if err := k.Kill(1); err != nil {
		return err
	}
	l.watches++
	if !ended.Executed || !l.awaitTick(ctx, s, ended.Window) {
		l.watches = mostWatches
	}
	return k.Start(ctx, 1)
}

// awaitTick follows the window of the plain operation. It reports whether a tick has explained the suspect.
func (l *Learner) awaitTick(ctx context.Context, s Suspect, plain effect.Window) bool {
	m := l.observer.Model()
	unexplained := len(s.differencesIn(m.WithTick(s.Window)))
	within := max(s.Within, measure.Timers(l.ops).FireWithin()) + tickTakes
	seen := -1
	measure.FireTimers(ctx, l.ops) // one that has not fired is awaited
	for range within / lookEvery {
		if service.Pause(ctx, lookEvery) != nil {
			return false
		}
		w := l.ops.Changes(ctx)
		if len(w.Changes) == seen {
			continue
		}
		seen = len(w.Changes)
		w.Kind = effect.Tick
		w.Changes = slices.Concat(plain.Changes, w.Changes)
		if len(s.differencesIn(m.WithTick(w))) <= unexplained {
			l.observer.Update(func(f *effect.Facts) { f.Ticks = append(slices.Clip(f.Ticks), w) })
			return true
		}
	}
	return false
}
