package quick

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestWorkThatFollowsItsAnswerIsAwaitedWithoutAQuestion(t *testing.T) {
	t.Parallel()
	shop := describe(t, "none-but-late", orders)
	tested := test(t, shop, "race")
	tested.wants(t, verdict.ExitHeld)
	if again := must(stages.Rejudge(tested.dir, ""))(t); again.Unread != "" {
		t.Errorf("check --accept would refuse the file that the test has written: %s", again.Unread)
	}
	if saved := must(target.Load(shop.File()))(t); saved.Effects() <= time.Second {
		t.Errorf("the file has effects_within: %q", saved.EffectsWithin)
	}
}

func TestLateWorkThatEachAttemptRepeatsFails(t *testing.T) {
	t.Parallel()
	test(t, describe(t, "late-for-each-attempt", orders+"once: [parcels]\n"), "race").wants(t, verdict.ExitViolated, "acked-durable", "at-most-once")
}

func TestAnAnswerOf202NeedsNoLaterWork(t *testing.T) {
	t.Parallel()
	test(t, describe(t, "none-but-202", orders), "race").wants(t, verdict.ExitHeld)
}

func TestARetryThatGetsASecondOrderNeedsNoSearchIfEachOperationWaits(t *testing.T) {
	t.Parallel()
	const lines = "version: 6\nstores: {ROWS: memory-rows}\neffects_within: 50ms\n"
	for _, way := range []string{"", "rewind: stores\n"} {
		got := test(t, load(t, lines+way+orders, "MISTAKE: forgets-key"))
		got.wants(t, verdict.ExitViolated, "at-most-once")
		if n := got.stage(t, "explore").Orders.Schedules; n > 0 {
			t.Errorf("it has played %d schedules:\n%s", n, got.summary)
		}
		saved, _, err := preflight.RejudgeControls(filepath.Join(got.dir, "check"), func(*effect.Declared) {})
		retries := slices.DeleteFunc(saved.Facts.Controls, func(w effect.Window) bool { return w.Kind != effect.Repetition })
		if err != nil || len(retries) != 5 {
			t.Errorf("%d retries, %v; want the four careful ones, and one that confirms them", len(retries), err)
		}
	}
}
