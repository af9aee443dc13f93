package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Judged leaves out what a run had no data for.
func Judged(findings []verdict.Finding) []verdict.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f verdict.Finding) bool { return f.Status == result.NotJudged })
}

// LeftOutGroup is why something was left out, and the names of the invariants or scenarios.
type LeftOutGroup struct {
	Why   string
	Names []string
}

// AddLeftOut adds a name to those that were left out for the same reason.
func AddLeftOut(list []LeftOutGroup, name, why string) []LeftOutGroup {
	at := slices.IndexFunc(list, func(u LeftOutGroup) bool { return u.Why == why })
	if at < 0 {
		return append(list, LeftOutGroup{Why: why, Names: []string{name}})
	}
	list[at].Names = append(list[at].Names, name)
	return list
}

// mostUnjudged bounds the invariants that are named for one reason.
const mostUnjudged = 3

// String names the first invariants and the reason.
func (u LeftOutGroup) String() string {
	names := strings.Join(u.Names[:min(len(u.Names), mostUnjudged)], ", ")
	if more := len(u.Names) - mostUnjudged; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return names + ": " + u.Why
}

// NotJudged lists what none of the runs has judged and the user can change, once for each reason.
func NotJudged(runs ...verdict.Run) (out []LeftOutGroup) {
	done := map[string]bool{}
	for _, r := range runs {
		for _, f := range Judged(r.Verdict.Findings) {
			done[f.Invariant] = true
		}
	}
	for _, r := range runs {
		for _, f := range r.Verdict.Findings {
			if done[f.Invariant] || !f.Addable {
				continue
			}
			done[f.Invariant] = true
			out = AddLeftOut(out, f.Invariant, f.Why)
		}
	}
	return out
}
