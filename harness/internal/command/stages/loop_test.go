package stages

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
)

// playRoutes gives each letter a route with the same stages, and lists these as they end.
func playRoutes(ctx context.Context, seats int, routes, stages string, end func(route rune, a *turn)) string {
	q := &queue{pool: pool.One(nil), seats: seats}
	var mu sync.Mutex
	var runs []string
	var lanes sync.WaitGroup
	for _, route := range routes {
		h := &theatre{room: room{width: 1}, end: func(a *turn, _ int) {
			mu.Lock()
			defer mu.Unlock()
			runs = append(runs, string(route)+":"+a.Name)
			end(route, a)
		}}
		ticket := q.join()
		lanes.Go(func() {
			defer ticket.leave()
			ticket.awaitFirst(ctx)
			newLane(*planned(stages), h, ticket, q.pool, new(calibration.Collector)).run(ctx)
		})
	}
	lanes.Wait()
	return strings.Join(runs, " ")
}

func TestEveryRouteHasItsRaceBeforeAnyHasPairsOrCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := playRoutes(t.Context(), 1, "abc", "check explore compete crash-points", func(route rune, a *turn) {
			if route == 'b' && a.Name == "explore" {
				a.Reused = a.MayShare
				failing(a, "recovers")
			}
		})
		const want = "a:check a:explore b:check b:explore b:explore c:check c:explore a:compete c:compete a:crash-points c:crash-points"
		if got != want {
			t.Error(got)
		}
	})
}

func TestTheQueueFillsItsSeatsAndNoMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		playRoutes(t.Context(), 3, "abcdefghi", "check explore crash-points", func(rune, *turn) {})
		if took := time.Since(began); took != 3*(5+7+12)*time.Second {
			t.Error(took)
		}
	})
}

func TestAnInterruptionEndsTheRoutesThatWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
		defer cancel()
		if got := playRoutes(ctx, 1, "abc", "check crash-points", func(rune, *turn) {}); got != "a:check" {
			t.Error(got)
		}
	})
}

func TestTheLastRoutesTakeTheFreeSeats(t *testing.T) {
	q := &queue{pool: pool.One(nil), seats: 4}
	last := &Test{ticket: q.join(), route: &routeTurn{alone: true}}
	others := []*ticket{q.join(), q.join(), q.join()}
	for i, want := range []int{1, usualWidth, usualWidth} {
		others[i].leave()
		if got := last.roomFor(calibration.Calibration{}); got != (room{width: want}) {
			t.Errorf("with %d routes: %+v", len(q.tickets), got)
		}
	}
}

func TestIdleTestbedsCloseAsSoonAsATestIsInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		closed := 0
		closeIdle := func(ctx context.Context) error {
			closed++
			return ctx.Err()
		}
		if err := closeAtInterruption(ctx, closeIdle)(); err != nil {
			t.Error(err)
		}
		await := closeAtInterruption(ctx, closeIdle)
		interrupt()
		synctest.Wait()
		if closed != 1 || await() == nil {
			t.Errorf("they were closed %d times, or the error is lost", closed)
		}
	})
}

func TestAStageThatWaitsForABlockedKeyLetsAnotherRouteRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &queue{pool: pool.One(nil), seats: 1, spare: 1}
		first, second, third := q.join(), q.join(), q.join()
		waiting := &turn{}
		a := planned("crash-points")
		a.turns = []*turn{waiting}
		first.take(a.claim(0, false))
		if second.take(beforeCheck) {
			t.Fatal("a stage at work has lost its seat")
		}
		wait, end := context.WithCancel(t.Context())
		waiting.rest(wait)
		first.take(a.claim(0, false))
		if !second.take(beforeCheck) || q.testbeds().Most != 2 {
			t.Error("the second route has no seat, or no testbed")
		}
		second.take(a.claim(0, false))
		if third.take(beforeCheck) {
			t.Error("more stages run than there are spare seats")
		}
		end()
		synctest.Wait()
		second.leave()
		first.take(a.claim(0, false))
		if third.take(beforeCheck) {
			t.Error("the spare seat outlasts the wait")
		}
	})
}

func TestRecordedReadsQueueBehindWrites(t *testing.T) {
	var turns []*routeTurn
	for _, method := range []string{"GET", "POST", "DELETE"} {
		kept := &record.Kept{}
		kept.Method = method
		turns = append(turns, &routeTurn{of: &route{kept: kept}})
	}
	if got := readsLast(turns); !slices.Equal(got, []*routeTurn{turns[1], turns[2], turns[0]}) {
		t.Errorf("got %v of %v", got, turns)
	}
}

func TestASeatOpensOnlyIfItSavesMoreThanItsStart(t *testing.T) {
	for start, want := range map[time.Duration]int{time.Second: 4, 5 * time.Second: 3, 20 * time.Second: 2} {
		q := &queue{pool: pool.One(nil), seats: 4, closed: 2}
		for range 3 {
			q.join()
		}
		q.join().open(10*time.Second, start)
		if got := q.capacity(); got != want {
			t.Errorf("four routes whose start takes %v get %d seats, want %d", start, got, want)
		}
	}
}

func TestARouteThatCanStopHalfwayHasItsCrashPointsBeforeAnyPair(t *testing.T) {
	a := planned("check:passed crash-points compete")
	whole := a.claim(1, true).next
	a.halfway = true
	if pair := a.claim(2, true).next; a.claim(1, true).next >= pair || whole <= pair {
		t.Errorf("ranks: %v with two effects, %v with one, and %v for pairs", a.claim(1, true).next, whole, pair)
	}
}
