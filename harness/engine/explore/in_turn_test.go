package explore

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// replying is a sim whose reads return a wide row. Its last column says whether the variable was written.
type replying struct{ *sim }

type replyingRun struct {
	*simRun
	replied []reply
}

func (s replying) Begin(ctx context.Context) (Run, error) {
	run, err := s.sim.Begin(ctx)
	return &replyingRun{simRun: run.(*simRun)}, err
}

func (r *replyingRun) replies() []reply { return r.replied }

func (r *replyingRun) Settle(ctx context.Context) (Moment, error) {
	m, err := r.simRun.Settle(ctx)
	for i, step := range m.Held {
		m.Held[i].Writes = strings.HasPrefix(step.SQL, "write")
	}
	return m, err
}

// Release ends an actor that finds its key written.
func (r *replyingRun) Release(step schedule.Step) error {
	o := r.programs[step.Actor][r.at[step.Actor]]
	var row []wire.Value
	for n := range mostValues {
		row = append(row, wire.Value{Column: fmt.Sprint("c", n), Text: "1"})
	}
	state := map[bool]string{true: "open", false: "used"}[r.state[o.on] == ""]
	r.replied = append(r.replied, reply{schedule.Ended{Step: step, Rows: 1}, append(row, wire.Value{Column: "state", Text: state})})
	err := r.simRun.Release(step)
	if o == (op{"read", "key"}) && state == "used" {
		r.at[step.Actor] = len(r.programs[step.Actor])
	}
	return err
}

func TestACounterexampleListsTheReadsThatDifferInTurnWithoutAFurtherSchedule(t *testing.T) {
	all := Options{Reduce: true, Symmetry: true, Classes: []string{"x", "x"}, Preemptions: schedule.Unbounded}
	for name, o := range map[string]Options{"all orders": all, "the likeliest": Likeliest(all)} {
		system := replying{checkThenWrite()}
		got := searched(t, system, o).Schedule
		var want []schedule.InTurn
		for i, taken := range got.Steps {
			if taken.Step.SQL == "read key_1" {
				state := &schedule.Values{Columns: []string{"state"}, Rows: [][]string{{"open"}}}
				reads := []schedule.DifferentRead{{Step: i + 1, Values: state}}
				want = append(want, schedule.InTurn{Actor: taken.Step.Actor, SkipsWrite: true, Reads: reads})
			}
		}
		if diff := cmp.Diff(want, got.InTurn); diff != "" || len(want) != 2 {
			t.Errorf("%s: %s", name, diff)
		}
		runs := system.runs
		again, err := Replay(t.Context(), system, got)
		if err != nil || !cmp.Equal(want, again.InTurn) {
			t.Errorf("%s: a replay has %+v, %v", name, again, err)
		}
		system.runs = 0
		if searched(t, withoutReplies{system}, o); system.runs != runs {
			t.Errorf("%s: %d schedules instead of %d", name, runs, system.runs)
		}
	}
}

// withoutReplies takes the same steps, and has nothing to compare.
type withoutReplies struct{ System }

func (s withoutReplies) Begin(ctx context.Context) (Run, error) {
	run, err := s.System.Begin(ctx)
	return struct{ Run }{run}, err
}

func TestOneScheduleIsPlayedInTurnIfAllOthersHaveOverlapped(t *testing.T) {
	system := replying{checkThenWrite()}
	s := newSearch(Options{Classes: []string{"x", "x"}})
	s.system = system
	raced, err := play(t.Context(), system, &likeliestWalk{last: 1})
	if err != nil || len(s.compareInTurn(raced)) != 0 {
		t.Fatal(err, s.compareInTurn(raced))
	}
	s.playInTurn(t.Context(), raced)
	s.playInTurn(t.Context(), raced)
	if got := s.compareInTurn(raced); system.runs != 2 || len(got) != 2 || len(got[0].Reads) != 1 {
		t.Errorf("after %d schedules: %+v", system.runs, got)
	}
}
