package model

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// dutyLines has one line for the duties that are done, and one for each that was left out. An open one has its question.
func dutyLines(v combined.Verdict, stages []combined.Stage) (lines []string) {
	var done []string
	for _, d := range v.Duties {
		switch d.Status {
		case "done":
			done = append(done, d.Text)
		case "declined", "out-of-reach":
			lines = append(lines, "Not tried: "+d.Text+", since "+d.Why+".")
		}
	}
	if len(done) > 0 {
		lines = slices.Insert(lines, 0, triedLine(done, stages))
	}
	return lines
}

// dutyWords replace the texts that hold for one route only.
var dutyWords = map[string]string{"failure": "failures between effects", "pair": "another request on the same row"}

// dutyLinesOfRoutes counts the routes at which each duty is done, and names those at which it was left out.
func dutyLinesOfRoutes(v Routes, judged combined.Verdict) (lines []string) {
	var done, left []LeftOutGroup
	for i, route := range judged.Routes {
		for _, d := range route.Duties {
			text := cmp.Or(dutyWords[string(d.Kind)], d.Text)
			switch d.Status {
			case "done":
				done = AddLeftOut(done, v.Routes[i].Title, text)
			case "declined", "out-of-reach":
				left = AddLeftOut(left, v.Routes[i].Title, text+", since "+d.Why)
			}
		}
	}
	var counted []string
	for _, group := range done {
		counted = append(counted, group.Why+" ("+wording.CountOf(len(group.Names), "route", "routes")+")")
	}
	if len(counted) > 0 {
		lines = append(lines, triedLine(counted, v.Stages))
	}
	for _, group := range left {
		lines = append(lines, "Not tried: "+group.Why+" ("+StageNames(group.Names)+").")
	}
	return lines
}

// triedLine names what was done, and says how often.
func triedLine(done []string, stages []combined.Stage) string {
	var races, failures, attempts int64
	for _, s := range stages {
		switch {
		case s.Orders != nil:
			races += int64(s.Orders.Schedules + s.Orders.OneProcess)
		case s.Crashes != nil:
			failures += int64(len(s.Crashes.Points))
		case s.Run != nil:
			attempts += s.Run.Counts.Attempts
		}
	}
	count := func(n int64, one, many string) string {
		if n == 0 {
			return ""
		}
		return wording.Plural(n, one, many)
	}
	line := "Tried: " + strings.Join(done, "; ") + "."
	all := wording.Sentence(", ", count(races, "race", "races"), count(failures, "injected failure", "injected failures"),
		count(attempts, "attempt under load", "attempts under load"))
	if all != "" {
		line += " In all: " + all + "."
	}
	return line
}
