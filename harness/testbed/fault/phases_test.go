package fault

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// slowStrike takes its time to inject nothing.
type slowStrike time.Duration

func (s slowStrike) Inject(context.Context) error { time.Sleep(time.Duration(s)); return nil }
func (slowStrike) Heal(context.Context) error     { return nil }
func (slowStrike) Hits() int64                    { return 1 }

type timesOfFault map[string]time.Duration

func (m timesOfFault) Fault(f history.Fault) { m[f.Phase] = time.Duration(f.AtNS) }

// The phase is planned for second 10, and takes 3 seconds.
func TestAFaultKeepsItsPlaceBesideItsPhase(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		at, lasts, injects, earlierPhases time.Duration
		want                              string
	}{
		"in time":                 {9 * s, 5 * s, 0, s, "fault 9s-14s, phase 10s"},
		"the phase is late":       {9 * s, 5 * s, 0, 20 * s, "fault 20s-25s, phase 21s"},
		"the fault is late":       {9 * s, 5 * s, 7 * s, s, "fault 16s-20s, phase 17s"},
		"between two phases":      {5 * s, 2 * s, 0, 20 * s, "fault 20s-22s, phase 22s"},
		"it begins after its end": {5 * s, 2 * s, 7 * s, s, "fault 12s-13s, phase 13s"},
		"in the middle of it":     {11 * s, s, 0, 20 * s, "fault 21s-22s, phase 20s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			spec := Spec{Kind: statementDelay.Name, On: Database, At: c.at, For: c.lasts, Phase: "p"}
			line := Timeline{faults: []*Fault{{Spec: spec, kind: statementDelay, injector: slowStrike(c.injects)}}}
			line.Tie(map[string]time.Duration{"p": 10 * s})
			zero, times := time.Now(), timesOfFault{}
			var faults sync.WaitGroup
			faults.Go(func() {
				if err := line.Run(t.Context(), zero, times); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(c.earlierPhases)
			leave := line.Enter(t.Context(), zero, "p", 10*s)
			started := time.Since(zero)
			time.Sleep(3 * s)
			leave()
			faults.Wait()
			got := fmt.Sprintf("fault %v-%v, phase %v", times[history.FaultBegan], times[history.FaultHealed], started)
			if got != c.want {
				t.Errorf("%s: %s, want %s", name, got, c.want)
			}
		})
	}
}

// The fault is planned for 10 seconds after the start of its phase, whose third operation hastens it.
func TestAFaultWithinAPhaseStrikesBeforeAQuickPhaseIsOver(t *testing.T) {
	const s = time.Second
	for request, want := range map[time.Duration]time.Duration{s: 3 * s, 20 * s: 11 * s} {
		synctest.Test(t, func(t *testing.T) {
			spec := Spec{Kind: statementDelay.Name, On: Database, At: 11 * s, For: s, Phase: "p"}
			line := Timeline{faults: []*Fault{{Spec: spec, kind: statementDelay, injector: slowStrike(0)}}}
			line.Tie(map[string]time.Duration{"p": s})
			line.Hasten("p", 3)
			zero, times := time.Now(), timesOfFault{}
			var requests sync.WaitGroup
			requests.Go(func() {
				defer line.Enter(t.Context(), zero, "p", s)()
				for range 5 {
					line.Admit(t.Context(), "p", "")
					time.Sleep(request)
				}
			})
			err := line.Run(t.Context(), zero, times)
			if requests.Wait(); err != nil || times[history.FaultBegan] != want {
				t.Errorf("with requests of %v it began at %v, want %v: %v", request, times[history.FaultBegan], want, err)
			}
		})
	}
}

// An outage is planned from second 1 to 14, a kill from 7 to 16, and their phase for second 2. The next one, planned for
// second 10, has a fault 3 seconds after its start.
func TestOnEventsFaultsKeepTheirOrderAndWaitForNoClock(t *testing.T) {
	const s = time.Second
	for takes, want := range map[time.Duration]string{
		s:      "outage 0s-2s, kill 2s-2s, next phase 2s, its fault 5s-6s",
		30 * s: "outage 0s-13s, kill 6s-15s, next phase 31s, its fault 34s-35s",
	} {
		synctest.Test(t, func(t *testing.T) {
			line := Timeline{faults: []*Fault{
				{ID: 0, Spec: Spec{Kind: refuse.Name, On: Database, At: s, For: 13 * s, Phase: "p"}, kind: refuse},
				{ID: 1, Spec: Spec{Kind: replicaKill.Name, On: Replica, At: 7 * s, For: 9 * s, Phase: "p"}, kind: replicaKill},
				{ID: 2, Spec: Spec{Kind: hang.Name, On: Redis, At: 13 * s, For: s, Phase: "q"}, kind: hang},
			}}
			for _, f := range line.faults {
				f.injector = slowStrike(0)
			}
			line.Tie(map[string]time.Duration{"p": 2 * s, "q": 10 * s})
			line.FollowEvents("p", 100)
			zero, log := time.Now(), &faultLog{times: [3]timesOfFault{{}, {}, {}}}
			var next time.Duration
			var phases sync.WaitGroup
			phases.Go(func() {
				leave := line.Enter(t.Context(), zero, "p", 2*s)
				time.Sleep(takes)
				leave()
				line.Enter(t.Context(), zero, "q", 10*s)()
				next = time.Since(zero)
			})
			err := line.Run(t.Context(), zero, log)
			phases.Wait()
			got := fmt.Sprintf("outage %v, kill %v, next phase %v, its fault %v", log.span(0), log.span(1), next, log.span(2))
			if err != nil || got != want || !slices.Equal(log.healed, []int{0, 1, 2}) {
				t.Errorf("%s, healed in the order %v; want %s: %v", got, log.healed, want, err)
			}
		})
	}
}

// faultLog records several faults.
type faultLog struct {
	mu     sync.Mutex
	times  [3]timesOfFault
	healed []int
}

func (l *faultLog) Fault(f history.Fault) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.times[f.ID].Fault(f); f.Phase == history.FaultHealed {
		l.healed = append(l.healed, f.ID)
	}
}

func (l *faultLog) span(id int) string {
	return fmt.Sprintf("%v-%v", l.times[id][history.FaultBegan], l.times[id][history.FaultHealed])
}
