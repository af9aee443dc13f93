package combined

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// StageChange is one stage in two tests.
type StageChange struct {
	Name  string
	A, B  verdict.Status
	Trend verdict.Trend
	New   []Finding // of B, whose checks did not fail in A
}

// Comparison is what changed from one test to another, stage by stage.
type Comparison []StageChange

// Compare compares the stages that neither test has left out.
func Compare(a, b Result) (c Comparison) {
	before := a.Judge().Stages
	for i, now := range b.Judge().Stages {
		at := slices.IndexFunc(a.Stages, func(s Stage) bool { return s.Name == now.Name && s.Route == b.Stages[i].Route })
		if at < 0 || a.Stages[at].LeftOut || b.Stages[i].LeftOut {
			continue
		}
		then := before[at]
		change := StageChange{Name: strings.TrimSpace(b.Stages[i].Route + " " + now.Name), A: then.Status, B: now.Status, Trend: verdict.TrendOf(then.Status, now.Status)}
		for _, f := range now.Findings {
			known := slices.ContainsFunc(slices.Concat(then.Findings, change.New), func(old Finding) bool { return old.Invariant == f.Invariant })
			if result.Fails(f) && !known {
				change.New, change.Trend = append(change.New, f), verdict.Worse
			}
		}
		c = append(c, change)
	}
	return c
}

// Exit is the exit code of the comparison: 1 if a check newly fails, and 5 if a stage has no verdict any more.
func (c Comparison) Exit() int {
	o := result.Outcome{Coverage: result.Coverage{Tested: true}}
	for _, s := range c {
		o.Count(s.Name, map[verdict.Trend]verdict.Status{verdict.Worse: verdict.Violated, verdict.NoLongerJudged: verdict.Inconclusive}[s.Trend])
	}
	return o.Exit()
}
