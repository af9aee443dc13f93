package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Routes is a test of several routes as all formats show it. Its Test has no rows and no findings.
type Routes struct {
	Test
	Lines []Route  // the worst first
	Kinds []string // of their cells
}

// Route is a judged route.
type Route struct {
	combined.Route
	Status result.Status
	Says   string // in one clause; "" if Stop says all
	Stop   string // why its test has ended early, and which tiers it has passed
	Own    *Test  // nil if it was not tested
	Cells  []routeCell

	AwaitsPairs bool // its own stages have passed, and a running test may still race it with other routes

	Shared   []Finding // of pairs; the test of their Rival has found them
	standing standing
}

// standing is how a route is counted, the worst first.
type standing int

const (
	failed standing = iota
	unconfirmed
	asking
	unfinished
	warned
	passed
	untested
)

var standingWords = []string{
	failed: "failed", unconfirmed: "with an unconfirmed violation", asking: "with a question", unfinished: "unfinished",
	warned: "passed with a warning", passed: "passed", untested: "not tested",
}

// routeCell is the result of the stages of one kind.
type routeCell struct {
	Status result.Status
	Word   string
}

// KindsOfStages are the columns of the table of routes, with the words for their findings. Any other stage makes faults.
var KindsOfStages = []struct {
	Column, head, when string // head stands above the column on a page
	stages             []string
}{
	{"races", "duplicates at once", "two at once", []string{"explore", "race", "storm", "in-flight", "stalled-worker", "webhooks", "pair", "timers"}},
	{"retries", "a retry", "a retry", []string{"check", "answers", "variations", "mismatch"}},
	{"crashes", "a failure, then a retry", "a failure, then a retry", nil},
	{"pairs", "different requests at once", "two different requests", []string{"compete", "flow"}},
}

const kindRetries, kindCrashes = 1, 2

func kindOfStage(name string) int {
	for i, kind := range KindsOfStages {
		if slices.Contains(kind.stages, strings.TrimRight(combined.Whole(name), "-0123456789")) {
			return i
		}
	}
	return kindCrashes
}

// kind is that of the stage, unless a plain repetition shows the finding.
func (f Finding) kind() int {
	if f.Repeated {
		return kindRetries
	}
	return kindOfStage(f.Stages[0])
}

// InShort says when the harm happens, and what it is.
func (f Finding) InShort() string {
	harm := wording.Uncapitalize(f.Harm())
	if f.outlived {
		return "a request that outlives its claim: " + harm
	}
	if f.overtaken {
		return "a job before the commit: " + harm
	}
	if f.ofTimer || f.Stages[0] == "timers" {
		return harm
	}
	if between, isRetried := strings.CutSuffix(f.Rival, schedule.AndRetry); isRetried {
		return "a retry after " + between + ": " + harm
	}
	if f.Rival != "" {
		return "at once with " + f.Rival + ": " + harm
	}
	if f.inTurn {
		return "a duplicate: " + harm
	}
	return KindsOfStages[f.kind()].when + ": " + harm
}

// ActivityOf says in the reader's words what a stage tries.
func ActivityOf(stage string) string {
	switch stage {
	case "check":
		return "the first requests"
	case "timers":
		return "the wait for timers"
	}
	return KindsOfStages[kindOfStage(stage)].Column
}

// NewRoutes is the view of a test of several routes that is saved in dir.
func NewRoutes(result combined.Result, dir string) Routes {
	whole, judged := judgeTest(result, dir)
	v := Routes{Test: whole}
	v.Questions = slices.DeleteFunc(judged.Questions, isCutShort) // the lines say it
	for i, q := range v.Questions {
		if routes := StageNames(q.Stages); q.Place != "" && !strings.HasPrefix(q.Text, routes) {
			v.Questions[i].Text = routes + ": " + q.Text
		}
	}
	for _, kind := range KindsOfStages {
		v.Kinds = append(v.Kinds, kind.head)
	}
	for i, route := range result.Routes {
		line := Route{Route: v.Routes[i], Status: judged.Routes[i].Status}
		if route.NotTested == "" {
			line.Own = new(NewTest(result.Of(route), dir, route.Folder))
			line.Own.repeatsUnasked = !route.In(result.MayRepeat)
		}
		v.Lines = append(v.Lines, line)
	}
	v.sharePairs()
	for i := range v.Lines {
		l := &v.Lines[i]
		l.standing, l.Says = l.says(judged.Routes[i].Repeats)
		l.noteStop()
		l.Cells = l.NewCells()
	}
	v.Duties = dutyLinesOfRoutes(v, judged)
	slices.SortStableFunc(v.Lines, func(a, b Route) int { return slices.Compare(a.rank(), b.rank()) })
	v.Title = v.counts()
	return v
}

func (l Route) rank() []int {
	rank := []int{int(l.standing)}
	if worst, fails := l.Worst(); fails {
		rank = append(rank, worst.rank(), slices.Index([]bool{slices.Contains(worst.Checks, "serializable") || worst.order() == 0, worst.Checks[0] == "recovers", true}, true))
	}
	return rank
}

// JustPassed reports whether the status says all about the route.
func (l Route) JustPassed() bool {
	return l.Own != nil && l.Status == result.Held && len(l.Own.Findings) == 0 && len(l.Own.Stages[0].Repeats) == 0
}

func (l Route) says(repeats []string) (standing, string) {
	worst, fails := l.Worst()
	switch {
	case l.Own == nil:
		return untested, "not tested: " + l.NotTested
	case fails:
		return failed, worst.InShort()
	case l.Status == result.Violated:
		return failed, "fails at once with another route"
	case l.Status == result.NotJudged:
		return untested, "no verdict; the target file names it under untested"
	case l.JustPassed():
		return passed, "passed"
	case l.Warns():
		return warned, WordWarning + ": " + l.Warnings()[0].InShort()
	case l.Own.Unconfirmed() != "":
		return unconfirmed, l.Own.Unconfirmed()
	}
	says := cmp.Or(l.Own.open, wording.Uncapitalize(l.Own.Title))
	if len(repeats) > 0 && l.Own.Exit == verdict.ExitHeld {
		says = "has no key; a repetition changes " + strings.Join(repeats[:min(len(repeats), 2)], " and ") + " again"
	}
	switch {
	case l.Status == result.Held:
		return passed, says
	case !l.Own.Rows[0].Fits && len(l.Own.Questions) > 0:
		return untested, "not tested: its request did not work in the test"
	case l.Own.Exit == verdict.ExitHeld, slices.ContainsFunc(l.Own.Questions, asksUser):
		return asking, says
	case len(l.Own.NotRun) > 0:
		return unfinished, "unfinished: " + l.Own.NotRun[0].Why
	}
	return unfinished, "unfinished; see below"
}

// noteStop lets a route without a verdict say how far it has come.
func (l *Route) noteStop() {
	if l.standing != unconfirmed && l.standing != asking && l.standing != unfinished {
		return
	}
	l.Stop = l.Own.Stopped()
	switch {
	case l.Stop == "":
	case l.standing == unfinished:
		l.Says = ""
	case l.standing == asking && l.Own.open == "":
		l.Says = "has a question"
	}
}

// Story is all that the row of the route says.
func (l Route) Story() string { return wording.Sentence("; ", l.Says, l.Stop) }

func (l Route) NewCells() []routeCell {
	cells := slices.Repeat([]routeCell{{result.NotJudged, "–"}}, len(KindsOfStages))
	if l.Own == nil {
		return cells
	}
	worse := []result.Status{result.NotJudged, result.Held, result.Inconclusive, result.Violated}
	note := func(kind int, s result.Status) {
		if slices.Index(worse, s) > slices.Index(worse, cells[kind].Status) {
			cells[kind] = routeCell{s, wording.StatusWords[s]}
		}
	}
	for _, f := range l.Shared {
		note(f.kind(), result.Violated)
	}
	for _, row := range l.Own.Rows {
		if row.Status != result.Violated && len(row.Repeats) == 0 && (row.Name != "check" || len(row.Suspected) == 0) {
			note(kindOfStage(row.Name), row.Status)
		}
		for _, f := range row.Findings {
			if f.Fails() {
				note(f.kind(), result.Violated)
			}
		}
	}
	l.markAccepted(cells)
	l.markWarnings(cells)
	l.markUnfinished(cells)
	return cells
}

// Scope says how many of the routes were tested, such as "2 of 15 routes".
func (v Routes) Scope() string {
	tested := len(slices.DeleteFunc(slices.Clone(v.Lines), func(l Route) bool { return l.Own == nil }))
	scope := fmt.Sprintf("%d of %s tested", tested, wording.CountOf(len(v.Lines)+v.NotChosen, "route", "routes"))
	if v.NotChosen > 0 {
		scope += fmt.Sprintf(" (the command left %d out)", v.NotChosen)
	}
	return scope
}

// Word is the verdict of the route.
func (l Route) Word() string {
	if l.Own == nil {
		return standingWords[untested]
	}
	return wording.StatusWords[l.Status]
}

// counts is the result in one line, such as "2 routes failed, 7 passed".
func (v Routes) counts() string {
	counts := make([]int, len(standingWords))
	for _, l := range v.Lines {
		counts[l.standing]++
	}
	var parts []string
	for i, n := range counts {
		if n > 0 && len(parts) == 0 {
			parts = append(parts, wording.CountOf(n, "route", "routes")+" "+standingWords[i])
		} else if n > 0 {
			parts = append(parts, fmt.Sprint(n, " ", standingWords[i]))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "no route")
}
