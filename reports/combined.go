package reports

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// combinedView is the result of a test as all formats show it.
type combinedView struct {
	combined.Result
	Exit               int
	Word, Glyph, Title string
	open               string // why an inconclusive test has not passed, in a clause
	Rows               []stageRow
	Findings           []stageFinding // accepted ones last
	Questions          []combined.Question
	NotRun             []leftOutGroup // stages that the verdict needs
	LeftOut            []leftOutGroup
	MoreTime           string
	Ledger             verdict.Ledger
	DeadLetters        []string
	Unnamed            []string // connections that the target file does not name
	Coverage           []string // the assumptions first
	assumptions        int
	Optional           []leftOutGroup // checks that need more lines in the target file

	dir      string // of the saved test, for the commands that name it
	rejudged bool   // the verdict follows from saved facts
	byRoute  bool   // the terminal names the route, and neither stages nor checks
}

// stageRow is a judged stage.
type stageRow struct {
	combined.Stage
	Status      verdict.Status
	Word, Tried string
	Findings    []stageFinding
	Questions   []verdict.Question
	folder      string // of its route
}

// Page is that of the stage, from the folder of the test; "" if it has none.
func (r stageRow) Page() string {
	if r.Orders == nil && r.Crashes == nil && r.Run == nil {
		return ""
	}
	return path.Join(r.folder, r.Name, HTMLFile)
}

// judgeTest begins the view of a test that is saved in dir: all but its stages and questions.
func judgeTest(r combined.Result, dir string) (combinedView, combined.Verdict) {
	judged := escapeResult(r.Judge())
	return combinedView{
		Result: escapeResult(r), Exit: judged.Exit, Word: exitWords[judged.Exit], Glyph: exitGlyphs[judged.Exit], dir: dir,
		Ledger: judged.Ledger, Coverage: coverage(judged.Assumed, judged.NotChecked), Unnamed: coverage(nil, judged.Unnamed),
		assumptions: len(judged.Assumed),
	}, judged
}

// newTest is the view of a test of one route, whose stages are in a folder below dir.
func newTest(r combined.Result, dir, folder string) combinedView {
	v, judged := judgeTest(r, dir)
	v.DeadLetters = deadLetterLines(v.Ledger)
	var runs []verdict.Run
	for i, s := range v.Stages {
		row := newStageRow(s, judged.Stages[i], contract.WordsOf(r.Consumer), folder)
		v.Rows = append(v.Rows, row)
		for _, f := range row.Findings {
			v.addFinding(f)
		}
		switch {
		case s.Run != nil:
			runs = append(runs, *s.Run)
		case s.LeftOut:
			v.LeftOut = addLeftOut(v.LeftOut, s.Name, s.NotRun)
		case s.NotRun != "":
			v.NotRun = addLeftOut(v.NotRun, s.Name, s.NotRun)
		}
	}
	slices.SortStableFunc(v.Findings, func(a, b stageFinding) int { return cmp.Or(a.rank()-b.rank(), a.order()-b.order()) })
	for _, q := range judged.Questions {
		v.addQuestion(q)
	}
	v.Optional, v.MoreTime = notJudged(runs...), v.moreTime(judged.Complete)
	v.MoreTime, v.open = sentence(" ", v.depthLine(), v.MoreTime), v.whatIsOpen()
	v.Title = v.title()
	if v.Exit == verdict.ExitHeld && len(v.Untested) > 0 {
		v.Title += "; " + countOf(len(v.Untested), "other endpoint was left out", "other endpoints were left out")
	}
	return v
}

// RewindLine says that all attempts began with the same data, and what that leaves out. It is "" if they did not.
func (v combinedView) RewindLine() string {
	if len(v.Stages) == 0 || v.Stages[0].Rewinds == "" {
		return ""
	}
	line := "Each attempt began with the same data, because " + v.Stages[0].Rewinds + "."
	if v.Stages[0].NoLoad {
		line += " Not tested: load."
	}
	return line
}

// depthLine says which kind of test has passed.
func (v combinedView) depthLine() string {
	switch {
	case v.Exit != verdict.ExitHeld:
	case v.Depth == combined.Short:
		return "This was the short test. --thorough adds all storms, outages and crash points."
	case v.Depth == combined.Thorough:
		return "This was the thorough test."
	}
	return ""
}

// UntestedLine names the endpoints for which the verdict does not hold. It is "" if there are none.
func (v combinedView) UntestedLine() string {
	if len(v.Untested) == 0 {
		return ""
	}
	return "Not tested with retries and crashes: " + strings.Join(v.Untested, ", ") +
		". To test one, write its name as main in the target file."
}

// addQuestion adds a question to the review. Nobody can answer why a stage was cut short, so that is listed as not run.
func (v *combinedView) addQuestion(q combined.Question) {
	switch q.Kind {
	case verdict.NotRun: // the rows of its stages have said it
	case verdict.Interrupted, verdict.TimeOver:
		for i, row := range v.Rows {
			if slices.Contains(q.Stages, row.Name) {
				v.Rows[i].Tried, v.NotRun = sentence("; ", row.Tried, q.Text), addLeftOut(v.NotRun, "the rest of "+row.Name, q.Text)
			}
		}
	default:
		v.Questions = append(v.Questions, q)
	}
}

func (v combinedView) outOfTime() bool {
	return slices.ContainsFunc(v.Rows, func(r stageRow) bool { return r.OutOfTime })
}

func (v combinedView) title() string {
	serious := slices.ContainsFunc(v.Findings, func(f stageFinding) bool { return !f.minor() })
	switch {
	case v.Exit == verdict.ExitViolated && len(v.Findings) > 0 && !serious && v.Thorough():
		return v.Findings[0].Title + "; nothing was executed twice or lost"
	case v.Exit == verdict.ExitViolated && len(v.Findings) > 0 && !serious:
		return v.Findings[0].Title + "; the search for doubled and lost work is not complete"
	case v.Exit == verdict.ExitViolated && len(v.Findings) > 0:
		return v.Findings[0].Title
	case v.Exit == verdict.ExitViolated:
		return "A check failed"
	case v.Exit == verdict.ExitHeld && len(v.Findings) > 0:
		return "No violation found, except for " + countOf(len(v.Findings), "accepted finding", "accepted findings")
	case v.Exit == verdict.ExitHeld:
		return "No violation found"
	case v.open != "":
		return "No violation found, but " + v.open
	case len(v.Questions) == 0, v.outOfTime():
		return "Not every stage could finish"
	}
	return "Nothing was tested, because the check did not pass"
}

// whatIsOpen is "" unless the stages have run, and only questions keep the test from passing.
func (v combinedView) whatIsOpen() string {
	switch {
	case v.Exit == verdict.ExitViolated, v.Exit == verdict.ExitHeld, len(v.Questions) == 0, v.outOfTime():
		return ""
	case len(v.NotRun) > 0 && !v.Rows[0].Fits && !slices.ContainsFunc(v.Rows[1:], func(r stageRow) bool { return r.NotRun == "" }):
		return ""
	case !slices.ContainsFunc(v.Questions, func(q combined.Question) bool { return q.Kind != verdict.Disturbed }):
		return "Idemstorm could not finish a check; test again on an idle machine"
	case len(v.Questions) == 1 && v.Questions[0].Place != "" && v.Questions[0].Kind != verdict.UndeclaredAnswer:
		return "a question about " + cut(v.Questions[0].Place, 80) + " is open"
	case len(v.Review()) == 1 && len(v.Questions) > 1:
		return fmt.Sprintf("%d questions about %s are open", len(v.Questions), cut(v.Questions[0].Owner, 80))
	}
	return countOf(len(v.Questions), "question is open", "questions are open")
}

// addFinding joins findings of scenarios that say the same. A race and a crash point stay apart.
func (v *combinedView) addFinding(f stageFinding) {
	for i, known := range v.Findings {
		if f.OfScenario && f.sameAs(known) || f.staysOpenLike(known) {
			v.Findings[i].Stages = schedule.AddNew(known.Stages, f.Stages...)
			return
		}
	}
	v.Findings = append(v.Findings, f)
}

func newStageRow(s combined.Stage, judged combined.StageVerdict, w contract.Words, folder string) stageRow {
	row := stageRow{folder: folder, Stage: s, Status: judged.Status, Questions: judged.Questions}
	switch {
	case s.NotRun != "":
		row.Word, row.Tried = "not run", s.NotRun
	case s.Orders != nil:
		r := *s.Orders
		row.Findings, row.Tried = orderFindings(r, w), countOf(r.Schedules+r.OneProcess, "schedule", "schedules")
		if r.Rounds != "" {
			row.Tried = countOf(r.Schedules, "round", "rounds")
		}
		if r.Next != nil && r.Searched() {
			row.Tried += fmt.Sprintf(", all with up to %d preemptions", r.Preemptions)
		}
	case s.Crashes != nil:
		r := *s.Crashes
		row.Findings, row.Tried = crashFindings(r, w), fmt.Sprintf("%d of %d crash points", len(r.Points), max(s.Points, len(r.Points)))
	case s.Run != nil:
		row.Findings = runFindings(*s.Run)
		row.Tried = keysAndAttempts(*s.Run)
	case s.Varied != nil:
		r := *s.Varied
		row.Findings = variationFindings(r, s.Reproduce)
		row.Tried = fmt.Sprintf("%s, %d of them judged", countOf(len(r.Tried), "variation", "variations"), r.Counted)
	case s.Outcome != nil:
		for _, f := range judged.Findings {
			row.Findings = addOutcome(row.Findings, schedule.Outcome{Violated: []schedule.Violation{f.Violation}}, s.Reproduce, w)
		}
	case s.Fits && len(judged.Questions) > 0:
		row.Tried = "the target file leaves " + countOf(len(judged.Questions), "question", "questions") + " open"
	case s.Fits:
		row.Tried = "the target file fits the service"
	}
	row.Findings = slices.DeleteFunc(row.Findings, func(f stageFinding) bool { // the judge may have made it a question
		return !slices.ContainsFunc(judged.Findings, func(g combined.Finding) bool { return slices.Contains(f.Checks, g.Invariant) })
	})
	for i := range row.Findings {
		f := &row.Findings[i]
		f.Stages, f.Accepted, f.Page = []string{s.Name}, acceptedReasons(judged.Findings, f.Checks), row.Page()
		if f.Cause == "" {
			f.Cause, f.Usual = noCause, false
		}
		if f.minor() && len(f.Log) == 0 {
			f.Log = s.Log
		}
		if f.minor() && f.Accepted == "" {
			f.Offer = f.acceptance(w)
		}
	}
	if row.Status == verdict.NotJudged && len(judged.Findings) > 0 {
		row.Word = "accepted"
	}
	row.Word = cmp.Or(row.Word, statusWords[row.Status])
	return row
}

// acceptedReasons is why some checks of a stage may fail; "" unless each of them is accepted.
func acceptedReasons(findings []combined.Finding, checks []string) string {
	var reasons []string
	for _, f := range findings {
		if slices.Contains(checks, f.Invariant) {
			reasons = schedule.AddNew(reasons, f.Accepted)
		}
	}
	if slices.Contains(reasons, "") {
		return ""
	}
	return strings.Join(reasons, "; ")
}

// longestSearch bounds the time that is proposed for more orders.
const longestSearch = time.Hour

// moreTime says what a larger budget would test. It is "" if the user has a finding or a question to settle first.
// complete says that each stage has run to its end.
func (v combinedView) moreTime(complete bool) string {
	var more []string
	enough := 3 * max(v.Budget, v.Took)
	for _, row := range v.Rows {
		switch {
		case row.Orders != nil && row.Orders.Next != nil:
			next := row.Orders.Next
			if needs := 3 * (row.Orders.Took + next.Took); needs <= longestSearch { // a search gets a third of the time
				more = append(more, fmt.Sprintf("at least %d schedules with %d preemptions", next.Schedules, next.Preemptions))
				enough = max(enough, needs)
			}
		case row.Crashes != nil && row.Points > len(row.Crashes.Points) && (row.OutOfTime || row.Status == verdict.Held):
			more = append(more, countOf(row.Points-len(row.Crashes.Points), "crash point", "crash points"))
		case !row.OutOfTime || row.Status == verdict.Held:
		case row.NotRun != "":
			more = append(more, row.Name)
		default:
			more = append(more, "the rest of "+row.Name)
		}
	}
	switch passed := v.Exit == verdict.ExitHeld; {
	case len(more) > 0 && (passed || v.outOfTime() && v.Exit == verdict.ExitInconclusive):
		return fmt.Sprintf("More time would add: %s. Try --time %dm.", strings.Join(more, ", "), int(enough.Minutes())+1)
	case passed && complete && len(v.Untested) == 0 && !v.Stages[0].NoLoad && v.Depth != combined.Short:
		return "More time would add nothing."
	}
	return ""
}

// unknownDir stands in commands for the folder of a test that is not saved yet.
const unknownDir = "DIR"
