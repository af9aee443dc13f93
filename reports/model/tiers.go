package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// This file says how far the routes have come in the tiers of a test.

// tierStanding is what a tier has shown of a route, the worst first.
type tierStanding int

const (
	tierFailed tierStanding = iota
	tierUnconfirmed
	tierAsks
	tierUnfinished
	tierAccepted
	tierWarned
	tierPassed
	tierEmpty // it had nothing to run
)

// tierWords are for the only route of a test, for one of several, and for more.
var tierWords = []struct{ only, one, many string }{
	tierFailed:      {"failed", "failed", "failed"},
	tierUnconfirmed: {wording.Uncapitalize(seenNotConfirmed), "has an unconfirmed violation", "have an unconfirmed violation"},
	tierAsks:        {"a question is open", "has a question", "have a question"},
	tierUnfinished:  {"unfinished", "is unfinished", "are unfinished"},
	tierAccepted:    {"only accepted findings", "has only accepted findings", "have only accepted findings"},
	tierWarned:      {"passed with a warning", "has a warning", "have a warning"},
	tierPassed:      {only: "passed"},
}

// TierLine says in one line how the routes have done in a tier. It is "" if the tier had nothing to run.
func TierLine(r combined.Result, tier combined.Tier) string {
	var says string
	if len(r.Routes) > 0 {
		says = NewRoutes(r, UnknownDir).countsIn(tier)
	} else if standing := NewTest(r, UnknownDir, "").standingIn(tier); standing != tierEmpty {
		says = tierWords[standing].only
	}
	if says == "" {
		return ""
	}
	return wording.Capitalize(tier.String()) + ": " + says + "."
}

// countsIn counts the routes that had something to run in a tier, such as "13 of 15 routes passed, 2 failed".
func (v Routes) countsIn(tier combined.Tier) string {
	counts, all := make([]int, tierEmpty), 0
	for _, l := range v.Lines {
		if standing := l.standingIn(tier); standing != tierEmpty {
			counts[standing]++
			all++
		}
	}
	if all == 0 {
		return ""
	}
	parts := []string{fmt.Sprintf("%d of %s passed", counts[tierPassed], wording.CountOf(all, "route", "routes"))}
	for standing, n := range counts[:tierPassed] {
		if words := tierWords[standing]; n > 0 {
			parts = append(parts, wording.CountOf(n, words.one, words.many))
		}
	}
	return strings.Join(parts, ", ")
}

// standingIn adds what only the test of all routes knows.
func (l Route) standingIn(tier combined.Tier) tierStanding {
	switch {
	case l.Own == nil, l.Status == result.NotJudged:
		return tierEmpty
	case slices.ContainsFunc(l.Shared, func(f Finding) bool { return f.tier == tier }):
		return tierFailed
	}
	return l.Own.standingIn(tier)
}

// standingIn is the worst of the stages of a tier, and of the questions that name them.
func (v Test) standingIn(tier combined.Tier) tierStanding {
	worst, begun, awaited := tierEmpty, false, false
	skipped, tried := false, false
	for _, row := range v.Rows {
		if row.Tier != tier {
			continue
		}
		worst = min(worst, row.standing(), v.standingOfQuestions(row))
		skipped = skipped || row.Skipped
		tried = tried || row.NotRun == "" && row.Name != "check"
		begun = begun || row.NotRun == ""
		awaited = awaited || row.whyStopped() != ""
	}
	if !begun && (!awaited || v.Exit == verdict.ExitViolated) { // the test of the route had ended before
		return tierEmpty
	}
	if worst == tierPassed && skipped && !tried { // the check alone passes no tier
		return tierEmpty
	}
	return worst
}

func (r StageRow) standing() tierStanding {
	switch {
	case r.LeftOut:
		return tierEmpty
	case r.Status == result.Violated:
		return tierFailed
	case r.NotRun != "", r.Status == result.Inconclusive:
		return tierUnfinished
	case r.Word == WordAccepted, len(r.Suspected) > 0:
		return tierAccepted
	case r.Word == WordWarning:
		return tierWarned
	case r.Status == result.Held:
		return tierPassed
	}
	return tierEmpty
}

// standingOfQuestions is tierEmpty if no question names the stage.
func (v Test) standingOfQuestions(row StageRow) tierStanding {
	names := func(q combined.Question) bool { return slices.Contains(q.Stages, row.Name) }
	switch {
	case len(row.Suspected) > 0 && v.Exit == verdict.ExitViolated: // a later tier may have confirmed it
		return tierFailed
	case slices.ContainsFunc(v.unconfirmed, names):
		return tierUnconfirmed
	case slices.ContainsFunc(v.Questions, func(q combined.Question) bool { return names(q) && asksUser(q) }):
		return tierAsks
	case v.repeatsUnasked && len(row.Repeats) > 0:
		return tierAsks
	case slices.ContainsFunc(v.Questions, names):
		return tierUnfinished
	}
	return tierEmpty
}

// tiers lists those of the stages in their order. A test of an earlier release has none.
func (v Test) tiers() (tiers []combined.Tier) {
	for _, s := range v.Stages {
		if s.Tier > 0 {
			tiers = append(tiers, s.Tier)
		}
	}
	slices.Sort(tiers)
	return slices.Compact(tiers)
}

// whyStopped is "" unless a signal or the time has kept the stage from its end.
func (r StageRow) whyStopped() string {
	if !r.LeftOut && r.NotRun != "" && (r.OutOfTime || r.NotRun == string(result.Interrupted)) {
		return r.NotRun
	}
	for _, q := range r.Questions {
		if isCutShort(combined.Question{Question: q}) {
			return q.Text
		}
	}
	return ""
}

// Stopped says why the test of a route has ended early, and which tiers it has passed. It is "" for a test that has
// run to its end or has failed, and for one of an earlier release.
func (v Test) Stopped() string {
	at := slices.IndexFunc(v.Rows, func(r StageRow) bool { return r.whyStopped() != "" })
	if at < 0 || v.Exit != verdict.ExitInconclusive || len(v.tiers()) == 0 {
		return ""
	}
	var names []string
	for _, tier := range v.tiers() {
		if v.standingIn(tier) == tierPassed {
			names = append(names, tier.String())
		}
	}
	stopped := "unfinished: " + v.Rows[at].whyStopped()
	if len(names) > 0 {
		stopped += "; passed so far: " + strings.Join(names, ", ")
	}
	return stopped
}

// StoppedLine is Stopped as a sentence.
func (v Test) StoppedLine() string {
	if stopped := v.Stopped(); stopped != "" {
		return wording.Capitalize(stopped) + "."
	}
	return ""
}

// markUnfinished keeps a kind from counting as passed while some of its stages have not run.
func (l Route) markUnfinished(cells []routeCell) {
	for _, row := range l.Own.Rows {
		if cell := &cells[kindOfStage(row.Name)]; row.Tier > 0 && row.NotRun != "" && !row.LeftOut && cell.Status == result.Held {
			cell.Word = "passed so far"
		}
	}
}
