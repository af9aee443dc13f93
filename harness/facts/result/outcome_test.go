package result

import "testing"

func TestAFindingComesBeforeALimitAndASteadyLimitBeforeADoubt(t *testing.T) {
	tested := Coverage{Tested: true}
	doubt, slow := Question{Kind: AmbiguousPlace}, Question{Kind: TooSlow}
	for name, c := range map[string]struct {
		outcome Outcome
		want    int
	}{
		"nothing tested":        {Outcome{}, ExitInconclusive},
		"tested":                {Outcome{Coverage: tested}, ExitPassed},
		"a gap, an assumption":  {Outcome{Coverage: Coverage{Tested: true, NotChecked: []string{"files"}}, Assumptions: []string{"a"}}, ExitPassed},
		"cut short":             {Outcome{Coverage: Coverage{Tested: true, Partial: true}}, ExitInconclusive},
		"a finding and a doubt": {Outcome{Findings: []Finding{{}}, Questions: []Question{doubt}}, ExitFailed},
		"an accepted finding":   {Outcome{Findings: []Finding{{Accepted: "known"}}, Coverage: tested}, ExitPassed},
		"a limit":               {Outcome{Questions: []Question{slow}, Coverage: tested}, ExitTooSlow},
		"a limit and a doubt":   {Outcome{Questions: []Question{slow, doubt}, Coverage: tested}, ExitTooSlow},
		"a limit in doubt":      {Outcome{Questions: []Question{slow}, Coverage: Coverage{Tested: true, Unsteady: true}}, ExitInconclusive},
	} {
		if got := c.outcome.Exit(); got != c.want {
			t.Errorf("%s: exit code %d, want %d", name, got, c.want)
		}
	}
}
