package explore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestASearchWithABudgetPlaysTheSameSchedulesOnASlowMachine(t *testing.T) {
	search := func(each, limit time.Duration) (r schedule.Result) {
		synctest.Test(t, func(t *testing.T) {
			o := Options{Preemptions: Rising, Time: 10 * time.Second, Latest: time.Now().Add(limit)}
			o.Progress = func(Progress) { time.Sleep(each) }
			r = searched(t, &sim{programs: [][]op{program("write", "a", 7), program("write", "a", 7)}}, WithBudget(o, 6000))
		})
		return r
	}
	fast, slow := search(0, time.Hour), search(time.Second, time.Hour)
	if fast.Exit() != 0 || slow.Exit() != 0 || fast.Schedules != slow.Schedules || fast.Next == nil || fast.Preemptions != 1 {
		t.Fatalf("fast: %s; slow: %s", fast.Claim(), slow.Claim())
	}
	if cut := search(time.Second, time.Duration(slow.Schedules-3)*time.Second); cut.Exit() != 5 {
		t.Errorf("the overall limit gives exit code %d: %s", cut.Exit(), cut.Claim())
	}
}

func TestASearchWithABudgetPlaysEachReducedOrderOnceOrElseOnePreemption(t *testing.T) {
	search := func(steps int, o Options) schedule.Result {
		return searched(t, &sim{programs: [][]op{program("write", "a", steps), program("write", "a", steps)}}, o)
	}
	short := WithBudget(Options{Preemptions: Rising, Reduce: true}, 6000)
	full := search(3, Options{Preemptions: schedule.Unbounded, Reduce: true})
	if r := search(3, short); r.Preemptions != schedule.Unbounded || r.Schedules != full.Schedules {
		t.Errorf("%s, and the full search has %d schedules", r.Claim(), full.Schedules)
	}
	if r := search(8, short); r.Exit() != 0 || r.Preemptions != 1 {
		t.Errorf("exit code %d: %s", r.Exit(), r.Claim())
	}
	if r := search(8, Likeliest(short)); r.Schedules > 1+2*mostHolds || !r.Likeliest || r.Preemptions != 0 || r.Exit() != 0 {
		t.Errorf("the likeliest races: %s", r.Claim())
	}
}

func TestWithoutAReductionASwitchAtALocalStepIsAPreemption(t *testing.T) {
	local := []schedule.Step{{Actor: 0}, {Actor: 1}}
	for _, reduce := range []bool{false, true} {
		w := boundedWalk{search: newBounded(Options{Reduce: reduce})}
		if w.preempts(Moment{Held: local}, local[1]) == reduce {
			t.Errorf("with Reduce: %v, the switch counts: %v", reduce, reduce)
		}
	}
}
