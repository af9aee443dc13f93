package stages

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func TestAShortTestThatHasFailedEndsAfterAMinute(t *testing.T) {
	refuses := probe.Probe{Kind: "refuses", Plan: func(*probe.Test) ([]probe.Stage, error) {
		fails := func(_ context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
			out.Outcome = &result.Outcome{Probe: "refuses", Coverage: result.Coverage{Tested: true}}
			out.Outcome.Find(result.Violation{Invariant: "someone-succeeds", Sentence: "It was answered 500."})
			return out, nil
		}
		waits := func(ctx context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
			select {
			case <-ctx.Done():
			case <-time.After(5 * time.Minute):
				out.Outcome = &result.Outcome{Probe: "refuses", Coverage: result.Coverage{Tested: true}}
			}
			return out, nil
		}
		return []probe.Stage{{Name: "first", Run: fails}, {Name: "slow", Run: waits}, {Name: "last", Run: waits}}, nil
	}}
	onlyCheck(t, func(_ context.Context, _ *probe.Test, out *probe.Outcome) { out.Fits = true }, refuses)
	of, err := target.Parse("idemstorm.yaml", []byte("version: 4\nstart: {command: [serve]}\nrequest: {path: /pay}\n"))
	if err != nil {
		t.Fatal(err)
	}
	for all, want := range map[bool]time.Duration{false: time.Minute, true: 10 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			test, err := New(Options{Target: of, Out: t.TempDir(), All: all, Parallel: 1})
			if err != nil {
				t.Fatal(err)
			}
			test.began = time.Now()
			got, _, err := test.runStages(t.Context())
			left := got.Stages[2].NotRun == hasFailed && got.Stages[3].NotRun == hasFailed
			if err != nil || got.Took != want || left == all || got.Judge().Exit != verdict.ExitViolated {
				t.Errorf("with all = %v, it took %v: %v, %+v", all, got.Took, err, got.Stages)
			}
		})
	}
}
