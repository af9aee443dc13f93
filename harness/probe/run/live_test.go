package run

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestTheLiveFiguresAreThoseOfTheLastInterval(t *testing.T) {
	zero := time.Now()
	m := &liveMeter{since: zero, ramps: map[string]time.Duration{"up": time.Minute}}
	answer := func(n, status int, took time.Duration) {
		var senders sync.WaitGroup
		for range n {
			senders.Go(func() {
				a := history.Attempt{Outcome: history.Returned, Status: status, SentNS: int64(took) - 1, DoneNS: int64(took)}
				m.add(&history.Operation{Phase: "up", DueNS: int64(time.Second)}, &a, contract.Reading{Status: status})
			})
		}
		senders.Wait()
	}
	check := func(at time.Duration, want string) {
		t.Helper()
		if got := fmt.Sprint(m.read(zero.Add(at))); got != want {
			t.Errorf("after %v: %s, want %s", at, got, want)
		}
	}
	answer(197, 201, time.Millisecond)
	answer(3, 500, 6*time.Second)
	check(2*time.Second, "100 6s 3")
	answer(50, 201, time.Millisecond)
	check(2100*time.Millisecond, "100 6s 3")
	check(3*time.Second, "50 1ms 3")
	check(4*time.Second, "0 0s 3")
	if got := m.rampLeft(); got != 59*time.Second {
		t.Errorf("%v of the ramp are left", got)
	}
}

func TestNoGatePassesInARunThatStoppedEarly(t *testing.T) {
	for want, runs := range map[result.Status][]verdict.Run{
		result.Held:         {{}},
		result.Inconclusive: {{Verdict: verdict.Verdict{Interrupted: true}}, {Doubts: []string{stoppedAtGate + "p99"}}},
	} {
		for _, run := range runs {
			run.Verdict.Gates = []verdict.Gate{{Status: result.Held}, {Status: result.Violated}}
			leaveGatesOpen(&run)
			if got := run.Verdict.Gates; got[0].Status != want || got[1].Status != result.Violated {
				t.Errorf("%+v", run.Verdict)
			}
		}
	}
}

func TestStoppingTheFaultsHidesNoFailedHealing(t *testing.T) {
	stopped, failed := fmt.Errorf("fault 1: %w", context.Canceled), errors.New("heal fault 2")
	if err := withoutCancellation(errors.Join(stopped, stopped)); err != nil {
		t.Errorf("got %v", err)
	}
	if err := withoutCancellation(errors.Join(stopped, errors.Join(stopped, failed))); !errors.Is(err, failed) || errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
