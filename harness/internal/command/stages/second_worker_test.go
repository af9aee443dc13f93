//go:build live

package stages

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func TestNoFailureRestsOnAGuessedSecondWorker(t *testing.T) {
	for name, c := range map[string]struct {
		fields    string
		failsFrom int   // processes
		ran       []int // processes in each round
		exit      int
	}{
		"correct":               {"found: true", 3, []int{2}, verdict.ExitHeld},
		"fails only with two":   {"found: true", 2, []int{2, 1}, verdict.ExitInconclusive},
		"fails with one too":    {"found: true", 1, []int{2, 1}, verdict.ExitViolated},
		"the file says two":     {"found: true, replicas: 2", 2, []int{2}, verdict.ExitViolated},
		"the file says one":     {"found: true, replicas: 1", 2, []int{1}, verdict.ExitHeld},
		"the user has named it": {"found: false", 2, []int{1}, verdict.ExitHeld},
	} {
		t.Run(name, func(t *testing.T) {
			var ran []int
			overlap := probe.Probe{Kind: "overlap", Plan: func(test *probe.Test) ([]probe.Stage, error) {
				return []probe.Stage{{Name: "overlap", Run: func(_ context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
					processes := test.Target.Companions[0].Processes()
					ran, out.Outcome = append(ran, processes), &result.Outcome{Probe: "overlap", Coverage: result.Coverage{Tested: true}}
					if processes >= c.failsFrom {
						out.Outcome.Find(result.Violation{Invariant: "at-most-once", Sentence: "2 mails were sent."})
					}
					return out, nil
				}}}, nil
			}}
			onlyCheck(t, func(_ context.Context, _ *probe.Test, out *probe.Outcome) { out.Fits = true }, overlap)
			described, err := target.Parse("idemstorm.yaml", []byte("version: 3\nstart: {command: [serve]}\nrequest: {path: /pay}\n"+
				"companions: [{name: clock, command: [tick], "+c.fields+"}]\n"))
			if err != nil {
				t.Fatal(err)
			}
			test, err := New(Options{Target: described, File: "idemstorm.yaml", Out: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				got, err := test.Run(t.Context())
				v := got.Result().Judge()
				if err != nil || v.Exit != c.exit || !slices.Equal(ran, c.ran) {
					t.Fatalf("%v, exit code %d after rounds with %v processes", err, v.Exit, ran)
				}
				asks := len(v.Questions) == 1 && strings.Contains(v.Questions[0].Text, "two processes of clock: 2 mails were sent.")
				if asks != (c.exit == verdict.ExitInconclusive) {
					t.Errorf("%+v", v.Questions)
				}
			})
		})
	}
}
