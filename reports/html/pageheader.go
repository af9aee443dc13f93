package html

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// pageHeader is the top of a page about one or several runs: the verdict, the worst mistake with what shows it, and the command that repeats it.
type pageHeader struct {
	Words       contract.Words
	Exit        int
	Word, Glyph string
	About       string // what was run
	Title       string // where there is no mistake to show
	Summary     string // of the scenario
	Mistakes    []model.Mistake
	Crashes     []verdict.Crash
	Reasons     []string // why something could not be checked, or which limit was missed
	Coverage    []string // what was assumed or not checked
	Reproduce   string
	Origin      verdict.Origin
	Routes      []model.RouteRow
	Suite       string // the way from the page to the folder of its suite
	Tiles       []keyFigure
}

// keyFigure is one figure of the first screen.
type keyFigure struct {
	Value, Name string
	Bad         bool
}

func countOf(n int64, one, many string) keyFigure {
	count, name, _ := strings.Cut(wording.Plural(n, one, many), " ")
	return keyFigure{Value: count, Name: name}
}

// newPageHeader expects runs whose strings are safe to show.
func newPageHeader(runs ...verdict.Run) pageHeader {
	var verdicts []verdict.Verdict
	for _, r := range runs {
		verdicts = append(verdicts, r.Verdict)
	}
	exit := verdict.Exit(verdicts)
	s := pageHeader{Exit: exit, Word: model.ExitWord(exit, verdicts...), Glyph: wording.ExitGlyphs[exit], Title: wording.Capitalize(model.ExitMeaning(exit, verdicts...)), Mistakes: model.GroupByMistake(runs...)}
	s.Coverage = model.CoverageOfRuns(runs...)
	if s.Routes = model.RouteRows(runs...); len(runs) > 0 {
		s.Origin = runs[0].Origin
	}
	s.Words = contract.WordsOf(len(runs) > 0 && runs[0].Consumer)
	passed := 0
	var keys, requests int64
	for _, r := range runs {
		l := model.NewLead(r)
		s.Crashes = append(s.Crashes, l.Crashes...)
		for _, why := range slices.Concat(l.Reasons, l.Breaks) {
			if len(runs) > 1 {
				why = r.Scenario + ": " + why
			}
			s.Reasons = append(s.Reasons, why)
		}
		if l.Exit == verdict.ExitHeld {
			passed++
		}
		keys, requests = keys+r.Counts.Keys, requests+r.Counts.Attempts
	}
	switch {
	case len(s.Mistakes) > 0:
		s.Reproduce = s.Mistakes[0].Run.Reproduce
	case len(runs) == 1:
		s.Reproduce = runs[0].Reproduce
	}
	if len(s.Mistakes) == 0 && len(s.Crashes) > 0 {
		s.Title = model.Titles["stays-up"]
	}
	if len(runs) == 1 {
		r := runs[0]
		s.Summary, s.Suite = r.Summary, "../"
		s.About = wording.Sentence(" on ", r.Scenario, r.Subject)
		held, all := r.Verdict.Passed()
		if all > 0 {
			s.Tiles = append(s.Tiles, keyFigure{fmt.Sprintf("%d of %d", held, all), "checks passed", held < all})
		}
	} else {
		s.About = wording.Plural(int64(len(runs)), "scenario", "scenarios")
		if len(s.Routes) > 0 {
			s.About += " on " + wording.CountOf(len(s.Routes), "route", "routes")
		}
		s.Tiles = append(s.Tiles, keyFigure{fmt.Sprintf("%d of %d", passed, len(runs)), "scenarios passed", passed < len(runs)})
	}
	s.Tiles = append(s.Tiles, countOf(keys, "key", "keys"), countOf(requests, s.Words.Attempt, s.Words.Attempts))
	if g := model.GatedLatency(runs...); g != nil {
		name := g.Name + ", limit " + wording.Duration(g.Limit)
		s.Tiles = append(s.Tiles, keyFigure{model.GateValue(*g), name, g.Status == result.Violated})
	}
	if len(runs) == 1 {
		if n := int64(len(runs[0].Windows)); n > 0 {
			s.Tiles = append(s.Tiles, countOf(n, "fault", "faults"))
		}
		for _, f := range runs[0].Verdict.Findings {
			if f.FailedOpen > 0 {
				const allowed = " ran twice, as fail-open allows"
				s.Tiles = append(s.Tiles, countOf(f.FailedOpen, "key"+allowed, "keys"+allowed))
			}
		}
		if losses := runs[0].Verdict.Losses; losses != nil {
			s.Tiles = append(s.Tiles, keyFigure{wording.Count(int64(len(losses.Orders))), "lost orders, which the scenario allows", false})
		}
		if p99 := allP99(runs[0]); p99.Known && model.GatedLatency(runs...) == nil {
			name := "p99 response time"
			if runs[0].Counts.Lost > 0 { // the chart and the gates count time-outs too
				name = "p99 of those " + s.Words.Answered
			}
			s.Tiles = append(s.Tiles, keyFigure{wording.Duration(p99.Value), name, false})
		}
		if n := model.NewFailureTable(runs[0]).ErrorCount; n > 0 {
			s.Tiles = append(s.Tiles, countOf(n, "error", "errors"))
		}
		if b := model.FirstBreak(runs[0].Verdict.Gates); b != nil {
			s.Tiles = append(s.Tiles, keyFigure{model.BreakRates(*b), "where a limit broke", true})
		}
	}
	return s
}
