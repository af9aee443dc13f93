package explore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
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
	if fast.Exit() != 0 || slow.Exit() != 0 || fast.Schedules != slow.Schedules || fast.Next == nil {
		t.Fatalf("fast: %s; slow: %s", fast.Claim(), slow.Claim())
	}
	if cut := search(time.Second, time.Duration(slow.Schedules-3)*time.Second); cut.Exit() != 5 || cut.Preemptions < enough {
		t.Errorf("the overall limit gives exit code %d: %s", cut.Exit(), cut.Claim())
	}
}
