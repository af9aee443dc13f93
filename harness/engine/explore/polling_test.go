package explore

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

func runOfOne() *scheduleRun {
	return &scheduleRun{stage: &Stage{}, actors: []*actorState{{}}, scenario: Scenario{Actors: []Actor{{Name: "request 1"}}}}
}

// playWrite holds, releases and ends a write. It reports whether the write was taken for a wait.
func playWrite(r *scheduleRun, form string, value int, ended schedule.Ended) (polls bool, err error) {
	s := schedule.Step{Store: schedule.Other, Kind: schedule.Statement, SQL: form, Form: form, Writes: true}
	h := &heldStep{step: s, asks: fmt.Sprint(form, value), release: make(chan wire.Action, 1)}
	r.actors[0].held = []*heldStep{h}
	r.markPoll(h)
	err = r.Release(s)
	r.noteReply(h, "the same reply")
	r.end(h, ended, nil)
	return h.polls, err
}

func TestARepeatedAttemptIsAWaitAlthoughItsValuesDiffer(t *testing.T) {
	for name, c := range map[string]struct {
		ended         schedule.Ended
		aborts, waits bool
	}{
		"a retried transaction":  {aborts: true, waits: true},
		"a lock that is taken":   {ended: schedule.Ended{Duplicate: true}, waits: true},
		"a loop that saves rows": {},
	} {
		r, waits := runOfOne(), false
		for now := range 20 {
			waits, _ = playWrite(r, "insert", now, c.ended)
			if c.aborts {
				waits, _ = playWrite(r, "abort", 0, schedule.Ended{})
			}
		}
		if waits != c.waits || r.stage.learned {
			t.Errorf("%s: waits: %t, known to end: %q", name, waits, r.stage.noPolls)
		}
		_, err := playWrite(r, "other work", 0, schedule.Ended{})
		if err != nil || r.stage.learned != c.waits {
			t.Errorf("%s, after it has gone on by itself: %v, known to end: %q", name, err, r.stage.noPolls)
		}
	}
}

func TestAScheduleEndsAtItsBoundWithAnError(t *testing.T) {
	r := runOfOne()
	for n := range mostSteps + 1 {
		_, err := playWrite(r, "insert", n, schedule.Ended{})
		if errors.Is(err, errEndless) != (n == mostSteps) {
			t.Fatalf("after %d steps: %v", n, err)
		}
	}
}

func TestARequestThatRetriesAtOnceIsOutwaitedWithinTheBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, began := &timeoutStrategy{places: []waiting{{actor: 1}}, awaitsPolls: true}, time.Now()
		m := Moment{Held: []schedule.Step{{}}, Asking: []schedule.Step{{Actor: 1}}}
		for n := 0; !o.outlasted; n++ {
			_, _, err := o.choose(n, m, effect{})
			if err != nil || n == mostSteps {
				t.Fatalf("after %d steps: %v", n, err)
			}
		}
		if waited := time.Since(began); waited < longestPolling {
			t.Errorf("the request had only %v to give up", waited)
		}
	})
}

func TestATransactionThatTheStoreAbortsWaitsLikeOneBehindALock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, began := &timeoutStrategy{places: []waiting{{actor: 1}}, awaitsPolls: true}, time.Now()
		m := Moment{Held: []schedule.Step{{}}, Asking: []schedule.Step{{Actor: 1}}, aborted: []int{1}}
		for n := 0; !o.outlasted; n++ {
			_, _, err := o.choose(n, m, effect{})
			if err != nil || n == mostSteps {
				t.Fatalf("after %d steps: %v", n, err)
			}
			m.aborted = nil
		}
		waited := time.Since(began)
		if o.polls || waited.Round(time.Second) != patience {
			t.Errorf("it had %v to give up, and counts as polling: %t", waited, o.polls)
		}
	})
}

func TestAnInterruptionEndsAScheduleAndItsAnalysis(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	system := &sim{programs: [][]op{{{"write", "a"}}, {{"write", "a"}}}}
	played, err := play(ctx, system, newSwitchWalk(Options{}, nil))
	if err != nil || len(eventsOf(played)) != 2 {
		t.Fatal(err, eventsOf(played))
	}
	interrupt()
	_, err = play(ctx, system, newSwitchWalk(Options{}, nil))
	if !errors.Is(err, context.Canceled) || eventsOf(played) != nil {
		t.Error(err, eventsOf(played))
	}
}
