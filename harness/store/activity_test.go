package store

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// pauser sets every step aside.
type pauser struct{}

func (pauser) Ended(*step.Step, step.Outcome) {}

func (pauser) Decide(ctx context.Context, _ *step.Step) wire.Action {
	step.SetAside(ctx)
	return wire.Action{}
}

// watched returns the activity of a process, and a function that takes steps: write, commit, publish and acknowledge.
func watched(t *testing.T) (a *Activity, database *Route, take func(letters string)) {
	set := &Set{}
	a, stop := set.Watch(0)
	t.Cleanup(stop)
	database, broker := &Route{watched: &set.watched}, &Route{watched: &set.watched}
	return a, database, func(letters string) {
		for _, letter := range letters {
			s := &step.Step{Role: map[rune]step.Role{'p': step.Publishes, 'a': step.Acknowledges}[letter]}
			on, o := tap{route: database}, step.Outcome{End: wire.Answered, Wrote: letter != 'c', After: durable.Committed}
			if s.Role != "" {
				on.route = broker
			} else if letter == 'w' {
				o.After = durable.Open
			}
			on.Decide(t.Context(), s)
			on.Ended(s, o)
		}
	}
}

func TestAnAcknowledgementOrAPublicationBeforeTheCommitIsPremature(t *testing.T) {
	for steps, want := range map[string]bool{"awc": true, "wpca": true, "wcpa": false, "wcawpc": false, "a": false} {
		a, _, take := watched(t)
		if take(steps); a.Premature() != want {
			t.Errorf("%s: premature is %v", steps, !want)
		}
	}
}

func TestACommitThatAcknowledgesEndsItsTransaction(t *testing.T) {
	a, broker, _ := watched(t)
	on := tap{route: broker}
	for _, next := range []struct {
		role  step.Role
		after durable.State
	}{{step.Publishes, durable.Open}, {step.Acknowledges, durable.Open}, {step.Acknowledges, durable.Committed}} {
		s := &step.Step{Role: next.role}
		on.Decide(t.Context(), s)
		on.Ended(s, step.Outcome{End: wire.Answered, Wrote: true, After: next.after})
		if _, _, busy := a.Work(); busy != (next.after == durable.Open) {
			t.Errorf("after %+v, busy is %v", next, busy)
		}
	}
}

func TestAJobThatIsPausedKeepsNoAttemptBusy(t *testing.T) {
	a, database, take := watched(t)
	take("w")
	if _, _, busy := a.Work(); !busy {
		t.Error("an open transaction is no work")
	}
	tap{database, pauser{}}.Decide(t.Context(), &step.Step{})
	if steps, _, busy := a.Work(); busy || steps != 1 {
		t.Errorf("%d steps, busy %v", steps, busy)
	}
}
