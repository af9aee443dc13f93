package fault

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

// moment is something that happens once.
type moment struct {
	once sync.Once
	done chan struct{}
	at   time.Time
}

func newMoment() *moment { return &moment{done: make(chan struct{})} }

func (m *moment) set() {
	m.once.Do(func() {
		m.at = time.Now()
		close(m.done)
	})
}

// await returns some time after the moment, or with the error of ctx.
func (m *moment) await(ctx context.Context, after time.Duration) error {
	select {
	case <-m.done:
		return wait(ctx, m.at, after)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// tie keeps a fault and a phase in their planned order. By the clock alone, a slow machine lets them miss each other.
type tie struct {
	at                   time.Duration // planned start of the phase
	next, started, ended *moment       // of the phase; next: the phases before it have ended
	began, healed        *moment       // of the fault

	late    *moment      // the phase has sent so many operations that the fault must not wait any longer
	pending atomic.Int64 // operations until then

	onEvents bool      // see FollowEvents
	cutShort bool      // the fault ends with the phase at the latest
	outlasts []*moment // of other faults, which come before this one heals
}

// tiedWithin bounds the wait of a phase for its faults, since ties can contradict each other.
const tiedWithin = 2 * healWithin

// Tie makes the faults that name a phase follow it. starts are the planned starts of the phases, by name. It is called
// before Run, and Enter must then be called for each phase.
func (t *Timeline) Tie(starts map[string]time.Duration) {
	for _, f := range t.faults {
		if at, known := starts[f.Spec.Phase]; known {
			f.tie = &tie{at: at, next: newMoment(), started: newMoment(), ended: newMoment(), began: newMoment(), healed: newMoment()}
			f.tie.late = newMoment()
		}
	}
}

// Hasten lets the faults that are planned within a phase strike earlier if the phase is quick: at the latest when Admit
// has admitted a number of its operations. It is called after Tie.
func (t *Timeline) Hasten(phase string, operations int) {
	for _, f := range t.faults {
		if f.tie != nil && f.Spec.Phase == phase && f.Spec.At > f.tie.at {
			f.tie.pending.Store(int64(operations))
		}
	}
}

// FollowEvents makes the timeline wait for no clock while no request is under way. Each phase begins when the faults of
// those before it have healed. The faults of the first phase are hastened, and end with it, in their planned order.
// It is called after Tie, in place of Hasten. Each fault must name its phase.
func (t *Timeline) FollowEvents(first string, operations int) {
	t.onEvents = true
	t.Hasten(first, operations)
	var ofFirst []*Fault
	for _, f := range t.faults {
		if f.tie == nil {
			continue
		}
		if f.tie.onEvents, f.tie.cutShort = true, f.Spec.Phase == first; f.tie.cutShort {
			ofFirst = append(ofFirst, f)
		}
	}
	for _, f := range ofFirst {
		for _, other := range ofFirst {
			if f.Spec.At < other.Spec.At && other.Spec.At < f.Spec.end() {
				f.tie.outlasts = append(f.tie.outlasts, other.tie.began)
			}
			if other.kind.Total && other.Spec.end() < f.Spec.end() { // so no process starts without its database
				f.tie.outlasts = append(f.tie.outlasts, other.tie.healed)
			}
		}
	}
}

// countOperation notes that an operation of a phase is sent.
func (t *Timeline) countOperation(phase string) {
	for _, f := range t.faults {
		if f.tie != nil && f.Spec.Phase == phase && f.tie.pending.Add(-1) == 0 {
			f.tie.late.set()
		}
	}
}

// until returns a context that also ends at the moment. The caller must call end.
func (m *moment) until(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		_ = m.await(ctx, 0) // either end is the end of the wait
		cancel()
	})
	return ctx, func() {
		cancel()
		watching.Wait()
	}
}

// awaitTurn waits until a fault that is planned for a time since zero is due.
func (p *tie) awaitTurn(ctx context.Context, zero time.Time, at time.Duration) error {
	waiting, end := p.late.until(ctx)
	defer end()
	after := p.next
	if at > p.at {
		after = p.started
	}
	if after.await(waiting, at-p.at) == nil && !p.onEvents {
		_ = wait(waiting, zero, at) // only the end of ctx is an error
	}
	return ctx.Err()
}

// Enter waits until a phase may start: at its planned time since zero, after the tied faults that end before it, and at
// its planned distance from its own. The caller calls leave when the phase has ended.
func (t *Timeline) Enter(ctx context.Context, zero time.Time, phase string, at time.Duration) (leave func()) {
	for _, f := range t.faults {
		if t.onEvents && f.tie != nil && f.tie.at < at {
			_ = f.tie.healed.await(ctx, 0) // the phase ends with ctx too
		}
	}
	var own []*tie
	for _, f := range t.faults {
		if f.tie != nil && f.Spec.Phase == phase {
			own = append(own, f.tie)
			f.tie.next.set()
		}
	}
	// If a wait is cut short, the phase goes on. The judge reports a fault that has met no request.
	if !t.onEvents {
		_ = wait(ctx, zero, at)
	}
	ctx, cancel := context.WithTimeout(ctx, tiedWithin)
	defer cancel()
	for _, f := range t.faults {
		switch {
		case f.tie == nil || f.tie.at > at:
		case f.Spec.end() <= at:
			_ = f.tie.healed.await(ctx, 0)
		case f.Spec.At <= at && f.Spec.Phase == phase:
			_ = f.tie.began.await(ctx, at-f.Spec.At)
		}
	}
	for _, tied := range own {
		tied.started.set()
	}
	return func() {
		for _, tied := range own {
			if tied.ended.set(); tied.cutShort {
				tied.late.set()
			}
		}
	}
}

// runTied is run for a fault that follows a phase. If it is planned to be in force when the phase starts, it lasts until
// the phase has ended.
func (f *Fault) runTied(ctx context.Context, zero time.Time, rec Recorder) error {
	s, phase := f.Spec, f.tie
	defer phase.healed.set()
	defer phase.began.set() // also after an error, so that the phase does not wait
	if err := phase.awaitTurn(ctx, zero, s.At); err != nil {
		return err
	}
	struck := time.Now()
	if err := f.Begin(ctx, zero, rec); err != nil {
		return err
	}
	phase.began.set()
	return errors.Join(f.lastTied(ctx, struck.Add(s.For)), f.End(ctx, zero, rec))
}

// lastTied waits until a fault that follows a phase may heal.
func (f *Fault) lastTied(ctx context.Context, planned time.Time) error {
	phase := f.tie
	atStart := f.Spec.At <= phase.at && phase.at < f.Spec.end()
	if !phase.cutShort {
		if err := f.last(ctx, planned); err != nil || !atStart {
			return err
		}
		return phase.ended.await(ctx, 0)
	}
	lasting, end := phase.ended.until(ctx)
	defer end()
	if atStart && !f.kind.Total {
		<-lasting.Done()
	} else { // requests may wait for the end of an outage, so that it keeps its planned length as a bound
		_ = f.last(lasting, planned) // the end of the phase is no error
	}
	for _, m := range phase.outlasts {
		_ = m.await(ctx, 0) // only the end of ctx is an error
	}
	return ctx.Err()
}
