package combined

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

func shortTest(stages ...Stage) Result { return Result{Depth: Short, Stages: stages} }

var (
	stoppedOrders = Stage{Name: AllOrders, NotRun: "interrupted"}
	skippedOrders = Stage{Name: AllOrders, NotRun: Skipped, LeftOut: true, Skipped: true}
)

func TestAnEntryForAWholeStageCoversBothParts(t *testing.T) {
	for _, c := range []struct {
		named, failing string
		exit           int
	}{
		{"explore", AllOrders, 0}, {"crash-points", Kills, 0}, {Kills, Kills, 0}, {Kills, "crash-points", 1}, {"explore", Kills, 1},
	} {
		r := shortTest(searched(c.failing, "recovers"))
		r.Accept = []result.Accepted{{Checks: []string{"recovers"}, Stages: []string{c.named}, Reason: "known"}}
		if got := r.Judge().Exit; got != c.exit || result.AcceptsIn(r.Accept, c.failing) != (c.exit == 0) {
			t.Errorf("%+v: exit code %d", c, got)
		}
	}
}

func TestAHarmIsGoneOnlyAfterBothParts(t *testing.T) {
	entries := shortTest(searched("explore"), searched(AllOrders, "recovers")).Judge().New
	if len(entries) != 1 || entries[0].FoundBy != "explore" {
		t.Fatalf("%+v", entries)
	}
	entries[0].Reason = "later"
	for name, c := range map[string]struct {
		second Stage
		gone   int
	}{
		"passed":   {searched(AllOrders), 1},
		"found":    {searched(AllOrders, "recovers"), 0},
		"stopped":  {stoppedOrders, 0},
		"skipped":  {skippedOrders, 0},
		"left out": {Stage{Name: AllOrders, NotRun: "no steps", LeftOut: true}, 0},
	} {
		r := shortTest(searched("explore"), c.second)
		r.Accept = entries
		if gone := r.Judge().Gone; len(gone) != c.gone {
			t.Errorf("%s: %+v", name, gone)
		}
	}
}

func TestAStageIsComparedWithBothOfItsParts(t *testing.T) {
	passed, failed := searched("explore"), searched("explore", "recovers")
	for name, c := range map[string]struct {
		before, after []Stage
		want          []verdict.Trend
	}{
		"it has moved":          {[]Stage{failed}, []Stage{passed, searched(AllOrders, "recovers")}, []verdict.Trend{verdict.Same}},
		"it is new":             {[]Stage{passed}, []Stage{passed, searched(AllOrders, "recovers")}, []verdict.Trend{verdict.Worse}},
		"it is mended":          {[]Stage{failed}, []Stage{passed, searched(AllOrders)}, []verdict.Trend{verdict.Better}},
		"a part has not run":    {[]Stage{failed}, []Stage{passed, stoppedOrders}, []verdict.Trend{verdict.NoLongerJudged}},
		"a part is skipped":     {[]Stage{failed}, []Stage{passed, skippedOrders}, nil},
		"the other part fails":  {[]Stage{passed}, []Stage{failed, skippedOrders}, []verdict.Trend{verdict.Worse}},
		"both tests skip alike": {[]Stage{failed, skippedOrders}, []Stage{passed, skippedOrders}, []verdict.Trend{verdict.Better}},
	} {
		var got []verdict.Trend
		for _, change := range Compare(shortTest(c.before...), shortTest(c.after...)) {
			got = append(got, change.Trend)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestADutyNeedsTheSecondPartOfItsStage(t *testing.T) {
	check := Stage{Name: "check", Fits: true, Did: []duty.Kind{duty.Retry}, Execution: &duty.Execution{Effects: []string{"orders"}}}
	done := searched(AllOrders)
	done.Did = []duty.Kind{duty.Race}
	for want, second := range map[duty.Status]Stage{duty.Done: done, duty.Open: stoppedOrders, duty.Declined: skippedOrders} {
		race := shortTest(check, searched("explore"), second).Judge().Duties[1]
		if race.Status != want || race.Stage != AllOrders || want == duty.Open && race.Why != "interrupted" {
			t.Errorf("want %s: %+v", want, race)
		}
	}
}

func TestAnExpiredKeyComesFirstAcrossTiers(t *testing.T) {
	doubled := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
	late := verdict.Variation{Invariant: "at-most-once", Violation: &verdict.Violation{}}
	for _, search := range []string{"explore", AllOrders} {
		v := shortTest(
			Stage{Name: "check", Tier: Duplicates, Fits: true},
			Stage{Name: search, Orders: &schedule.Result{Schedule: &schedule.Schedule{Outcome: doubled}}},
			Stage{Name: Kills, Tier: Rest, NotRun: "a finding has ended the test"},
			Stage{Name: "variations", Tier: Rest, Varied: &verdict.Variations{Tried: []verdict.Variation{late}}},
		).Judge()
		if len(v.Findings) != 2 || v.Findings[0].Stage != "variations" {
			t.Errorf("%s: %+v", search, v.Findings)
		}
	}
}

func TestAStageThatIsLeftOutKeepsItsTier(t *testing.T) {
	s := Stage{Name: Kills, Tier: Rest}
	s.Ask(result.Question{Kind: result.NoSteps, Text: "no steps"})
	if got := s.OrLeftOut(); !got.LeftOut || got.Tier != Rest {
		t.Errorf("%+v", got)
	}
}
