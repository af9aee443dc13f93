package quick

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// pointsOf names each crash point by its fault and step, and marks those with a violation.
func pointsOf(r schedule.CrashResult) (points []string) {
	for _, p := range r.Points {
		point := fmt.Sprint(p.Fault, " ", p.SQL)
		for _, v := range p.Outcome.Violated {
			point += ": " + v.Invariant
		}
		points = append(points, point)
	}
	slices.Sort(points)
	return points
}

var cuts = []string{"cut-before", "cut-after"}

func TestOnlyACrashBetweenTwoCommitsLosesTheOrder(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: describe(t, "two-commits", orders)})
	got := pointsOf(must(x.Crash(t.Context(), crashes.Options{Faults: cuts}))(t))
	want := []string{
		"cut-after INSERT keys: acked-durable", "cut-after INSERT orders",
		"cut-before INSERT keys", "cut-before INSERT orders: acked-durable",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the crash points are\n%q, want\n%q", got, want)
	}
	first := must(x.Crash(t.Context(), crashes.Options{Faults: cuts, First: true}))(t)
	if last := first.Points[len(first.Points)-1]; first.Violating != 1 || len(last.Outcome.Violated) == 0 {
		t.Errorf("the crash points went on after the first violation: %q", pointsOf(first))
	}
}

func TestARetryDoesNotHideALostOrderWhoseKeyNoRowShows(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: describe(t, "ignores-errors", orders)})
	got := must(x.Crash(t.Context(), crashes.Options{Faults: cuts}))(t)
	if len(got.Points) != len(cuts) {
		t.Fatalf("the crash points are %q", pointsOf(got))
	}
	for _, p := range got.Points {
		if p.Outcome.Breaks("acked-durable") != (p.Fault == "cut-before") {
			t.Errorf("%s: %+v", p.Fault, p.Outcome)
		}
	}
}

func TestHalfAnExecutionIsLostWorkIfItsRetryIsRefusedAsCompleted(t *testing.T) {
	t.Parallel()
	const refuses = "lock_lifetime: none\ncontract: {replay: {does: refuses, status: [409]}}\n"
	for mistake, loses := range map[string]bool{"refuses-retries": false, "two-commits-and-refusals": true} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			x := open(t, rig.Options{Target: describe(t, mistake, orders+refuses)})
			got := must(x.Crash(t.Context(), crashes.Options{Faults: cuts}))(t)
			lost := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return p.Outcome.Breaks("acked-durable") })
			if lost != loses || !loses && got.Exit() != verdict.ExitHeld {
				t.Errorf("the crash points are %q, and open is %q", pointsOf(got), got.Open)
			}
		})
	}
}

func TestACallCountsAgainstAKeyOnlyIfItCarriesItOrComesAgain(t *testing.T) {
	t.Parallel()
	for mistake, exit := range map[string]int{
		"none-but-sweeps": verdict.ExitHeld, "sweeps-once-without-key": verdict.ExitInconclusive, "sweeps-without-key": verdict.ExitViolated,
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			x := open(t, rig.Options{Target: describe(t, mistake, refunds+bank)})
			if got := must(x.Crash(t.Context(), crashes.Options{Faults: cuts}))(t); got.Exit() != exit {
				t.Errorf("exit code %d, want %d; the crash points are %q, and open is %q", got.Exit(), exit, pointsOf(got), got.Open)
			}
		})
	}
}

func TestHalfAnExecutionDoesNotPassIfNoRowShowsItsKey(t *testing.T) {
	t.Parallel()
	const refuses = "lock_lifetime: none\ncontract: {replay: {does: refuses, status: [409]}}\n"
	test(t, describe(t, "hidden-half", orders+refuses), "crash-points").wants(t, verdict.ExitViolated, "acked-durable") // each retry gets 409
}

func TestEachWriteToSQLiteFailsOnce(t *testing.T) {
	t.Parallel()
	for mistake, c := range map[string]struct {
		points []string
		cause  string
	}{
		"none":           {[]string{"write-fails INSERT keys", "write-fails INSERT orders"}, ""},
		"ignores-errors": {[]string{"write-fails INSERT keys: acked-durable"}, "ignored its error"},
		"key-first":      {[]string{"write-fails INSERT keys", "write-fails INSERT orders: acked-durable"}, "skipped the rest"},
		"order-first":    {[]string{"write-fails INSERT keys: at-most-once", "write-fails INSERT orders"}, "The retry repeated"},
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			got := test(t, describe(t, mistake+" in {{data_dir}}", "request: {path: /filed, body: '{}'}\n"), "crash-points")
			says := strings.Join(strings.Fields(got.summary), " ")
			if points := pointsOf(*got.stage(t, "crash-points").Crashes); !slices.Equal(points, c.points) || !strings.Contains(says, c.cause) {
				t.Errorf("the crash points are %q, want %q and the cause %q\n%s", points, c.points, c.cause, got.summary)
			}
			if c.cause == "" {
				got.wants(t, verdict.ExitHeld)
			}
		})
	}
}

func TestASlowHeartbeatIsNoPartOfTheWork(t *testing.T) {
	t.Parallel()
	const lines = "request: {path: /payouts, body: '{\"cents\": 5}'}\neffects_within: 500ms\nnot_compared: [beats]\n" + bank
	x := open(t, rig.Options{Target: describe(t, "none-but-heartbeat", lines)})
	got := must(x.Crash(t.Context(), crashes.Options{Faults: []string{"cut-before"}}))(t)
	if struck := strings.Join(pointsOf(got), ", "); got.Violating > 0 || !strings.Contains(struck, "outbox") || strings.Contains(struck, "beats") {
		t.Errorf("the crash points are %s", struck)
	}
}

func TestCrashPointsEndOnceTheServiceRefusesAllNewRequests(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: describe(t, "runs-out at "+t.TempDir()+"/no-funds", orders)})
	got, err := x.Crash(t.Context(), crashes.Options{Faults: append(slices.Clone(cuts), "cut-in-flight")})
	if err == nil || !strings.Contains(err.Error(), "has stopped executing new requests: one was answered 402") {
		t.Errorf("%v, after the crash points %q", err, pointsOf(got))
	}
}
