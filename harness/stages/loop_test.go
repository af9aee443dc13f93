package stages

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestEachKeepsTheOrderAndTheWidth(t *testing.T) {
	for name, c := range map[string]struct {
		width, spare int
		rests        string // the item that only waits
		follows      string // the item that needs the end of a
		want         string // each item with the second in which it begins
	}{
		"one testbed":         {width: 1, want: "a0 b3 c4"},
		"two":                 {width: 2, want: "a0 b0 c1"},
		"one follows":         {width: 2, follows: "b", want: "a0 c0 b3"},
		"a wait":              {width: 1, spare: 1, rests: "a", want: "a0 b0 c1"},
		"a wait with no room": {width: 1, rests: "a", want: "a0 b3 c4"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, began := time.Now(), make(chan string, 3)
			var firstEnded atomic.Bool
			ready := func(item string) bool { return item != c.follows || firstEnded.Load() }
			each([]string{"a", "b", "c"}, ready, func() int { return c.width }, c.spare, func(item string, rests func()) {
				time.Sleep(time.Duration(item[0])) // items of one second are noted in their order
				began <- fmt.Sprint(item, int(time.Since(start).Seconds()))
				if item == c.rests {
					rests()
				}
				time.Sleep(time.Second)
				if item == "a" {
					time.Sleep(2 * time.Second)
					firstEnded.Store(true)
				}
			})
			if got := <-began + " " + <-began + " " + <-began; got != c.want {
				t.Errorf("%s: %s, want %s", name, got, c.want)
			}
		})
	}
}

func TestATestbedIsAddedOnlyIfItSavesMoreThanItsStart(t *testing.T) {
	open := combined.Stage{Name: "race", NotRun: interrupted}
	work := combined.Result{Stages: append(slices.Repeat([]combined.Stage{open}, 6), combined.Stage{Took: 2 * time.Second})}
	for name, c := range map[string]struct {
		start   time.Duration
		asked   int
		outside bool
		want    int
	}{
		"no start is known": {want: 1},
		"a slow start":      {start: 8 * time.Second, want: 1},
		"a quick start":     {start: time.Second, want: 2},
		"--parallel 1":      {start: time.Second, asked: 1, want: 1},
		"--parallel 3":      {start: 8 * time.Second, asked: 3, want: 3},
		"a shared store":    {start: time.Second, asked: 3, outside: true, want: 1},
	} {
		p := newPace(pool.One(nil), Options{Parallel: c.asked})
		p.noteStage(c.start, c.outside)
		p.noteResult(work)
		if got := p.width(); got != c.want {
			t.Errorf("%s: %d testbeds, want %d", name, got, c.want)
		}
	}
}

func TestTestbedsThatWouldShareSomethingTakeTurns(t *testing.T) {
	for lines, want := range map[string]bool{
		"": false,
		"evidence: {file: {path: pay.log, key: key}}\n":   true,
		"schema: {command: [migrate], each_time: true}\n": true,
	} {
		if got := isExclusive(testOf(t, "version: 6\n"+lines+server, Options{}).setup.o.Target); got != want {
			t.Errorf("%q: %t", lines, got)
		}
	}
}

// scriptRoutes replaces all probes by stages of some names. Each passes unless do changes its outcome.
func scriptRoutes(t *testing.T, do func(ctx context.Context, route string, turn probe.Turn, out *probe.Outcome), names ...string) {
	all := probe.All
	t.Cleanup(func() { probe.All = all })
	probe.All = []probe.Probe{{Plan: func(test *probe.Test) (stages []probe.Stage, _ error) {
		run := func(ctx context.Context, turn probe.Turn) (out probe.Outcome, _ error) {
			out.Fits = turn.StageName == "check"
			out.Outcome = &result.Outcome{Probe: "script", Coverage: result.Coverage{Tested: true}}
			do(ctx, strings.TrimPrefix(test.Route.Title, "POST "), turn, &out)
			return out, nil
		}
		for _, name := range names {
			stages = append(stages, probe.Stage{Name: name, Run: run})
		}
		stages[0].Demand = probe.Checks
		return stages, nil
	}}}
}

// runRoutes tests two routes of a service that nothing starts.
func runRoutes(ctx context.Context, t *testing.T, o Options) combined.Result {
	t.Helper()
	const text = "version: 6\nurl: http://127.0.0.1:1\nevidence: {command: [\"true\"]}\nendpoints: {a: {path: /a}, b: {path: /b}}\n"
	o.Out = t.TempDir()
	o.File = filepath.Join(o.Out, "idemstorm.yaml")
	err := os.WriteFile(o.File, []byte(text), 0o600)
	if err == nil {
		o.Target, err = target.Load(o.File)
	}
	if err != nil {
		t.Fatal(err)
	}
	test, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	got, err := test.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return got.Result()
}

func TestAllRoutesHaveOneTierBeforeAnyHasTheNext(t *testing.T) {
	doubled, wrong := result.Violation{Invariant: "at-most-once"}, result.Violation{Invariant: "someone-succeeds", Minor: true}
	const first = "/a:check /a:explore /b:check /b:explore "
	for name, c := range map[string]struct {
		found *result.Violation // by the search of /a
		want  string
	}{
		"no finding":     {nil, first + "/a:crash-points /b:crash-points /a:compete /b:compete /a:kills /b:kills"},
		"a wrong answer": {&wrong, first + "/a:crash-points /b:crash-points /a:compete /b:compete /a:kills /b:kills"},
		"doubled work":   {&doubled, first + "/b:crash-points /b:compete /b:kills"},
	} {
		t.Run(name, func(t *testing.T) {
			var ran, told []string
			scriptRoutes(t, func(_ context.Context, route string, turn probe.Turn, out *probe.Outcome) {
				ran = append(ran, route+":"+turn.StageName)
				if c.found != nil && route == "/a" && turn.StageName == probe.Explore {
					out.Outcome.Find(*c.found)
				}
			}, "check", combined.Kills, probe.Compete, probe.CrashPoints, probe.Explore)
			runRoutes(t.Context(), t, Options{Tell: func(line string) { told = append(told, strings.ToLower(line)) }})
			if got := strings.Join(ran, " "); got != c.want {
				t.Errorf("ran %s\nwant %s", got, c.want)
			}
			for _, tier := range combined.Tiers {
				if slices.ContainsFunc(told, func(line string) bool { return strings.HasPrefix(line, tier.String()) }) == (tier == combined.Rest) {
					t.Errorf("each tier but the last has a line; %s in %q", tier, told)
				}
			}
		})
	}
}

func TestAnotherClientWithdrawsWhatItsRouteHasShown(t *testing.T) {
	const why = "take the load generator out"
	var ran []string
	scriptRoutes(t, func(_ context.Context, route string, turn probe.Turn, out *probe.Outcome) {
		if route != "/a" {
			return
		}
		ran = append(ran, turn.StageName)
		if turn.StageName == probe.Explore {
			out.Outcome.Find(result.Violation{Invariant: "someone-succeeds", Minor: true})
		}
		if turn.StageName == probe.CrashPoints {
			turn.Learn(calibration.Calibration{OtherClients: why})
		}
	}, "check", combined.Kills, probe.CrashPoints, probe.Explore)
	got := runRoutes(t.Context(), t, Options{}).Judge()
	if len(ran) != 3 || got.Exit != verdict.ExitInconclusive || len(got.Findings) > 0 || got.Questions[0].Text != why {
		t.Errorf("ran %v, with the verdict %+v", ran, got)
	}
}

func TestARouteKeepsOneExplorationAndOnlyUntilItsEnd(t *testing.T) {
	var explored []weak.Pointer[calibration.Explored]
	kept := map[string]int{}
	scriptRoutes(t, func(_ context.Context, route string, turn probe.Turn, _ *probe.Outcome) {
		runtime.GC()
		for _, p := range explored {
			if p.Value() != nil {
				kept[route+":"+turn.StageName]++
			}
		}
		if route == "/a" && turn.StageName != "check" {
			news := &calibration.Explored{Stage: new(explore.Stage)}
			explored = append(explored, weak.Make(news))
			turn.Learn(calibration.Calibration{Explored: news})
		}
	}, "check", combined.Kills, probe.Compete, probe.CrashPoints, probe.Explore)
	runRoutes(t.Context(), t, Options{})
	if kept["/a:kills"] != 1 || kept["/b:kills"] != 0 {
		t.Errorf("explorations of /a in memory: %v", kept)
	}
}

func TestAStopKeepsTheTiersThatHaveEnded(t *testing.T) {
	for _, byTime := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			scriptRoutes(t, func(ctx context.Context, route string, turn probe.Turn, _ *probe.Outcome) {
				if route != "/b" || turn.StageName != probe.CrashPoints {
					return
				}
				if !byTime {
					interrupt()
				}
				<-ctx.Done()
			}, "check", probe.Explore, probe.CrashPoints, combined.Kills)
			began := time.Now()
			v := runRoutes(ctx, t, Options{Time: time.Minute}).Judge()
			var passed []bool
			for _, s := range v.Stages {
				passed = append(passed, s.Status == result.Held)
			}
			want := []bool{true, true, true, false, true, true, false, false}
			if !slices.Equal(passed, want) || v.Exit != verdict.ExitInconclusive || time.Since(began) > time.Minute {
				t.Errorf("by time = %t: passed %v with exit code %d after %v", byTime, passed, v.Exit, time.Since(began))
			}
		})
	}
}

func TestAQuestionRepeatsNoStage(t *testing.T) {
	var ran []string
	scriptRoutes(t, func(_ context.Context, route string, turn probe.Turn, out *probe.Outcome) {
		if route == "/a" {
			ran = append(ran, turn.StageName)
		}
		if route == "/a" && len(ran) == 3 {
			out.Ask(result.Question{Kind: result.Unfinished, Text: "nobody knows"})
		}
	}, "check", probe.Explore, probe.CrashPoints, combined.Kills)
	got := runRoutes(t.Context(), t, Options{}).Judge()
	if strings.Join(ran, " ") != "check explore crash-points kills" || got.Exit != verdict.ExitInconclusive {
		t.Errorf("ran %v, exit code %d", ran, got.Exit)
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

func TestRecordedReadsComeAfterWrites(t *testing.T) {
	var turns []*routeTurn
	for _, method := range []string{"GET", "POST", "DELETE"} {
		kept := &record.Kept{}
		kept.Method = method
		turns = append(turns, &routeTurn{routeFile: routeFile{of: &route{kept: kept}}})
	}
	if got := readsLast(turns); !slices.Equal(got, []*routeTurn{turns[1], turns[2], turns[0]}) {
		t.Errorf("got %v of %v", got, turns)
	}
}

func TestOnlyAFindingWithoutARaceLeavesTheVariationsToRun(t *testing.T) {
	for preemptions, want := range []string{"check explore variations", "check explore"} {
		var ran []string
		scriptRoutes(t, func(_ context.Context, route string, turn probe.Turn, out *probe.Outcome) {
			if route == "/a" {
				ran = append(ran, turn.StageName)
			}
			if turn.StageName == probe.Explore {
				doubled := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
				out.Outcome = nil
				out.Orders = &schedule.Result{Violating: 1, Schedule: &schedule.Schedule{Preemptions: preemptions, Outcome: doubled}}
			}
		}, "check", probe.Explore, probe.CrashPoints, probe.Variations)
		runRoutes(t.Context(), t, Options{})
		if got := strings.Join(ran, " "); got != want {
			t.Errorf("with %d preemptions: %s", preemptions, got)
		}
	}
}

func TestARouteThatNeedsNoTestEndsWithItsCheck(t *testing.T) {
	for needless, want := range map[bool]bool{true: false, false: true} {
		s := testOf(t, "version: 6\n"+server, Options{}).setup
		s.route = &routeFile{of: &route{Route: combined.Route{Needless: needless}}}
		r := &round{plan: s.plan, o: s.o, setup: s, user: &dialog{setup: s}, turns: make([]*turn, len(s.plan.stages)), last: math.MaxInt}
		check := new(turn)
		check.Fits = true
		r.concludeCheck(t.Context(), check)
		if r.needs(1) != want {
			t.Errorf("needless = %v: the search is needed = %v", needless, !want)
		}
	}
}

// withoutTiers collects what a test tells, apart from the lines of its tiers.
func withoutTiers(told *[]string) func(string) {
	return func(line string) {
		isItsLine := func(tier combined.Tier) bool { return strings.HasPrefix(strings.ToLower(line), tier.String()+": ") }
		if !slices.ContainsFunc(combined.Tiers, isItsLine) && !strings.HasPrefix(line, "Set-up\n") {
			*told = append(*told, line)
		}
	}
}
