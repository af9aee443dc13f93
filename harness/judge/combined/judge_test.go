package combined

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func searched(name string, violated ...string) Stage {
	r := schedule.Result{Complete: true, Schedules: 9}
	for _, id := range violated {
		r.Afterwards = append(r.Afterwards, schedule.Violation{Invariant: id})
	}
	return Stage{Name: name, Orders: &r}
}

func TestEachInconclusiveTestHasAQuestionOfItsKind(t *testing.T) {
	place := result.Question{Kind: result.AmbiguousPlace, Place: "log", Text: "It grows."}
	asking := searched("explore")
	asking.Orders.SetDoubts(verdict.Ask(place))
	late := Stage{Name: "race", OutOfTime: true}
	late.Ask(result.Question{Kind: result.TimeOver, Text: "the time was over"})
	run := verdict.Run{Verdict: verdict.Verdict{Questions: []result.Question{place}, Findings: []verdict.Finding{
		{Invariant: "at-most-once", Status: result.Inconclusive, Why: place.String(), Asked: true}, {Status: result.Held},
	}}}
	for name, c := range map[string]struct {
		stages   []Stage
		kind     result.QuestionKind
		complete bool
	}{
		"one place in two stages": {[]Stage{asking, {Name: "race", Run: &run}}, result.AmbiguousPlace, true},
		"no time":                 {[]Stage{searched("explore"), late}, result.TimeOver, false},
		"not run":                 {[]Stage{searched("explore"), {NotRun: "interrupted"}}, result.NotRun, false},
		"no result":               {[]Stage{searched("explore"), {}}, result.Unfinished, false},
		"an incomplete search":    {[]Stage{{Orders: &schedule.Result{Schedules: 3}}}, result.Unfinished, false},
		"only the check":          {[]Stage{{Fits: true}}, result.Unfinished, true},
		"a suspicion":             {[]Stage{{Fits: true, Suspected: []string{"twice"}}, searched("explore")}, result.Unconfirmed, true},
	} {
		v := Result{Stages: c.stages}.Judge()
		if v.Exit != verdict.ExitInconclusive || len(v.Questions) != 1 || v.Questions[0].Kind != c.kind || v.Complete != c.complete {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestNobodyIsAskedToWaitForAPlaceThatIsBetterIgnored(t *testing.T) {
	for field, want := range map[string]int{"not_compared": 1, "once": 2} {
		late, repeated := searched("explore"), searched("race")
		late.Orders.SetDoubts(verdict.Ask(result.Question{Kind: result.LateWork, Place: "POST /metrics", Text: "It is late."}))
		repeated.Orders.SetDoubts(verdict.Ask(result.Question{
			Kind: result.AmbiguousPlace, Place: "POST /metrics", Text: "It is repeated.", Fixes: []result.Fix{{Field: field, Recommended: true}},
		}))
		if v := (Result{Stages: []Stage{late, repeated}}).Judge(); len(v.Questions) != want || v.Exit != verdict.ExitInconclusive {
			t.Errorf("%s is recommended: %+v", field, v)
		}
	}
}

func TestOnlyAFindingThatDraftedRowsCanExplainBecomesAQuestion(t *testing.T) {
	accept := []result.Accepted{{Checks: []string{"stays-up"}, Reason: "known"}}
	for violation, want := range map[schedule.Violation]int{
		{Invariant: "someone-succeeds"}:           verdict.ExitInconclusive,
		{Invariant: "recovers"}:                   verdict.ExitInconclusive,
		{Invariant: "recovers", InProgress: true}: verdict.ExitViolated,
		{Invariant: "at-most-once"}:               verdict.ExitViolated,
		{Invariant: "replay-fidelity"}:            verdict.ExitViolated,
		{Invariant: "stays-up"}:                   verdict.ExitHeld,
	} {
		s := searched("explore")
		s.Drafted, s.Orders.Afterwards = true, []schedule.Violation{violation}
		v := Result{Stages: []Stage{s}, Accept: accept}.Judge()
		if v.Exit != want || s.Exit(accept) != want || len(v.Findings)+len(v.Questions) != 1 || len(v.Assumed) != 1 {
			t.Errorf("%+v: want exit code %d, got %+v", violation, want, v)
		}
	}
}

func TestASearchWithAFindingDoesNotAskAboutItsMissingSteps(t *testing.T) {
	s := searched("explore", "someone-succeeds")
	s.Orders.SetDoubts(verdict.Ask(result.Question{Kind: result.NoSteps, Text: "no statement passes a proxy"}))
	if v := (Result{Stages: []Stage{s.OrLeftOut()}}).Judge(); v.Exit != verdict.ExitViolated || len(v.Questions) > 0 {
		t.Errorf("%+v", v)
	}
}

func TestAnUnconfirmedViolationIsNoQuestionIfItsCheckFailsElsewhere(t *testing.T) {
	doubting := searched("race")
	doubting.Ask(result.Question{Kind: result.Unconfirmed, Owner: "acked-durable", Text: "it failed once"})
	for failed, questions := range map[string]int{"acked-durable": 0, "recovers": 1} {
		if v := (Result{Stages: []Stage{doubting, searched("explore", failed)}}).Judge(); len(v.Questions) != questions {
			t.Errorf("beside %s: %+v", failed, v.Questions)
		}
	}
}

func TestAStageCoversWhatOthersHaveNotChecked(t *testing.T) {
	single, pair := searched("explore"), searched("pair-1")
	connection := verdict.UnnamedUse + "127.0.0.1:9"
	single.Orders.NotChecked, pair.Covers = []string{"other deliveries", "files", connection}, []string{"other deliveries"}
	v := Result{Stages: []Stage{single, pair}, Network: verdict.Network{Unnamed: []string{connection}}}.Judge()
	if !slices.Equal(v.NotChecked, []string{"files"}) || !slices.Equal(v.Unnamed, []string{connection}) {
		t.Errorf("%+v", v)
	}
}

func TestAComparisonIsWorseOnlyByANewFindingThatIsNotAccepted(t *testing.T) {
	accept := []result.Accepted{{Checks: []string{"recovers"}, Reason: "known"}}
	for name, c := range map[string]struct {
		a, b Stage
		exit int
	}{
		"broken":        {searched("s"), searched("s", "at-most-once"), 1},
		"mended":        {searched("s", "at-most-once"), searched("s"), 0},
		"as broken":     {searched("s", "always"), searched("s", "always"), 0},
		"another check": {searched("s", "always"), searched("s", "always", "at-most-once"), 1},
		"accepted":      {searched("s", "recovers"), searched("s", "recovers"), 0},
		"not run":       {searched("s"), Stage{Name: "s", NotRun: "interrupted"}, 5},
		"left out":      {searched("s"), Stage{Name: "s", NotRun: "--skip", LeftOut: true}, 0},
	} {
		if got := Compare(Result{Stages: []Stage{c.a}, Accept: accept}, Result{Stages: []Stage{c.b}, Accept: accept}); got.Exit() != c.exit {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	for _, text := range []string{
		``, `{}`, `{"schema": 1, "stages": [`, `{"schema": 2}`, `{"schema": 1, "stages": [{"name": "check"}]}`,
		`{"schema": 1, "stages": [{"name": "../other"}], "verdict": {"stages": [{}]}}`,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, File), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(dir); err == nil {
			t.Errorf("%s was read", text)
		}
	}
}

func TestOnlyDoubledWorkGivesAVerdictWithoutACompanion(t *testing.T) {
	for want, stages := range map[int][]Stage{
		verdict.ExitInconclusive: {searched("s"), searched("s", "recovers"), searched("s", "acked-durable")},
		verdict.ExitViolated:     {searched("s", "at-most-once")},
	} {
		for _, s := range stages {
			s.Without = []string{"worker"}
			if v := (Result{Stages: []Stage{s}}).Judge(); v.Exit != want {
				t.Errorf("want exit code %d: %+v", want, v)
			}
		}
	}
}

func TestAStageWithoutStepsAsksOnlyWhatCanBeAnswered(t *testing.T) {
	s := searched("explore")
	s.Orders.SetDoubts(verdict.Ask(
		result.Question{Kind: result.NoSteps, Text: "no statement passes a proxy"},
		result.Question{Kind: result.AmbiguousPlace, Place: "log", Text: "It grows."},
	))
	v := Result{Stages: []Stage{s.OrLeftOut()}}.Judge()
	if v.Exit != verdict.ExitInconclusive || len(v.Questions) != 1 || v.Questions[0].Place != "log" {
		t.Errorf("%+v", v)
	}
}
