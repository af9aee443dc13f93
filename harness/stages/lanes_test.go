package stages

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// play runs stages that take as many seconds as their names have letters. end gives each run its result.
func play(t *testing.T, names string, end func(a *attempt, run int)) (runs string, exits []int, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		count, began := map[string]int{}, time.Now()
		l := lanes{width: 2, deadline: began.Add(time.Hour), endings: make(chan *attempt)}
		for name := range strings.FieldsSeq(names) {
			l.plan, l.attempts = append(l.plan, plannedStage{name: name}), append(l.attempts, nil)
		}
		l.run = func(ctx context.Context, _ plannedStage, a *attempt) {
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
			a := l.result(t.Context(), i, func(*heldProgress) {})
			if exits = append(exits, a.exit); a.exit == verdict.ExitViolated {
				break
			}
		}
		l.stop()
		took = time.Since(began)
	})
	return strings.TrimSpace(runs), exits, took
}

func failing(a *attempt, invariant string) {
	a.exit = verdict.ExitViolated
	a.Run = &verdict.Run{Verdict: verdict.Verdict{Findings: []verdict.Finding{{Invariant: invariant, Status: verdict.Violated}}}}
}

func TestStagesAfterTheExplorerRunSideBySide(t *testing.T) {
	runs, _, took := play(t, "check explore crash-points storm errors", func(*attempt, int) {})
	if runs != "check explore storm errors crash-points" || took != (5+7+12)*time.Second {
		t.Errorf("%s in %v", runs, took)
	}
}

func TestWhatOtherStagesCanExplainCountsOnlyIfItComesAgainWithoutThem(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(a *attempt, run int)
		runs string
		exit int
	}{
		"late once": {func(a *attempt, run int) {
			if run == 1 {
				failing(a, "recovers")
			}
		}, "race race errors storm", verdict.ExitInconclusive},
		"in doubt once": {func(a *attempt, run int) {
			if run == 1 {
				a.exit = verdict.ExitInconclusive
			}
		}, "race race errors storm", verdict.ExitHeld},
		"always late":    {func(a *attempt, _ int) { failing(a, "recovers") }, "race race", verdict.ExitViolated},
		"executed twice": {func(a *attempt, _ int) { failing(a, "at-most-once") }, "race", verdict.ExitViolated},
		"always in doubt": {
			func(a *attempt, _ int) { a.exit = verdict.ExitInconclusive }, "race race storm errors", verdict.ExitInconclusive,
		},
	} {
		runs, exits, _ := play(t, "race errors storm", func(a *attempt, run int) {
			if a.Name == "race" || name == "always in doubt" {
				c.end(a, run)
			}
		})
		if runs != c.runs || exits[0] != c.exit {
			t.Errorf("%s: ran %s, with the exit codes %v", name, runs, exits)
		}
	}
}

func TestAnEarlierStageFinishesWhenALaterOneHasFailed(t *testing.T) {
	runs, exits, _ := play(t, "crash-points storm errors", func(a *attempt, _ int) { failing(a, "at-most-once") })
	if runs != "storm crash-points" || len(exits) != 1 {
		t.Errorf("ran %s, with the exit codes %v", runs, exits)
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
		if got := atOnce(parsed, 3); err != nil || got != want {
			t.Errorf("%q: %d, %v", more, got, err)
		}
	}
}
