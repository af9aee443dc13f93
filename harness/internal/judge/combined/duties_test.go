package combined

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
)

func TestAnOpenDutyKeepsARouteFromPassing(t *testing.T) {
	tested := &result.Outcome{Probe: "any", Coverage: result.Coverage{Tested: true}}
	leftOut := Stage{Name: "stalled-worker", NotRun: "it lacks a time", LeftOut: true}
	for name, c := range map[string]struct {
		claimEnds bool
		stage     Stage
		declined  []string
		exit      int
	}{
		"it does not apply":       {false, leftOut, nil, 0},
		"its stage is left out":   {true, leftOut, nil, 5},
		"its stage has missed it": {true, Stage{Name: leftOut.Name, Outcome: tested}, nil, 5},
		"any stage has done it":   {true, Stage{Name: "other", Outcome: tested, Did: []duty.Kind{duty.Takeover}}, nil, 0},
		"the file declines it":    {true, leftOut, []string{"takeover"}, 0},
		"a flag declines it":      {true, Stage{Name: leftOut.Name, NotRun: Skipped, LeftOut: true, Skipped: true}, nil, 0},
	} {
		v := Result{Declined: c.declined, Stages: []Stage{
			{Name: "check", Fits: true, Did: []duty.Kind{duty.Retry}, Execution: &duty.Execution{Effects: []string{"orders"}, ClaimEnds: c.claimEnds}},
			{Name: "explore", Outcome: tested, Did: []duty.Kind{duty.Race}},
			c.stage,
		}}.Judge()
		if v.Exit != c.exit || c.exit == 5 && !strings.Contains(v.Questions[0].String(), "untested: [takeover]") {
			t.Errorf("%s: exit code %d, with %v", name, v.Exit, v.Questions)
		}
	}
}

func TestNoLineIsRecommendedThatIgnoresAPartOfAWrongTable(t *testing.T) {
	for table, recommended := range map[string]bool{"labels": false, "visits": true} {
		ignore := result.Fix{Field: result.FieldNotCompared, Recommended: true}
		v := Result{Stages: []Stage{{Name: "race", Outcome: &result.Outcome{
			Ledger:    result.Ledger{{Place: "labels.state", Account: result.AccountViolation}},
			Questions: []result.Question{{Kind: result.AmbiguousPlace, Place: table + ".n", Owner: table, Fixes: []result.Fix{ignore}}},
		}}}}.Judge()
		if v.Questions[0].Fixes[0].Recommended != recommended {
			t.Errorf("%s: %+v", table, v.Questions)
		}
	}
}

func TestAResultSaysIfOnlySilenceEndedTheWork(t *testing.T) {
	for _, silent := range []bool{false, true} {
		v := Result{Stages: []Stage{{Name: "check", Fits: true, Execution: &duty.Execution{EndsInSilence: silent}}}}.Judge()
		if strings.Contains(strings.Join(v.Assumed, ""), "silent") != silent {
			t.Errorf("silent %t: assumed %q", silent, v.Assumed)
		}
	}
}

func TestADuplicateThatNeverGaveUpIsAQuestionUntilItIsDeclined(t *testing.T) {
	tested := &result.Outcome{Probe: "any", Coverage: result.Coverage{Tested: true}}
	for declined, exit := range map[string]int{"pair": 5, "wait": 0} {
		v := Result{Declined: []string{declined}, Stages: []Stage{
			{Name: "check", Fits: true, Did: []duty.Kind{duty.Retry}, Execution: &duty.Execution{Effects: []string{"orders"}}},
			{Name: "explore", Outcome: tested, Did: []duty.Kind{duty.Race}, Outwaited: true},
		}}.Judge()
		if v.Exit != exit || exit == 5 && !strings.Contains(v.Questions[0].String(), "untested: [wait]") {
			t.Errorf("without %s: exit code %d, with %v", declined, v.Exit, v.Questions)
		}
	}
}

func TestWorkForAnAbsentWorkerIsAQuestionUntilItIsDeclined(t *testing.T) {
	for declined, exit := range map[string]int{"job": 5, "worker": 0} {
		e := duty.Execution{LeftTo: []string{"mailer"}, Obstacles: []duty.Obstacle{duty.NoProgram}, OwesAll: true}
		v := Result{Declined: []string{declined}, Stages: []Stage{{Name: "check", Fits: true, Execution: &e}, searched("explore")}}.Judge()
		if v.Exit != exit || exit == 5 && !strings.Contains(v.Questions[0].Text, "mailer") {
			t.Errorf("without %s: exit code %d, with %v", declined, v.Exit, v.Questions)
		}
	}
}
