package quick

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

var everyOrder = explore.Options{Preemptions: schedule.Unbounded, Symmetry: true}

func open(t *testing.T, o rig.Options) *exploration.Exploration {
	t.Helper()
	o.Quiet = cmp.Or(o.Quiet, time.Minute) // so that a busy machine is not taken for a request that waits
	x, clean, err := exploration.OpenTemporaryExploration(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := clean(); err != nil {
			t.Error(err)
		}
	})
	return x
}

func TestALockInOneProcessProtectsNoOther(t *testing.T) {
	t.Parallel()
	shop := describe(t, "lock-in-process", orders)
	one := open(t, rig.Options{Target: shop, OneProcess: true, Quiet: 300 * time.Millisecond})
	if got := must(one.Explore(t.Context(), everyOrder))(t); got.Exit() != verdict.ExitInconclusive || got.Violating > 0 {
		t.Errorf("in one process: %s %q", got.Sentence(), got.Open)
	}
	x := open(t, rig.Options{Target: shop})
	found := must(x.Explore(t.Context(), everyOrder))(t)
	race := []string{"1 GET keys", "2 GET keys", "2 INSERT orders, PUT keys", "1 INSERT orders, PUT keys"}
	wantSteps(t, found.Schedule, race...)
	again := must(x.Replay(t.Context(), found.Schedule))(t)
	if wantSteps(t, again.Schedule, race...); again.Exit() != verdict.ExitViolated {
		t.Error("the replay does not fail")
	}
}

func TestAMendedServiceIsTriedAroundItsOldSchedule(t *testing.T) {
	t.Parallel()
	broken := open(t, rig.Options{Target: describe(t, "look-then-insert", orders)})
	found := must(broken.Explore(t.Context(), everyOrder))(t)
	if found.Schedule == nil {
		t.Fatal(found.Sentence())
	}
	again := must(open(t, rig.Options{Target: describe(t, "none-after-a-look", orders)}).Replay(t.Context(), found.Schedule))(t)
	if again.Exit() != verdict.ExitHeld || !strings.Contains(again.Changed, "at step 3, request 2 sent INSERT orders, PUT keys") ||
		again.Around.Schedules < 2 {
		t.Errorf("%+v", again)
	}
}

func TestDifferentRequestsMustEndLikeASerialOrder(t *testing.T) {
	t.Parallel()
	together := func(t *testing.T, mistake string) schedule.Result {
		shop := describe(t, mistake, "endpoints: {buy: {path: /seats, body: '{}'}}\n")
		x := open(t, rig.Options{Target: shop, Together: []string{"buy", "buy"}, Keys: rig.DifferentKeys})
		return must(x.Explore(t.Context(), everyOrder))(t)
	}
	t.Run("correct", func(t *testing.T) {
		t.Parallel()
		if got := together(t, ""); got.Exit() != verdict.ExitHeld || got.Schedules != 3 {
			t.Errorf("%s %q", got.Sentence(), got.Open)
		}
	})
	t.Run("lost update", func(t *testing.T) {
		t.Parallel()
		got := together(t, "lost-update")
		const sale = "INSERT keys, INSERT seats, PUT halls"
		wantSteps(t, got.Schedule, "1 GET halls", "2 GET halls", "2 "+sale, "1 "+sale)
		if !got.Schedule.Outcome.Breaks(invariant.Serializable) {
			t.Errorf("%+v", got.Schedule.Outcome.Violated)
		}
	})
}

func TestAServiceOfOneProcessIsExploredInOneProcess(t *testing.T) {
	t.Parallel()
	for mistake, exit := range map[string]int{
		"": verdict.ExitHeld, "look-then-insert": verdict.ExitViolated, "lock-in-process": verdict.ExitInconclusive,
	} {
		for _, way := range []string{"replicas: 1", "one_process: true"} {
			t.Run(mistake+"/"+way, func(t *testing.T) {
				t.Parallel()
				o := rig.Options{Target: describe(t, mistake, orders, way)}
				if exit == verdict.ExitInconclusive {
					o.Quiet = 300 * time.Millisecond // the second request waits for the lock, where no proxy sees it
				}
				x := open(t, o)
				got := must(x.Explore(t.Context(), everyOrder))(t)
				waited := strings.Contains(strings.Join(got.Open, "\n"), "sent no statement for") // longer after a slow answer
				if got.Exit() != exit || got.Schedules == 0 || x.Processes() != 1 || waited != (exit == verdict.ExitInconclusive) {
					t.Errorf("%d processes: %s %q", x.Processes(), got.Sentence(), got.Open)
				}
			})
		}
	}
}

// Requests that nobody orders are judged like a schedule.
func TestLuckCountsTheAttemptsThatBreakAnInvariant(t *testing.T) {
	t.Parallel()
	luck := func(mistake string) search.Luck {
		return must(open(t, rig.Options{Target: describe(t, mistake, orders)}).Luck(t.Context(), "at-most-once", 30))(t)
	}
	if got := luck(""); got != (search.Luck{Attempts: 30}) {
		t.Errorf("a correct service: %+v", got)
	}
	if got := luck("slow-insert"); got.Hits == 0 {
		t.Errorf("a broken service: %+v", got)
	}
}

// The shop knows an operation by a header of the file, as a consumer knows one by message.id.
func TestEachScheduleHasItsOwnValueInAHeader(t *testing.T) {
	t.Parallel()
	for _, placeholder := range []string{"{{key}}", "{{unique}}"} {
		lines := "key: {header: Request-Id}\n" +
			"request: {path: /orders, headers: {Idempotency-Key: '" + placeholder + "'}, body: {cents: 500}}\n"
		x := open(t, rig.Options{Target: describe(t, "", lines)})
		if got := must(x.Explore(t.Context(), everyOrder))(t); got.Exit() != verdict.ExitHeld {
			t.Errorf("%s: %s %q", placeholder, got.Sentence(), got.Open)
		}
	}
}
