package combined

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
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
		e := duty.Execution{LeftTo: []string{"mailer"}, Obstacles: []duty.Obstacle{duty.NoProgram}}
		v := Result{Declined: []string{declined}, Stages: []Stage{{Name: "check", Fits: true, Execution: &e}, searched("explore")}}.Judge()
		if v.Exit != exit || exit == 5 && !strings.Contains(v.Questions[0].Text, "mailer") {
			t.Errorf("without %s: exit code %d, with %v", declined, v.Exit, v.Questions)
		}
	}
}

func TestAGapStaysOpenAlthoughItsStageHasTickedItsKind(t *testing.T) {
	gap := duty.Gap{Obstacle: duty.Undescribed, At: "Old"}
	for name, c := range map[string]struct {
		execution *duty.Execution
		declined  string
		exit      int
		status    duty.Status // "" if its line stays
	}{
		"open":             {&duty.Execution{HasJob: true}, "pair", 5, duty.Open},
		"declined":         {&duty.Execution{HasJob: true}, "job", 0, duty.Declined},
		"saved as excused": {&duty.Execution{HasJob: true, Settled: []duty.Duty{{Kind: duty.Job, Text: gap.Text(), Status: duty.OutOfReach}}}, "", 0, duty.OutOfReach},
		"without a job":    {&duty.Execution{}, "", 0, ""},
		"may repeat":       {&duty.Execution{HasJob: true, Repeats: true}, "", 0, ""},
		"no duties":        {nil, "", 0, ""},
	} {
		search := searched("explore")
		search.Did, search.Gaps, search.NotChecked = []duty.Kind{duty.Job}, []duty.Gap{gap}, []string{gap.String()}
		check := Stage{Name: "check", Fits: true, Execution: c.execution, Gaps: search.Gaps}
		v := Result{Declined: []string{c.declined}, Stages: []Stage{check, search}}.Judge()
		var status duty.Status
		for _, d := range v.Duties {
			status += d.Status
		}
		if v.Exit != c.exit || status != c.status || (len(v.NotChecked) == 1) != (status == "") {
			t.Errorf("%s: exit code %d, duties %v, not checked %q", name, v.Exit, v.Duties, v.NotChecked)
		}
	}
}

func TestOnlyTheDelayedJobsOfOtherRoutesKeepTheirLine(t *testing.T) {
	lines := []string{duty.DelayedWork("own"), duty.DelayedWork("other")}
	check := Stage{Name: "check", Fits: true, Execution: &duty.Execution{Delays: []string{"own"}}, NotChecked: lines}
	v := Result{Stages: []Stage{check}}.Judge()
	if len(v.NotChecked) != 1 || v.NotChecked[0] != lines[1] {
		t.Errorf("not checked: %q", v.NotChecked)
	}
}

func TestAnotherQuestionHidesNoHarmThatATrialHasShown(t *testing.T) {
	for obstacle, questions := range map[duty.Obstacle]int{duty.UnprovenTotal: 2, duty.RefusedAtLimit: 2, duty.FailedTrial: 1} {
		check := Stage{Name: "check", Fits: true, Execution: &duty.Execution{}, Gaps: []duty.Gap{{Obstacle: obstacle}}}
		alone := Result{Stages: []Stage{check, searched("explore")}}.Judge()
		beside := Result{Stages: []Stage{check, searched("explore"), {Name: "race", NotRun: "it did not start"}}}.Judge()
		if alone.Exit != 5 || len(beside.Questions) != questions {
			t.Errorf("%s: exit code %d alone, and beside another question: %v", obstacle, alone.Exit, beside.Questions)
		}
	}
}
