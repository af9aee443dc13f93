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
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/rerun"
	"github.com/idemstorm/idemstorm/harness/internal/engine/speed"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/renewal"
)

var demands = map[string]probe.Demand{
	"check": probe.Checks, "explore": probe.Searches, "pair-1": probe.Searches, "crash-points": probe.Crashes, "compete": probe.Crashes,
	"race": probe.SendsLoad, "storm": probe.SendsLoad, "errors": probe.SendsLoad, "up": probe.SendsLoad, "timers": probe.Waits,
}

// planned reads stages such as "check:passed explore". Two may run at a time.
func planned(stages string) *agenda {
	a := &agenda{room: room{width: usualWidth}}
	for stage := range strings.FieldsSeq(stages) {
		name, how, _ := strings.Cut(stage, ":")
		begun := map[string]*turn{
			"running": {}, "under-way": {}, "suspected": {state: suspected}, "passed": {state: final},
			"not-passed": {state: final, exit: verdict.ExitViolated}, "ended-test": {state: final, stops: "doubled"},
		}[how]
		if begun != nil {
			begun.Name = name
			begun.underWay.Store(how == "under-way")
		}
		a.plan, a.turns = append(a.plan, probe.Stage{Name: name, Demand: demands[name]}), append(a.turns, begun)
	}
	return a
}

// theatre is a host whose stages take as many seconds as their names have letters.
type theatre struct {
	room room
	end  func(a *turn, run int) // gives each run its result

	mu        sync.Mutex
	runs      []string
	concluded []string
}

func (h *theatre) takeTurn(ctx context.Context, p probe.Stage, a *turn) {
	if p.Demand == probe.Searches {
		defer time.AfterFunc(time.Second, a.UnderWay).Stop()
	}
	select {
	case <-ctx.Done():
		return
	case <-time.After(time.Duration(len(p.Name)) * time.Second):
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runs = append(h.runs, p.Name)
	h.end(a, len(slices.DeleteFunc(slices.Clone(h.runs), func(name string) bool { return name != p.Name })))
}

func (h *theatre) conclude(_ context.Context, _ *lane, a *turn) {
	h.concluded = append(h.concluded, fmt.Sprint(a.Name, " ", time.Now().Second()))
	if a.exit == verdict.ExitViolated {
		a.stops = "it has failed"
	}
}

func (h *theatre) watch(*turn)                          {}
func (h *theatre) roomFor(calibration.Calibration) room { return h.room }
func (h *theatre) timeLeft() time.Duration              { return time.Hour }
func (h *theatre) queued(wait func())                   { wait() }

func (h *theatre) play(t *testing.T, names string) (runs string, exits []int, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		began, q := time.Now(), &queue{pool: pool.One(nil), seats: mostWaiting}
		l := newLane(*planned(names), h, q.join(), q.pool, new(calibration.Collector))
		l.run(t.Context())
		for _, a := range l.finals() {
			exits = append(exits, a.exit)
		}
		took = time.Since(began)
	})
	return strings.Join(h.runs, " "), exits, took
}

func play(t *testing.T, names string, end func(a *turn, run int)) (runs string, exits []int, took time.Duration) {
	return playWaiting(t, names, 0, end)
}

// playWaiting is play for a service that mostly waits.
func playWaiting(t *testing.T, names string, waits int, end func(a *turn, run int)) (runs string, exits []int, took time.Duration) {
	h := theatre{room: room{width: usualWidth + waits, waits: waits}, end: end}
	return h.play(t, names)
}

func failing(a *turn, invariant string) {
	a.exit, a.endsTest = verdict.ExitViolated, invariant != "someone-succeeds"
	a.Run = &verdict.Run{Verdict: verdict.Verdict{Findings: []verdict.Finding{{Invariant: invariant, Status: verdict.Violated}}}}
}

func TestTrafficRunsBesideTheExplorer(t *testing.T) {
	runs, _, took := play(t, "check explore crash-points storm errors", func(*turn, int) {})
	if runs != "check storm explore errors crash-points" || took != (5+7+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestStagesHandOnOneTestbedWhileTimePassesBesideThem(t *testing.T) {
	h := theatre{room: room{width: usualWidth, oneTestbed: true}, end: func(*turn, int) {}}
	runs, _, took := h.play(t, "check explore race crash-points timers")
	if runs != "check timers explore race crash-points" || took != (5+7+4+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestAShortTestHasOneTestbedUnlessItMostlyWaits(t *testing.T) {
	short := &Test{shared: &probe.Test{Short: true}, o: Options{Target: target.Target{}}}
	for name, c := range map[string]struct {
		known calibration.Calibration
		want  bool
	}{
		"a quick start":  {calibration.Calibration{Serving: calibration.Serving{StartTook: time.Second}}, true},
		"a slow start":   {calibration.Calibration{Serving: calibration.Serving{StartTook: longWait}}, true},
		"a slow handler": {calibration.Calibration{Serving: calibration.Serving{StartTook: time.Second, RequestTook: time.Second}}, false},
		"no steps":       {calibration.Calibration{Serving: calibration.Serving{StartTook: longWait, Stepless: true}}, false},
		"restarts":       {calibration.Calibration{Way: &renewal.Way{Restarts: true}}, false},
	} {
		if got := short.roomFor(c.known).oneTestbed; got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAPostponedSearchRunsOnceMoreAfterTheCrashPoints(t *testing.T) {
	h := theatre{room: room{width: usualWidth, oneTestbed: true}, end: func(a *turn, _ int) {
		if a.MayPostpone {
			a.again = rerun.Later
		}
	}}
	runs, exits, _ := h.play(t, "check explore crash-points race")
	if runs != "check explore crash-points explore race" || len(exits) != 4 {
		t.Errorf("%s, with %d results", runs, len(exits))
	}
}

func TestASearchHasItsFirstOrdersToItself(t *testing.T) {
	runs, _, took := play(t, "check explore answers", func(*turn, int) {})
	if runs != "check explore answers" || took != (5+1+7)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestStagesThatWouldWaitForClaimsBeginOnceTheSearchIsUnderWay(t *testing.T) {
	h := theatre{room: room{width: usualWidth, more: 3}, end: func(*turn, int) {}}
	runs, _, took := h.play(t, "check explore crash-points race storm errors")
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

func TestAScenarioThatFailsWithShortSleepsCountsOnlyAtTheRealSpeed(t *testing.T) {
	for always, want := range map[bool]int{true: verdict.ExitViolated, false: verdict.ExitInconclusive} {
		test := &Test{known: new(calibration.Collector), shared: &probe.Test{}, stages: planned("race").plan}
		test.known.Add(calibration.Calibration{Waits: operation.Waits{Sleeps: speed.Sleeps{{Site: "pay.js:3", Lasts: time.Second}}}})
		runs, exits, _ := play(t, "race", func(a *turn, _ int) {
			test.calibrate(test.stages[0], a)
			if always || len(a.Known.Waits.Sleeps) > 0 {
				failing(a, "at-most-once")
			}
		})
		if runs != "race race" || exits[0] != want {
			t.Errorf("always = %v: ran %s, with the exit codes %v", always, runs, exits)
		}
	}
}

func TestAVoidTurnIsReplacedAtOnceAndLeavesOnlyHarmByChance(t *testing.T) {
	for byChance, want := range map[bool]int{true: verdict.ExitInconclusive, false: verdict.ExitHeld} {
		runs, exits, _ := play(t, "crash-points up", func(a *turn, _ int) {
			if a.Name == "up" && a.MayReload {
				a.again = rerun.OnNewProcesses
				a.shown = rerun.Turn{Exit: verdict.ExitViolated, Failed: []string{"at-most-once"}, ByChance: byChance}
			}
		})
		if !strings.HasPrefix(runs, "up up crash-points") || exits[1] != want {
			t.Errorf("by chance = %v: ran %s, with the exit codes %v", byChance, runs, exits)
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
	if runs != "check explore errors crash-points" || took != 12*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestNoResultCountsFromStagesThatHaveSharedAStore(t *testing.T) {
	runs, exits, _ := playWaiting(t, "check explore crash-points u", 3, func(a *turn, run int) {
		a.Outside = a.Name == "explore"
		if a.Name == "u" && run == 1 {
			failing(a, "at-most-once")
		}
	})
	if runs != "check u explore explore crash-points u" || slices.Max(exits) != verdict.ExitHeld {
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
	if runs != "storm crash-points" || len(exits) != 2 {
		t.Errorf("ran %s, with the exit codes %v", runs, exits)
	}
}

func TestAStageIsAnnouncedWhenItEndsUnlessItNeedsAConfirmation(t *testing.T) {
	h := theatre{room: room{width: usualWidth}, end: func(a *turn, _ int) {
		if a.Name == "storm" && a.MayShare {
			failing(a, "recovers")
		}
	}}
	h.play(t, "crash-points up storm")
	if got := strings.Join(h.concluded, ", "); got != "up 2, crash-points 12, storm 17" {
		t.Error(got)
	}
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
