package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Replay plays a schedule again, by its switches or else step by step. It returns ErrDiverged if these steps do not come.
func Replay(ctx context.Context, system System, s *schedule.Schedule) (*schedule.Schedule, error) {
	policy := func() stepPolicy {
		if len(s.Switches) > 0 {
			return newSwitchWalk(Options{}, s.Switches)
		}
		return &replayer{saved: s}
	}
	trace, err := play(ctx, system, policy())
	for errors.Is(err, errLearned) {
		trace, err = play(ctx, system, policy())
	}
	if err == nil && trace.walk != nil && trace.walk.pending() != nil {
		err = fmt.Errorf("%w: the step before switch %d did not come", ErrDiverged, trace.walk.made+1)
	}
	if err != nil {
		return nil, fmt.Errorf("replay: %w", err)
	}
	again := newSchedule(trace)
	again.Name, again.Setup, again.Actors, again.GaveUp = s.Name, s.Setup, s.Actors, s.GaveUp
	if slices.EqualFunc(again.Steps, s.Steps, func(a, b schedule.Taken) bool { return stepID(a.Step) == stepID(b.Step) }) {
		again.InTurn = s.InTurn // it names steps by their numbers
	}
	return again, nil
}

// Changed says how the statements of a request differ from those of a saved schedule. It is an ErrDiverged.
type Changed struct {
	Step        int    // of the schedule, from 1
	Actor       string // that was to send it
	Before, Now string // SQL; "" for none
}

// Error implements error.
func (c *Changed) Error() string {
	sent := func(sql string) string {
		if sql == "" {
			return "nothing"
		}
		return schedule.OneLine(sql)
	}
	return fmt.Sprintf("at step %d, %s sent %s; now it sends %s", c.Step, c.Actor, sent(c.Before), sent(c.Now))
}

// Unwrap makes it an ErrDiverged.
func (*Changed) Unwrap() error { return ErrDiverged }

type replayer struct {
	saved *schedule.Schedule
	late  straggler
	extra int // polls beyond the saved ones; negative for fewer
}

// findSaved returns the choice that releases a saved step, or -1.
func (m Moment) findSaved(want schedule.Step) int {
	return m.find(func(s schedule.Step) bool {
		redacted := s
		redacted.Form = redact.Digest(textOf(s))
		return stepID(s) == stepID(want) || stepID(redacted) == stepID(want)
	})
}

// followPolls lets a request that polls until a time ask more or less often than it did, where the n-th saved step is
// due. It returns the choice of one more poll, or -1.
func (r *replayer) followPolls(n int, m Moment) int {
	const mostPerSaved = 10 // the request may no longer give up
	steps := r.saved.Steps
	if n <= pollsAfter || n >= len(steps) {
		return -1
	}
	poll := steps[n-1].Step
	differs := func(t schedule.Taken) bool { return stepID(t.Step) != stepID(poll) }
	left := slices.IndexFunc(steps[n:], differs)
	if left < 0 || steps[n+left].Step.Actor != poll.Actor || slices.ContainsFunc(steps[n-1-pollsAfter:n], differs) {
		return -1
	}
	again, gaveUp := m.findSaved(poll), m.findSaved(steps[n+left].Step) >= 0
	switch {
	case again < 0 && gaveUp:
		r.extra -= left
	case again >= 0 && !gaveUp && left == 0 && r.extra < mostPerSaved*n:
		r.extra++
		return again
	}
	return -1
}

func (r *replayer) choose(n int, m Moment, _ effect) (int, bool, error) {
	poll := r.followPolls(n-r.extra, m)
	if poll >= 0 {
		return poll, true, nil
	}
	n -= r.extra
	steps := r.saved.Steps
	if expires := slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Kind == schedule.Expire }); n >= len(steps) && expires >= 0 {
		return expires, true, nil // saved schedules end with the last request
	}
	if n >= len(steps) {
		return 0, false, &Changed{Step: n + 1, Actor: r.name(m.Held[0].Actor), Now: m.Held[0].SQL}
	}
	want := steps[n].Step
	at := m.findSaved(want)
	if at < 0 && r.late.awaited(n) {
		return nothing, true, nil
	}
	if at < 0 {
		changed := &Changed{Step: n + 1, Actor: r.name(want.Actor), Before: want.SQL}
		for _, held := range m.Held {
			if held.Actor == want.Actor {
				changed.Now = held.SQL
			}
		}
		return 0, false, changed
	}
	return at, true, nil
}

func (r *replayer) name(actor int) string {
	if actor < len(r.saved.Actors) {
		return r.saved.Actors[actor]
	}
	return fmt.Sprintf("request %d", actor+1)
}

// newSchedule saves a trace up to the last step of a request: the keys that expire after it show nothing.
func newSchedule(t Trace) *schedule.Schedule {
	steps := t.Steps
	for len(steps) > 1 && steps[len(steps)-1].Step.Kind == schedule.Expire {
		steps = steps[:len(steps)-1]
	}
	s := &schedule.Schedule{Schema: schedule.Schema, Preemptions: t.Preemptions(), Steps: steps, Breaks: breaks(t), Outcome: t.Outcome}
	if w := t.walk; w != nil {
		if s.Switches = w.switches[:w.made]; w.made == 0 && len(steps) > 0 {
			s.Switches = []schedule.Switch{{To: thread(steps[0].Step)}}
		}
		fold(s)
	}
	return s
}
