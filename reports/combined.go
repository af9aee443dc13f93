package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// Combined is the result of `idemstorm test`: one verdict on several stages.
type Combined struct {
	Name, Target string // of the service, and its target file
	Budget, Took time.Duration
	Stages       []Stage
	Accept       []target.Accepted
}

// Stage is one part of a Combined. Its own reports are in the folder of its name. Without a result it is inconclusive.
type Stage struct {
	Name      string
	Took      time.Duration
	NotRun    string   // why it did not begin
	LeftOut   bool     // it is no part of this test, so the verdict does not need it
	OutOfTime bool     // more time would let it finish
	Open      []string // why it could not finish

	Fits      bool     // of the check: the target file fits the service
	Notes     []string // of the check
	Suspected []string // of the check: violations that another stage must confirm
	Orders    *schedule.Result
	Crashes   *schedule.CrashResult
	Points    int // how many crash points there are
	Run       *verdict.Run
	Varied    *verdict.Variations
	Reproduce string // the command for a result that names none
}

// Exit is the exit code. It is 0 only if each stage that is not left out has finished, and each finding is accepted.
func (c Combined) Exit() int { return c.view().Exit }

// Exit is the exit code of this stage by itself. One that did not run is inconclusive, unless it is left out.
func (s Stage) Exit(accepted []target.Accepted) int {
	switch status := newStageRow(s, accepted).Status; {
	case status == verdict.Violated:
		return verdict.ExitViolated
	case status == verdict.Inconclusive, s.NotRun != "" && !s.LeftOut:
		return verdict.ExitInconclusive
	}
	return verdict.ExitHeld
}

// combinedView is a Combined as all formats show it.
type combinedView struct {
	Combined
	Exit               int
	Word, Glyph, Title string
	Rows               []stageRow
	Findings           []stageFinding // accepted ones last
	Reasons            []string       // why stages are inconclusive
	NotRun             []leftOutGroup
	MoreTime           string
	Coverage           []string
}

// stageRow is a judged stage.
type stageRow struct {
	Stage
	Status      verdict.Status // NotJudged if it did not run, or has only accepted findings
	Word, Tried string
	Findings    []stageFinding
	Reasons     []string
	Coverage    []string
}

// HasReport says whether the stage has a page of its own.
func (r stageRow) HasReport() bool { return r.Orders != nil || r.Crashes != nil || r.Run != nil }

func (c Combined) view() combinedView {
	v := combinedView{Combined: escapeResult(c)}
	var runs []verdict.Run
	for _, s := range v.Stages {
		row := newStageRow(s, v.Accept)
		v.Rows, v.Coverage = append(v.Rows, row), schedule.AddNew(v.Coverage, row.Coverage...)
		for _, f := range row.Findings {
			v.addFinding(f)
		}
		if s.Run != nil {
			runs = append(runs, *s.Run)
		}
	}
	slices.SortStableFunc(v.Findings, func(a, b stageFinding) int { return min(len(a.Accepted), 1) - min(len(b.Accepted), 1) })
	for _, group := range notJudged(runs...) {
		v.Coverage = append(v.Coverage, "Not checked: "+group.String())
	}
	if slices.ContainsFunc(v.Rows, func(r stageRow) bool { return strings.HasPrefix(r.Name, "pair-") && r.Orders != nil }) {
		v.Coverage = slices.DeleteFunc(v.Coverage, func(line string) bool { return strings.Contains(line, schedule.OtherDeliveries) })
	}
	v.Reasons = doubts(v.Rows)
	failed := len(v.Findings) > 0 && v.Findings[0].Accepted == ""
	open := !slices.ContainsFunc(v.Rows, func(r stageRow) bool { return r.HasReport() || r.Varied != nil && r.Varied.Counted > 0 })
	for _, row := range v.Rows {
		if row.NotRun != "" && !(row.LeftOut && failed) {
			v.NotRun = addLeftOut(v.NotRun, row.Name, row.NotRun)
		}
		open = open || row.Status == verdict.Inconclusive || row.NotRun != "" && !row.LeftOut
		if len(v.Findings) == 0 && len(row.Suspected) > 0 {
			open, v.Reasons = true, append(v.Reasons, row.Name+": no stage confirmed this: "+strings.Join(row.Suspected, "; "))
		}
	}
	switch {
	case failed:
		v.Exit, v.Title = verdict.ExitViolated, v.Findings[0].Title
	case open:
		v.Exit, v.Title = verdict.ExitInconclusive, v.whyOpen()
	case len(v.Findings) > 0:
		v.Title = "No violation found, except for " + countOf(len(v.Findings), "accepted finding", "accepted findings")
	default:
		v.Title = "No violation found"
	}
	v.Word, v.Glyph, v.MoreTime = exitWords[v.Exit], exitGlyphs[v.Exit], v.moreTime()
	return v
}

func (v combinedView) outOfTime() bool {
	return slices.ContainsFunc(v.Rows, func(r stageRow) bool { return r.OutOfTime })
}

// whyOpen is the title of an inconclusive test. With one doubt, it is what that asks for.
func (v combinedView) whyOpen() string {
	switch {
	case len(v.Reasons) == 0, v.outOfTime():
		return "Not every stage could finish"
	case len(v.Reasons) == 1 && strings.Contains(v.Reasons[0], ". "):
		_, next, _ := strings.Cut(v.Reasons[0], ". ")
		return "No violation found, but one doubt remains. " + cut(next, 200)
	}
	return "No violation found, but " + countOf(len(v.Reasons), "doubt remains", "doubts remain")
}

// addFinding joins findings of scenarios that say the same. A race and a crash point stay apart.
func (v *combinedView) addFinding(f stageFinding) {
	for i, known := range v.Findings {
		if f.OfScenario && known.OfScenario && f.sameAs(known) {
			v.Findings[i].Stages = schedule.AddNew(known.Stages, f.Stages...)
			return
		}
	}
	v.Findings = append(v.Findings, f)
}

func newStageRow(s Stage, accepted []target.Accepted) stageRow {
	row, exit := stageRow{Stage: s}, verdict.ExitInconclusive
	switch {
	case s.NotRun != "":
		row.Word, row.Tried = "not run", s.NotRun
		return row
	case s.Orders != nil:
		r := *s.Orders
		exit, row.Findings, row.Reasons, row.Coverage = r.Exit(), orderFindings(r), r.Open, coverage(r.Assumed, r.NotChecked)
		if row.Tried = countOf(r.Schedules+r.OneProcess, "schedule", "schedules"); r.Next != nil && r.Complete {
			row.Tried += fmt.Sprintf(", all with up to %d preemptions", r.Preemptions)
		}
	case s.Crashes != nil:
		r := *s.Crashes
		exit, row.Findings, row.Reasons, row.Coverage = r.Exit(), crashFindings(r), r.Open, coverage(r.Assumed, r.NotChecked)
		row.Tried = fmt.Sprintf("%d of %d crash points", len(r.Points), max(s.Points, len(r.Points)))
	case s.Run != nil:
		l := newLead(*s.Run)
		exit, row.Findings, row.Reasons, row.Coverage = l.Exit, runFindings(*s.Run), l.Reasons, l.Coverage
		row.Tried = plural(s.Run.Counts.Keys, "key", "keys") + ", " + plural(s.Run.Counts.Attempts, "request", "requests")
	case s.Varied != nil:
		r := *s.Varied
		exit, row.Findings, row.Reasons, row.Coverage = verdict.ExitHeld, variationFindings(r, s.Reproduce), r.Open, coverage(nil, r.NotChecked)
		row.Tried = fmt.Sprintf("%d of %s counted", r.Counted, countOf(len(r.Tried), "variation", "variations"))
	case s.Fits && len(s.Open) > 0:
		row.Tried = "the target file must say what an answer means"
	case s.Fits:
		exit, row.Tried = verdict.ExitHeld, "the target file fits the service"
	}
	if len(s.Open) > 0 { // the stage's own reasons follow from these
		row.Reasons = s.Open
	}
	for i := range row.Findings {
		f := &row.Findings[i]
		f.Stages, f.Accepted, f.HasReport = []string{s.Name}, acceptance(accepted, s.Name, f.Checks), row.HasReport()
	}
	switch {
	case slices.ContainsFunc(row.Findings, func(f stageFinding) bool { return f.Accepted == "" }):
		row.Status = verdict.Violated
	case len(row.Reasons) > 0, len(row.Findings) == 0 && exit != verdict.ExitHeld:
		row.Status = verdict.Inconclusive
	case len(row.Findings) > 0:
		row.Word = "accepted"
	case s.Varied != nil && s.Varied.Counted == 0: // its coverage says why
	default:
		row.Status = verdict.Held
	}
	row.Word = cmp.Or(row.Word, statusWords[row.Status])
	return row
}

// acceptance is why a finding is accepted; "" unless every check that it fails is.
func acceptance(accepted []target.Accepted, stage string, checks []string) string {
	var reasons []string
	for _, check := range checks {
		at := slices.IndexFunc(accepted, func(a target.Accepted) bool {
			return slices.Contains(a.Checks, check) && (len(a.Stages) == 0 || slices.Contains(a.Stages, stage))
		})
		if at < 0 {
			return ""
		}
		reasons = schedule.AddNew(reasons, accepted[at].Reason)
	}
	return strings.Join(reasons, "; ")
}

// moreTime says what a larger budget would test.
func (v combinedView) moreTime() string {
	var more []string
	for _, row := range v.Rows {
		switch {
		case row.Orders != nil && row.Orders.Next != nil:
			next := row.Orders.Next
			more = append(more, fmt.Sprintf("at least %d schedules with %d preemptions", next.Schedules, next.Preemptions))
		case row.Crashes != nil && row.Points > len(row.Crashes.Points) && (row.OutOfTime || row.Status == verdict.Held):
			more = append(more, countOf(row.Points-len(row.Crashes.Points), "crash point", "crash points"))
		case !row.OutOfTime || row.Status == verdict.Held:
		case row.NotRun != "":
			more = append(more, row.Name)
		default:
			more = append(more, "the rest of "+row.Name)
		}
	}
	switch {
	case v.Exit == verdict.ExitViolated && !v.outOfTime(): // it would push the finding away
		return ""
	case len(more) == 0:
		return "More time would add nothing."
	}
	return fmt.Sprintf("More time would add: %s. Try --time %dm.", strings.Join(more, ", "), int(3*max(v.Budget, v.Took).Minutes())+1)
}
