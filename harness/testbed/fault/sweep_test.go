//go:build live

package fault

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// swept is sweptRoutes for one route.
func swept(t *testing.T, kind Kind, keys, threads int, effects ...string) (timeline *Timeline, after []int, kills int) {
	t.Helper()
	return sweptRoutes(t, kind, keys, threads, map[string][]string{"pay": effects})
}

// sweptRoutes lets some requests to each route, with the effects of that route, run under a fault. It returns the number of effects
// that each request had when it was struck, in rising order, and the number of processes that died under them.
func sweptRoutes(t *testing.T, kind Kind, keys, threads int, routes map[string][]string) (timeline *Timeline, after []int, kills int) {
	t.Helper()
	replica := startReplicas(t, 1)
	spec := Spec{Kind: kind.Name, For: time.Second, Phase: "sweep", Replica: 1}
	timeline, err := NewTimeline([]Spec{spec}, System{Replicas: replica})
	if err != nil {
		t.Fatal(err)
	}
	s := timeline.faults[0].injector.(*sweep)
	if err := s.Inject(t.Context()); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var clients sync.WaitGroup
	dead, pool := map[int]bool{}, make(chan struct{}, threads)
	request := func(effects []string) (succeeded bool) {
		process := replica[0].Process()
		select {
		case pool <- struct{}{}:
			defer func() { <-pool }()
		case <-process.Exited():
		}
		if _, ended := process.ExitStatus(); ended {
			return false
		}
		for n, name := range effects {
			cut := false
			s.strike(s, durableEffect{name: name, cut: func() { cut = true }})
			if _, ended := process.ExitStatus(); ended || cut || s.isDown() {
				mu.Lock()
				defer mu.Unlock()
				if after = append(after, n+1); ended {
					dead[process.PID()] = true
				}
				return false
			}
		}
		return true
	}
	for route, effects := range routes {
		for range keys {
			clients.Go(func() {
				if ended, wanted := timeline.Admit(t.Context(), "sweep", route); wanted {
					ended(request(effects))
				}
			})
		}
	}
	clients.Wait()
	if err := s.Heal(t.Context()); err != nil || !replica[0].Running() {
		t.Fatalf("the server does not run after the fault: %v", err)
	}
	slices.Sort(after)
	return timeline, after, len(dead)
}

func TestASweepStrikesOnceAfterEachEffectAlsoOfTheSameName(t *testing.T) {
	for _, kind := range []Kind{replicaKillAfterEffects, pathCutAfterEffects, pathDownAfterEffects} {
		timeline, after, kills := swept(t, kind, 8, 8, "progress", "stock", "progress")
		doubts, notChecked := timeline.Coverage()
		if !slices.Equal(after, []int{1, 2, 3}) || len(doubts)+len(notChecked) > 0 {
			t.Errorf("%s struck after %v: %v %v", kind.Name, after, doubts, notChecked)
		}
		if kills > 1 {
			t.Errorf("%s needed %d starts", kind.Name, kills)
		}
	}
}

func TestASweepStrikesEachRouteToItsEnd(t *testing.T) {
	routes := map[string][]string{"log in": {}, "deposit": {"claim"}, "order": {"claim", "stock", "answer"}}
	for _, kind := range []Kind{replicaKillAfterEffects, pathDownAfterEffects} {
		timeline, after, _ := sweptRoutes(t, kind, 8, 8, routes)
		if doubts, _ := timeline.Coverage(); !slices.Equal(after, []int{1, 1, 2, 3}) || len(doubts) > 0 {
			t.Errorf("%s struck after %v: %v", kind.Name, after, doubts)
		}
	}
	timeline, _, _ := sweptRoutes(t, pathDownAfterEffects, 2, 8, routes)
	if doubts, _ := timeline.Coverage(); len(doubts) != 1 || !strings.Contains(doubts[0], "phase sweep to order succeeded") {
		t.Errorf("with too few keys for one route: %v", doubts)
	}
}

func TestAServerWithOneThreadIsKilledForEachEffect(t *testing.T) {
	if _, after, kills := swept(t, replicaKillAfterEffects, 8, 1, "a", "b", "c"); !slices.Equal(after, []int{1, 2, 3}) || kills != 3 {
		t.Errorf("%d kills struck after %v", kills, after)
	}
}

func TestASweepSaysWhatItLeftOut(t *testing.T) {
	timeline, _, _ := swept(t, replicaKillAfterEffects, 2, 8, "a", "b", "c")
	if doubts, _ := timeline.Coverage(); len(doubts) != 1 || !strings.Contains(doubts[0], "struck after 2 durable effects") {
		t.Errorf("with too few keys: %v", doubts)
	}
	timeline, _, _ = swept(t, pathCutAfterEffects, 2, 8)
	if doubts, notChecked := timeline.Coverage(); len(doubts) > 0 || len(notChecked) != 1 {
		t.Errorf("without effects: %v, %v", doubts, notChecked)
	}
}

func TestAnInterruptedSweepLetsHeldRequestsGo(t *testing.T) {
	spec := Spec{Kind: replicaKillAfterEffects.Name, For: time.Second, Phase: "sweep", Replica: 1}
	timeline, err := NewTimeline([]Spec{spec}, System{Replicas: startReplicas(t, 1)})
	if err != nil {
		t.Fatal(err)
	}
	s := timeline.faults[0].injector.(*sweep)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	if err := s.Inject(ctx); err != nil {
		t.Fatal(err)
	}
	timeline.Admit(ctx, "sweep", "pay")
	time.AfterFunc(10*time.Millisecond, interrupt)
	s.strike(s, durableEffect{name: "a"})
	if err := s.Heal(ctx); err != nil {
		t.Error(err)
	}
	if _, wanted := timeline.Admit(t.Context(), "sweep", "pay"); wanted {
		t.Error("a request is admitted after the end")
	}
}
