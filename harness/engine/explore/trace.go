package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unique"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
)

// ErrDiverged says that a replayed prefix did not fit: the same choices led the server to other statements.
var ErrDiverged = errors.New("the server sent other statements when a schedule was repeated")

// ownOrders is not checked of an actor that sends statements side by side.
const ownOrders = "all orders of the statements that one request sends at the same time"

// Trace is one schedule as it was played.
type Trace struct {
	Steps    []schedule.Taken
	Outcome  schedule.Outcome
	Notes    []string
	Unseen   []schedule.Answer // answers of actors that sent no statement
	replies  []reply           // nil if the run does not know them
	parallel bool              // see Moment
	effects  []effect          // of the steps
	waits    []waiting         // for others, of requests that may give up
	walk     *switchWalk       // nil unless the schedule was given by its switches
	done     <-chan struct{}   // of the context in which it was played
}

// interrupted reports whether the search has been ended. An analysis then stops early, and the search stays open.
func (t Trace) interrupted() bool {
	select {
	case <-t.done:
		return true
	default:
		return false
	}
}

// noteWait keeps the place at which an actor waits, unless no other actor has taken a step since its last place.
func (t *Trace) noteWait(actor int) {
	if n := len(t.waits); n > 0 && t.waits[n-1].actor == actor && len(t.waits[n-1].before) >= t.aloneSince(actor) {
		return
	}
	t.waits = append(t.waits, waiting{slices.Clip(t.Steps), actor})
}

// aloneSince is the number of steps after which only one actor has taken any.
func (t *Trace) aloneSince(actor int) int {
	n := len(t.Steps)
	for n > 0 && t.Steps[n-1].Step.Actor == actor {
		n--
	}
	return n
}

// effect is what a released step touched, and the blocked steps that it let continue.
type effect struct {
	thread  int
	own     schedule.Footprint
	resumed schedule.Footprint // of the blocked steps
	threads []int              // that continued, or began
}

// thread is a sequence of steps in which each one needs the one before: those of an actor. Of the actor time, each step is a thread of its own.
func thread(s schedule.Step) int {
	if s.Kind == schedule.Expire {
		n, _ := strconv.Atoi(s.Form) // as mayExpire writes it
		return -n
	}
	return s.Actor
}

func (e effect) footprint() schedule.Footprint { return e.own.Union(e.resumed) }

// Preemptions counts the switches away from an actor that could have gone on.
func (t Trace) Preemptions() (n int) {
	for _, taken := range t.Steps {
		if taken.Switch {
			n++
		}
	}
	return n
}

// stepID identifies a step among those of its moment, and again in a replay. It leaves out the connection, because a pool may hand out another
// one in a replay.
func stepID(s schedule.Step) string { return fmt.Sprintf("%d/%s/%s", s.Actor, s.Kind, textOf(s)) }

// textOf is a step's text without its values.
func textOf(s schedule.Step) string { return statement.StepForm(s) }

// id identifies a moment: a replay must find the same steps held and blocked.
func (m Moment) id() string {
	var b strings.Builder
	for _, step := range m.Held {
		b.WriteString(stepID(step))
		b.WriteByte('\n')
	}
	for _, blocked := range m.Blocked {
		fmt.Fprintf(&b, "blocked %s on %v\n", stepID(blocked.Step), blocked.On)
	}
	return unique.Make(b.String()).Value() // many prefixes hold it
}

func diverged(n int, before, now string) error {
	return fmt.Errorf("%w: after %d steps, before:\n%snow:\n%s", ErrDiverged, n, before, now)
}

// nothing is the choice to release no step, and to look again a moment later.
const nothing = -1

// stepPolicy picks the step to release at the n-th moment, from 0, or ends the schedule there. before is the effect of the step released before.
type stepPolicy interface {
	choose(n int, m Moment, before effect) (choice int, more bool, err error)
}

var (
	// errRedundant ends a schedule that is another order of one that was played.
	errRedundant = errors.New("redundant")
	// errLearned ends a schedule after which steps are known to touch more than before.
	errLearned = errors.New("a request touched what none had touched before")
)

// play runs one schedule to its end.
func play(ctx context.Context, system System, c stepPolicy) (trace Trace, err error) {
	run, err := system.Begin(ctx)
	if err != nil {
		return trace, fmt.Errorf("begin a schedule: %w", err)
	}
	trace.walk, _ = c.(*switchWalk)
	trace.done = ctx.Done()
	err = trace.follow(ctx, run, c)
	if r, knows := run.(replier); knows {
		trace.replies = r.replies()
	}
	outcome, finishErr := run.Finish(ctx)
	trace.Outcome = outcome
	if finishErr != nil && (err == nil || errors.Is(err, errRedundant) || errors.Is(err, errLearned)) {
		err = fmt.Errorf("judge a schedule: %w", finishErr)
	}
	return trace, err
}

// follow releases the steps that c chooses, until every actor has its answer.
func (t *Trace) follow(ctx context.Context, run Run, c stepPolicy) error {
	var blocked []schedule.Blocked
	var held []schedule.Step
	last := -1
	for n := 0; ; n++ {
		m, err := run.Settle(ctx)
		err = cmp.Or(err, ctx.Err()) // Settle does not look at ctx if it has nothing to wait for
		if err != nil {
			return fmt.Errorf("after %d steps: %w", n, err)
		}
		t.Notes, t.parallel = append(t.Notes, m.Notes...), t.parallel || m.parallel
		t.Unseen = append(t.Unseen, m.Unseen...)
		if m.Learned {
			return errLearned
		}
		before := effect{}
		if n > 0 {
			done := &t.effects[n-1]
			done.threads = append(done.threads, m.started...)
			for _, before := range blocked {
				if !slices.ContainsFunc(m.Blocked, func(b schedule.Blocked) bool { return stepID(b.Step) == stepID(before.Step) }) {
					done.resumed = done.resumed.Union(before.Step.Footprint.AnyRows())
					done.threads = append(done.threads, before.Step.Actor)
				}
			}
			for _, step := range m.Held {
				if step.Kind == schedule.Expire && !slices.ContainsFunc(held, step.Same) {
					done.threads = append(done.threads, thread(step)) // its time to live has begun
				}
			}
			taken := &t.Steps[n-1]
			taken.Ended, taken.Blocked, taken.Answers = append(taken.Ended, m.Ended...), m.Blocked, append(taken.Answers, m.Answers...)
			before = *done
		}
		blocked, held = m.Blocked, m.Held
		if m.Over {
			return nil
		}
		if waits := slices.Concat(m.Asking, m.Timed); len(waits) > 0 {
			t.noteWait(waits[0].Actor)
		}
		choice, more, err := c.choose(n, m, before)
		if choice == nothing && err == nil { // until a parallel step comes, or the time limit of a statement
			noteTimeLimits(run, c, m)
			time.Sleep(5 * time.Millisecond)
			n--
			continue
		}
		if err != nil {
			return err
		}
		if !more {
			return errRedundant
		}
		step := m.at(choice)
		t.Steps = append(t.Steps, schedule.Taken{Step: step, Choices: len(m.Held), Switch: preempts(m, last, step)})
		if !step.Footprint.Local() {
			last = step.Actor
		}
		t.effects = append(t.effects, effect{thread: thread(step), own: step.Footprint})
		if err := run.Release(step); err != nil {
			return err
		}
	}
}

// preempts tells whether releasing step switches away from an actor that could go on. Steps that no other session can see do not count: their
// place in a schedule means nothing.
func preempts(m Moment, last int, step schedule.Step) bool {
	return !step.Footprint.Local() && switchesAway(m, last, step)
}

// switchesAway is preempts for any step.
func switchesAway(m Moment, last int, step schedule.Step) bool {
	return last >= 0 && step.Actor != last &&
		slices.ContainsFunc(m.Held, func(held schedule.Step) bool { return held.Actor == last })
}
