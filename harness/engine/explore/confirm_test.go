package explore

import (
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// doubting is a simulation whose violations must come again.
type doubting struct {
	*sim
	doubts int
}

func (d *doubting) confirm(reproduces func() bool) bool {
	if reproduces() {
		return true
	}
	d.doubts++
	return false
}

func twoCounters() *sim {
	program := []op{{"read", "x"}, {"write", "x"}}
	return &sim{programs: [][]op{program, program}}
}

func TestAViolationThatDoesNotComeAgainDoesNotBeginTheSearchAgain(t *testing.T) {
	const orders = 6
	o := Options{Preemptions: schedule.Unbounded, Classes: []string{"", ""}}
	d := &doubting{sim: twoCounters()}
	d.violated = func(schedule.Outcome) bool { return d.runs == orders-1 }
	got, err := Search(t.Context(), d, o)
	if err != nil || got.Violating > 0 || got.Schedule != nil || got.Schedules != orders || d.runs != orders+1 || d.doubts != 1 {
		t.Errorf("%d doubts after %d runs: %+v, %v", d.doubts, d.runs, got, err)
	}

	d = &doubting{sim: twoCounters()}
	d.violated = func(o schedule.Outcome) bool { return o.Record == "x:10" }
	if got, err = Search(t.Context(), d, o); err != nil || got.Schedule == nil || d.doubts > 0 {
		t.Errorf("%d doubts about a violation that always comes: %+v, %v", d.doubts, got, err)
	}
}

func TestASearchThatBeginsAgainGetsOnlyTheTimeThatIsLeft(t *testing.T) {
	s := twoCounters()
	got, err := Search(t.Context(), s, Options{Preemptions: Rising, Time: time.Minute, Began: time.Now().Add(-time.Hour)})
	if err != nil || s.runs > 0 || got.Complete || !slices.Contains(got.Open, "stopped at the limit of 1m0s") {
		t.Errorf("%d runs: %+v, %v", s.runs, got, err)
	}
}

func TestASearchGoesOnPastItsTimeOnlyForTheBoundOfAVerdict(t *testing.T) {
	program := slices.Repeat([]op{{"write", "x"}}, 4)
	o := Options{Preemptions: Rising, Time: time.Minute, Began: time.Now().Add(-time.Hour), Latest: time.Now().Add(time.Hour)}
	got, err := Search(t.Context(), &sim{programs: [][]op{program, program}}, o)
	if err != nil || got.Preemptions != enough || len(got.Open) > 0 || got.Next == nil {
		t.Errorf("%+v, %v", got, err)
	}
}
