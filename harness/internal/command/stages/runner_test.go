package stages

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// play runs stages that take as many seconds as their names have letters. end gives each run its result.
func play(t *testing.T, names string, end func(a *turn, run int)) (runs string, exits []int, took time.Duration) {
	return playWaiting(t, names, 0, end)
}

// playWaiting is play for a service that mostly waits, which the check finds out after a second.
func playWaiting(t *testing.T, names string, waits int, end func(a *turn, run int)) (runs string, exits []int, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		count, began := map[string]int{}, time.Now()
		l := newRunner(planned(names))
		l.pool, l.deadline, l.openAhead = pool.New(nil, pool.Limits{}), began.Add(time.Hour), func(context.Context, int) {}
		l.watch, l.announce = func(*turn) {}, func(*turn) {}
		if waits > 0 {
			waiting := make(chan int, 1)
			l.waiting = waiting
			time.AfterFunc(time.Second, func() { waiting <- waits })
		}
		l.run = func(ctx context.Context, p probe.Stage, a *turn) {
			if p.Demand == probe.Searches {
				defer time.AfterFunc(time.Second, a.UnderWay).Stop()
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Duration(len(a.Name)) * time.Second):
			}
			mu.Lock()
			defer mu.Unlock()
			count[a.Name]++
			runs += " " + a.Name
			end(a, count[a.Name])
		}
		for i := range l.plan {
			a, _ := l.result(t.Context(), i)
			if exits = append(exits, a.exit); a.exit == verdict.ExitViolated {
				break
			}
		}
		l.stop()
		took = time.Since(began)
	})
	return strings.TrimSpace(runs), exits, took
}

func failing(a *turn, invariant string) {
	a.exit, a.endsTest = verdict.ExitViolated, invariant != "someone-succeeds"
	a.Run = &verdict.Run{Verdict: verdict.Verdict{Findings: []verdict.Finding{{Invariant: invariant, Status: verdict.Violated}}}}
}

func TestStagesAfterTheExplorerRunSideBySide(t *testing.T) {
	runs, _, took := play(t, "check explore crash-points storm errors", func(*turn, int) {})
	if runs != "check explore storm errors crash-points" || took != (5+7+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestCrashPointsComeFirstAndAloneAfterAPrematureAcknowledgement(t *testing.T) {
	runs, _, _ := play(t, "check explore crash-points race", func(a *turn, _ int) { a.premature = a.Name == "check" })
	if runs != "check crash-points explore race" {
		t.Error(runs)
	}
}

func TestOnlyAProbeWithFewRequestsRunsBesideASearch(t *testing.T) {
	runs, _, took := play(t, "check explore race answers", func(*turn, int) {})
	if runs != "check explore answers race" || took != (5+7+4)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestNoTestbedStartsSlowlyBesideASearch(t *testing.T) {
	runs, _, took := play(t, "check explore answers", func(a *turn, _ int) { a.startTook = 5 * time.Second })
	if runs != "check explore answers" || took != (5+7+7)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestASearchHasItsFirstOrdersToItself(t *testing.T) {
	runs, _, took := play(t, "check explore answers", func(*turn, int) {})
	if runs != "check explore answers" || took != (5+1+7)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestALongSearchKeepsOthersWaitingForTwoStartsOfASlowService(t *testing.T) {
	for start, want := range map[time.Duration]time.Duration{time.Second: 5 + 23, 7 * time.Second: 5 + 14 + 12, 20 * time.Second: 5 + 23 + 12} {
		runs, _, took := play(t, "check explore-for-a-long-time crash-points race storm", func(a *turn, _ int) {
			if a.Name == "check" {
				a.startTook = start
			}
		})
		if took != want*time.Second {
			t.Errorf("with a start of %v: %s in %v", start, runs, took)
		}
	}
}

func TestStagesThatWouldWaitForClaimsBeginOnceTheSearchIsUnderWay(t *testing.T) {
	runs, _, took := play(t, "check explore crash-points race storm errors", func(a *turn, _ int) {
		a.startTook, a.more = time.Second/4, 3
	})
	if !strings.HasPrefix(runs, "check race storm") || took != (5+1+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestOnlyAServiceThatStartsQuicklyGetsMoreTestbedsForItsWaits(t *testing.T) {
	const file = "version: 2\nrequest: {path: /pay}\nstart: {command: [serve]}\n"
	wide := &turn{Turn: probe.Turn{Wide: func() bool { return true }}}
	for _, c := range []struct {
		lifetime     string
		seen         calibration.Serving
		more, shared int
	}{
		{"none", calibration.Serving{StartTook: time.Millisecond}, 0, 1},
		{"none", calibration.Serving{StartTook: time.Millisecond, Calls: true}, 1, 2},
		{"5s", calibration.Serving{StartTook: time.Millisecond}, mostMore, 2},
		{"5s", calibration.Serving{StartTook: 2 * time.Second}, 0, 2},
		{"5m", calibration.Serving{StartTook: 2 * time.Second}, 1, 2},
		{"5m", calibration.Serving{StartTook: 5 * time.Second, Calls: true}, 0, 2},
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte(file+"lock_lifetime: "+c.lifetime))
		more, shared := moreAtOnce(parsed, c.seen), crashTestbeds(parsed, c.seen, wide)
		if err != nil || more != c.more || shared != c.shared {
			t.Errorf("%s, %+v: %d more probes, %d testbeds for crash points, %v", c.lifetime, c.seen, more, shared, err)
		}
	}
}

func TestAResultOfAUsedTestbedCountsOnlyIfItPassesOrNamesADoubledKey(t *testing.T) {
	ofKey := func(a *turn, invariant string) {
		failing(a, invariant)
		a.Run.Verdict.Findings[0].Violations = []verdict.Violation{{Key: "k"}}
	}
	anError := func(a *turn, struck bool) {
		ofKey(a, "someone-succeeds")
		a.AfterFaults = struck
	}
	asks := func(a *turn, questions ...verdict.Question) {
		a.exit = verdict.ExitInconclusive
		a.Ask(questions...)
	}
	row := verdict.Question{Kind: verdict.AmbiguousPlace, Place: "shipments", Text: "Duplicates added a row."}
	late := verdict.Question{Kind: verdict.LateWork, Place: "mails", Text: "A row came late."}
	for name, c := range map[string]struct {
		used func(*turn)
		runs string
		exit int
	}{
		"passed":       {func(*turn) {}, "race", verdict.ExitHeld},
		"doubled key":  {func(a *turn) { ofKey(a, "at-most-once") }, "race", verdict.ExitViolated},
		"another sum":  {func(a *turn) { failing(a, "at-most-once") }, "race race", verdict.ExitInconclusive},
		"an error":     {func(a *turn) { anError(a, false) }, "race race", verdict.ExitInconclusive},
		"after faults": {func(a *turn) { anError(a, true) }, "race race", verdict.ExitHeld},
		"a sum after faults": {
			func(a *turn) { failing(a, "at-most-once"); a.AfterFaults = true }, "race race", verdict.ExitInconclusive,
		},
		"another row":    {func(a *turn) { asks(a, row) }, "race", verdict.ExitInconclusive},
		"late work":      {func(a *turn) { asks(a, late) }, "race race", verdict.ExitHeld},
		"both":           {func(a *turn) { asks(a, row, late) }, "race race", verdict.ExitInconclusive},
		"key stays open": {func(a *turn) { ofKey(a, "recovers") }, "race race", verdict.ExitInconclusive},
		"in doubt":       {func(a *turn) { a.exit = verdict.ExitInconclusive }, "race race", verdict.ExitHeld},
	} {
		runs, exits, _ := play(t, "race", func(a *turn, _ int) {
			if a.Reused = a.MayShare; a.Reused {
				c.used(a)
			}
		})
		if runs != c.runs || exits[0] != c.exit {
			t.Errorf("%s: ran %s, with the exit codes %v", name, runs, exits)
		}
	}
}

func TestSharingEndsWhenItHasMisledTwice(t *testing.T) {
	runs, exits, _ := play(t, "race storm errors", func(a *turn, _ int) {
		if a.Reused = a.MayShare; a.Reused {
			failing(a, "someone-succeeds")
			a.AfterFaults = true
		}
	})
	if strings.Count(runs, "race") != 2 || strings.Count(runs, "errors") != 1 || slices.Max(exits) != verdict.ExitHeld {
		t.Errorf("ran %s, with the exit codes %v", runs, exits)
	}
}

func TestTheExplorerOfAServiceThatWaitsBeginsBesideTheCheck(t *testing.T) {
	runs, _, took := playWaiting(t, "check explore crash-points errors", 3, func(*turn, int) {})
	if runs != "check explore errors crash-points" || took != (1+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestNoResultCountsFromStagesThatHaveSharedAStore(t *testing.T) {
	runs, exits, _ := playWaiting(t, "check explore crash-points up", 3, func(a *turn, run int) {
		if a.Outside = a.Name == "explore"; a.Name == "up" && run == 1 {
			failing(a, "at-most-once")
		}
	})
	if runs != "check up explore explore crash-points up" || slices.Max(exits) != verdict.ExitHeld {
		t.Errorf("ran %s, with the exit codes %v", runs, exits)
	}
}

func TestAServiceWaitsOnlyIfACrashPointTakesLongerThanItsStart(t *testing.T) {
	const file = "version: 2\nrequest: {path: /pay}\nstart: {command: [serve]}\n"
	for _, c := range []struct {
		more string
		seen calibration.Serving
		want int
	}{
		{"effects_within: 3s", calibration.Serving{StartTook: time.Second}, 9},
		{"effects_within: 3s", calibration.Serving{StartTook: 5 * time.Second}, 1},
		{"effects_within: 3s", calibration.Serving{StartTook: 10 * time.Second}, 0},
		{"effects_within: 3s", calibration.Serving{StartTook: time.Second, OtherStores: true}, 0},
		{"effects_within: 3s\nreset: {command: [wipe]}", calibration.Serving{StartTook: time.Second}, 0},
		{"", calibration.Serving{StartTook: time.Millisecond}, 0},
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte(file+c.more))
		if got := waitsPerStart(parsed, c.seen); err != nil || got != c.want {
			t.Errorf("%q, %+v: %d, %v", c.more, c.seen, got, err)
		}
	}
}

func TestWhatOtherStagesCanExplainCountsOnlyIfItComesAgainWithoutThem(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(a *turn, run int)
		runs string
		exit int
	}{
		"late once": {func(a *turn, run int) {
			if run == 1 {
				failing(a, "recovers")
			}
		}, "race race errors storm", verdict.ExitInconclusive},
		"in doubt once": {func(a *turn, run int) {
			if run == 1 {
				a.exit = verdict.ExitInconclusive
			}
		}, "race errors race storm", verdict.ExitHeld},
		"a lost call": {func(a *turn, _ int) {
			a.exit = verdict.ExitInconclusive
			a.Ask(verdict.Question{Kind: verdict.AmbiguousPlace, Place: "POST /charges", Text: "It was not called."})
		}, "race errors storm", verdict.ExitInconclusive},
		"always late":    {func(a *turn, _ int) { failing(a, "recovers") }, "race race", verdict.ExitViolated},
		"executed twice": {func(a *turn, _ int) { failing(a, "at-most-once") }, "race", verdict.ExitViolated},
		"always in doubt": {
			func(a *turn, _ int) { a.exit = verdict.ExitInconclusive }, "race errors race storm", verdict.ExitInconclusive,
		},
	} {
		runs, exits, _ := play(t, "race errors storm", func(a *turn, run int) {
			if a.Name == "race" || name == "always in doubt" {
				c.end(a, run)
			}
		})
		if runs != c.runs || exits[0] != c.exit {
			t.Errorf("%s: ran %s, with the exit codes %v", name, runs, exits)
		}
	}
}

func TestAStageThatABusyMachineHasDisturbedRunsOnceMoreAlone(t *testing.T) {
	for name, c := range map[string]struct {
		kind      verdict.QuestionKind
		times     int
		runs      string
		firstExit int
	}{
		"once":          {verdict.Disturbed, 1, "race race", verdict.ExitHeld},
		"always":        {verdict.Disturbed, 9, "race race", verdict.ExitInconclusive},
		"another doubt": {verdict.Unfinished, 1, "race", verdict.ExitInconclusive},
	} {
		runs, exits, _ := play(t, "race", func(a *turn, run int) {
			if run <= c.times {
				a.doubt(verdict.Question{Kind: c.kind, Text: "no final answer"})
			}
			if run > 1 && a.MayShare {
				t.Errorf("%s: the second turn shares its testbed", name)
			}
		})
		if runs != c.runs || exits[0] != c.firstExit {
			t.Errorf("%s: ran %s, with the exit codes %v", name, runs, exits)
		}
	}
}

func TestAnEarlierStageFinishesWhenALaterOneHasFailed(t *testing.T) {
	runs, exits, _ := play(t, "crash-points storm errors", func(a *turn, _ int) { failing(a, "at-most-once") })
	if runs != "storm crash-points" || len(exits) != 1 {
		t.Errorf("ran %s, with the exit codes %v", runs, exits)
	}
}

func TestAStageIsAnnouncedWhenItEndsUnlessItNeedsAConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, r := time.Now(), newRunner(planned("crash-points up storm"))
		r.pool, r.deadline, r.watch = pool.New(nil, pool.Limits{}), began.Add(time.Hour), func(*turn) {}
		r.run = func(_ context.Context, _ probe.Stage, a *turn) {
			if time.Sleep(time.Duration(len(a.Name)) * time.Second); a.Name == "storm" && a.MayShare {
				failing(a, "recovers")
			}
		}
		var lines []string
		r.announce = func(a *turn) { lines = append(lines, fmt.Sprint(a.Name, " ", time.Since(began))) }
		for i := range r.plan {
			if a, announced := r.result(t.Context(), i); !announced {
				r.announce(a)
			}
		}
		if got := strings.Join(lines, ", "); got != "up 2s, crash-points 12s, storm 17s" {
			t.Error(got)
		}
	})
}

func TestStagesTakeTurnsIfTheyWouldShareSomething(t *testing.T) {
	const file = "version: 2\nrequest: {path: /pay}\nstart: {command: [serve]"
	for more, want := range map[string]int{
		"}":                              3,
		", replicas: 1}":                 1,
		"}\nreset: {command: [wipe]}":    1,
		"}\nevidence: {command: [list]}": 1,
		"}\ncalls: {BANK: {url: 'http://127.0.0.1:9'}}": 1,
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte(file+more))
		if got := width(parsed, 3); err != nil || got != want {
			t.Errorf("%q: %d, %v", more, got, err)
		}
	}
}
