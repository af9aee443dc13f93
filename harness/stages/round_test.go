//go:build live

package stages

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

// scripted runs a test with the stages check, first and second. Each passes unless do changes its outcome.
func scripted(t *testing.T, o Options, do func(context.Context, *probe.Test, probe.Turn, *result.Outcome)) reports.Combined {
	return scriptedWith(t, "", o, do)
}

// scriptedWith is scripted with further lines in the target file.
func scriptedWith(t *testing.T, lines string, o Options, do func(context.Context, *probe.Test, probe.Turn, *result.Outcome)) (got reports.Combined) {
	all := probe.All
	defer func() { probe.All = all }()
	probe.All = []probe.Probe{{Plan: func(test *probe.Test) ([]probe.Stage, error) {
		run := func(ctx context.Context, turn probe.Turn) (out probe.Outcome, _ error) {
			out.Fits = turn.StageName == "check"
			out.Outcome = &result.Outcome{Probe: "script", Coverage: result.Coverage{Tested: true}}
			do(ctx, test, turn, out.Outcome)
			return out, nil
		}
		return []probe.Stage{{Name: "check", Demand: probe.Checks, Run: run}, {Name: "first", Run: run}, {Name: "second", Run: run}}, nil
	}}}
	o.Out, o.Parallel = t.TempDir(), 1
	o.File = filepath.Join(o.Out, "idemstorm.yaml")
	err := os.WriteFile(o.File, []byte("version: 6\n"+lines+server), 0o600)
	if err == nil {
		o.Target, err = target.Load(o.File)
	}
	if err != nil {
		t.Fatal(err)
	}
	test, err := New(o)
	if err == nil {
		synctest.Test(t, func(t *testing.T) { got, err = test.Run(t.Context()) })
	}
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestAFinishedStageStandsUnlessTheLateStoreHasWork(t *testing.T) {
	for hasWork, want := range map[bool]string{false: "check first second check second", true: "check first second check first second"} {
		var runs []string
		work := []duty.Effect{{Table: "orders"}}
		got := scripted(t, Options{}, func(ctx context.Context, test *probe.Test, turn probe.Turn, _ *result.Outcome) {
			runs = append(runs, turn.StageName)
			if turn.StageName == "check" {
				turn.Learn(calibration.Calibration{Work: &calibration.Work{Effects: work}})
			}
			if len(runs) != 3 {
				return
			}
			if hasWork {
				work = append(work, duty.Effect{Table: "points"})
			}
			test.Target.NoteFound(target.Found{Addr: "cache:7000", Title: "Redis", Store: target.Store{Kind: "redis"}})
			<-ctx.Done()
		})
		questions := got.Result().Judge().Questions // the script tries none of the duties of its work
		if strings.Join(runs, " ") != want || len(questions) == 0 || slices.ContainsFunc(questions, func(q combined.Question) bool { return q.Kind != result.OpenDuty }) {
			t.Errorf("with work = %v: ran %v, and asked %+v", hasWork, runs, questions)
		}
	}
}

func TestAFailureThatDoesNotComeAgainAfterALateStoreIsNoPass(t *testing.T) {
	runs := 0
	got := scripted(t, Options{}, func(ctx context.Context, test *probe.Test, _ probe.Turn, out *result.Outcome) {
		runs++
		switch runs {
		case 2:
			out.Find(result.Violation{Invariant: "someone-succeeds", Sentence: "It was answered 500."})
		case 3:
			test.Target.NoteFound(target.Found{Addr: "cache:7000", Title: "Redis", Store: target.Store{Kind: "redis"}})
			<-ctx.Done()
		}
	})
	if runs != 6 || got.Exit() != verdict.ExitInconclusive {
		t.Errorf("%d runs, exit code %d", runs, got.Exit())
	}
}

func TestAFindingIsSavedAndShownWhileTheTestGoesOn(t *testing.T) {
	var told []string
	var exits []int
	o := Options{Tell: withoutTiers(&told)}
	scripted(t, o, func(_ context.Context, _ *probe.Test, turn probe.Turn, out *result.Outcome) {
		synctest.Wait()
		saved, err := combined.Load(filepath.Dir(turn.Dir))
		_, missing := os.Stat(filepath.Join(filepath.Dir(turn.Dir), model.HTMLFile))
		if err != nil || missing != nil {
			t.Error(turn.StageName, err, missing)
		}
		exits = append(exits, saved.Verdict.Exit)
		if turn.StageName == "first" {
			out.Find(result.Violation{Invariant: "someone-succeeds", Sentence: "It was answered 500."})
		}
	})
	want := []int{verdict.ExitInconclusive, verdict.ExitInconclusive, verdict.ExitViolated}
	if !slices.Equal(exits, want) || len(told) != 1 || !strings.Contains(told[0], "500") {
		t.Errorf("saved the exit codes %v, and told %q", exits, told)
	}
}

func TestAResultThatIsReadyIsFetchedAfterCtrlC(t *testing.T) {
	var interrupt func()
	waits := probe.Probe{Plan: func(*probe.Test) ([]probe.Stage, error) {
		open := func(ctx context.Context, _ probe.Turn) (probe.Outcome, error) {
			interrupt()
			return probe.Outcome{}, ctx.Err()
		}
		fetch := func(ctx context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
			out.Outcome = &result.Outcome{Probe: "script", Coverage: result.Coverage{Tested: true}}
			if ctx.Err() == nil {
				out.Outcome.Find(result.Violation{Invariant: "at-most-once", Sentence: "A timer ran twice."})
			}
			return out, nil
		}
		return []probe.Stage{{Name: "open", Run: open}, {Name: "wait", Run: fetch, Ready: func() bool { return true }}}, nil
	}}
	onlyCheck(t, func(_ context.Context, _ *probe.Test, out *probe.Outcome) { out.Fits = true }, waits)
	test := testOf(t, "version: 6\n"+server, Options{Out: t.TempDir(), Parallel: 1})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	interrupt = cancel
	got, err := test.Run(ctx)
	if err != nil || got.Exit() != verdict.ExitViolated {
		t.Errorf("%v, exit code %d", err, got.Exit())
	}
}
