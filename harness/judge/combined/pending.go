package combined

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// awaitTest replaces the questions that the user has answered in some fields which only a new test can judge.
func (v *Verdict) awaitTest(fields []string) {
	isPending := func(f result.Fix) bool { return !f.Declares() && slices.Contains(fields, f.Field) }
	open := slices.DeleteFunc(slices.Clone(v.Questions), func(q Question) bool { return slices.ContainsFunc(q.Fixes, isPending) })
	if len(open) < len(v.Questions) {
		text := "Only a new test can judge your answer in " + strings.Join(fields, " and ") + "."
		v.Questions = append(open, Question{Question: result.Question{Kind: result.NeedsRun, Text: text}})
	}
}
