package combined

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// StageChange is one stage in two tests.
type StageChange struct {
	Name  string
	A, B  result.Status
	Trend verdict.Trend
	New   []Finding // of B, whose checks did not fail in A
}

// Comparison is what changed from one test to another, stage by stage.
type Comparison []StageChange

// Compare compares the stages that neither test has left out. The two parts of a stage count as one.
func Compare(a, b Result) (c Comparison) {
	before := a.wholeStages()
	for _, now := range b.wholeStages() {
		at := slices.IndexFunc(before, now.is)
		if at < 0 || !now.comparesWith(before[at]) {
			continue
		}
		then := before[at]
		change := StageChange{Name: strings.TrimSpace(now.route + " " + now.Name), A: then.Status, B: now.Status, Trend: verdict.TrendOf(then.Status, now.Status)}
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
		o.Count(s.Name, map[verdict.Trend]result.Status{verdict.Worse: result.Violated, verdict.NoLongerJudged: result.Inconclusive}[s.Trend])
	}
	return o.Exit()
}
