package timers

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// held sends a step, and returns how long it has waited on the fake clock.
func held(t *testing.T, m member, writes bool) time.Duration {
	s, began := &step.Step{Form: "credit", Writes: writes}, time.Now()
	m.Decide(t.Context(), s)
	m.Ended(s, step.Outcome{Wrote: writes})
	return time.Since(began)
}

func TestTheWriteOfEachTickWaitsForTheOtherProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &meeting{patience: 3 * time.Second}
		for tick := range 2 {
			var first time.Duration
			var early sync.WaitGroup
			early.Go(func() { first = held(t, member{m, "a"}, true) })
			time.Sleep(time.Second)
			held(t, member{m, "b"}, false)
			time.Sleep(time.Second)
			second := held(t, member{m, "b"}, true)
			early.Wait()
			if first != 2*time.Second || second != 0 {
				t.Errorf("tick %d: the writes have waited for %v and %v", tick, first, second)
			}
			time.Sleep(time.Minute)
		}
		if len(m.shared()) != 1 {
			t.Errorf("shared writes: %v", m.shared())
		}
	})
}

func TestAWriteThatOnlyOneProcessSendsWaitsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := member{&meeting{patience: 3 * time.Second}, "a"}
		first := held(t, leader, true)
		time.Sleep(time.Minute)
		if second := held(t, leader, true); first != leader.patience || second != 0 || len(leader.shared()) > 0 {
			t.Errorf("it has waited for %v and %v, and shares %v", first, second, leader.shared())
		}
	})
}
