package markdown

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
)

// suiteEnd is what the summary of several runs says once for all. Their tables stand in their own summaries.
type suiteEnd struct {
	Gates    []scenarioGate
	Breaks   []string
	Coverage []string
	Unjudged []model.LeftOutGroup
}

type scenarioGate struct {
	verdict.Gate
	Scenario string
}

func newSuiteEnd(runs []verdict.Run) suiteEnd {
	end := suiteEnd{Coverage: model.CoverageOfRuns(runs...), Unjudged: model.NotJudged(runs...)}
	for _, r := range runs {
		for _, g := range r.Verdict.Gates {
			end.Gates = append(end.Gates, scenarioGate{g, r.Scenario})
		}
		if isBrief(r) { // the others say it in their own part
			for _, text := range model.BreakSentences(r.Verdict.Gates) {
				end.Breaks = append(end.Breaks, r.Scenario+": "+text)
			}
		}
	}
	return end
}

// isBrief reports whether a line of the first table says enough about one of several runs.
func isBrief(r verdict.Run) bool {
	return r.Verdict.Exit() == verdict.ExitHeld && r.Verdict.Losses == nil
}

// suiteParts are the parts of a summary of several runs that follow its first table.
func suiteParts(sections []markdownSection, runs []verdict.Run) (parts []part) {
	for _, s := range slices.DeleteFunc(slices.Clone(sections), func(s markdownSection) bool { return isBrief(s.Run) }) {
		s.Lead.Coverage = nil
		parts = append(parts, part{"section", s, 0}, part{"examples", s, 2}, part{"losses", s, 2})
	}
	return append(parts, part{"suite", newSuiteEnd(runs), 1})
}
