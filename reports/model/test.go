package model

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

func KeysAndAttempts(run verdict.Run) string {
	w := contract.WordsOf(run.Consumer)
	return wording.Plural(run.Counts.Keys, "key", "keys") + ", " + wording.Plural(run.Counts.Attempts, w.Attempt, w.Attempts)
}

// Test is the result of a test as all formats show it.
type Test struct {
	combined.Result
	Exit               int
	Word, Glyph, Title string
	Sent               string // the tested request with its body; Request is its first line
	open               string // why an inconclusive test has not passed, in a clause
	Rows               []StageRow
	Findings           []Finding // accepted ones last
	Questions          []combined.Question
	NotRun             []LeftOutGroup // stages that the verdict needs
	LeftOut            []LeftOutGroup
	MoreTime           string
	Ledger             result.Ledger
	DeadLetters        []string
	SinceAccepted      []string // the new harms, and those that are gone
	Unnamed            []string // connections that the target file does not name
	Coverage           []string // the assumptions first
	Assumptions        int
	Duties             []string       // what was done, and what was not
	Optional           []LeftOutGroup // checks that need more lines in the target file

	searchLimits int // see KeepOwnLimits

	unconfirmed    []combined.Question // those that are about a violation
	repeatsUnasked bool                // the test of all routes asks whether this one may do its work again

	dir      string // of the saved test, for the commands that name it
	Rejudged bool   // the verdict follows from saved facts
	ByRoute  bool   // the terminal names the route, and neither stages nor checks
}

// StageRow is a judged stage.
type StageRow struct {
	combined.Stage
	Status      result.Status
	Word, Tried string
	Findings    []Finding
	Questions   []result.Question
	folder      string // of its route
}

// Page is that of the stage, from the folder of the test; "" if it has none.
func (r StageRow) Page() string {
	if !HasPage(r.Stage) {
		return ""
	}
	return path.Join(r.folder, r.Name, HTMLFile)
}

// HasPage reports whether a stage has more to show than its row. A search that has found nothing has only its count.
func HasPage(s combined.Stage) bool {
	if r := s.Orders; r != nil {
		return r.Violating+len(r.Afterwards)+len(r.Open) > 0
	}
	return s.Crashes != nil || s.Run != nil
}

// judgeTest begins the view of a test that is saved in dir: all but its stages and questions.
func judgeTest(r combined.Result, dir string) (Test, combined.Verdict) {
	plain := r.Judge()
	judged, sent := EscapeResult(plain), r.Request
	r.Request, _, _ = strings.Cut(sent, "\n")
	return Test{
		SinceAccepted: sinceAccepted(r.Accept, judged),
		unconfirmed:   EscapeResult(unconfirmedIn(plain)),

		Sent:   EscapeResult(sent),
		Result: EscapeResult(r), Exit: judged.Exit, Word: wording.ExitWords[judged.Exit], Glyph: wording.ExitGlyphs[judged.Exit], dir: dir,
		Ledger: judged.Ledger, Coverage: Coverage(judged.Assumed, judged.NotChecked), Unnamed: Coverage(nil, judged.Unnamed),
		Assumptions: len(judged.Assumed), Duties: dutyLines(judged, r.Stages),
	}, judged
}

// NewTest is the view of a test of one route, whose stages are in a folder below dir.
func NewTest(r combined.Result, dir, folder string) Test {
	v, judged := judgeTest(r, dir)
	v.DeadLetters = deadLetterLines(v.Ledger)
	v.stressVariations()
	var runs []verdict.Run
	for i, s := range v.Stages {
		row := newJudgedRow(s, judged.Stages[i], contract.WordsOf(r.Consumer), folder)
		for n := range row.Findings {
			row.Findings[n].Reproduce = v.Origin.Command(row.Findings[n].Reproduce)
		}
		v.Rows = append(v.Rows, row)
		for _, f := range row.Findings {
			f.Rival = cmp.Or(f.Rival, f.rivalOf(v.Request))
			v.addFinding(f)
		}
		switch {
		case s.Run != nil:
			runs = append(runs, *s.Run)
		case s.LeftOut:
			v.LeftOut = AddLeftOut(v.LeftOut, s.Name, s.NotRun)
		case s.NotRun != "":
			v.NotRun = AddLeftOut(v.NotRun, s.Name, s.NotRun)
		}
	}
	inVerdict := func(f Finding) int {
		return slices.IndexFunc(judged.Findings, func(of combined.Finding) bool { return slices.Contains(f.Stages, of.Stage) })
	}
	slices.SortStableFunc(v.Findings, func(a, b Finding) int {
		return cmp.Or(a.rank()-b.rank(), a.order()-b.order(), inVerdict(a)-inVerdict(b))
	})
	if len(v.Findings) > 0 && v.Findings[0].Minor() { // a wrong answer that a plain retry gets needs no race to explain it
		plain := slices.IndexFunc(v.Findings, func(f Finding) bool {
			return f.Title == v.Findings[0].Title && f.standsLike(v.Findings[0]) && f.kind() == kindRetries
		})
		v.Findings[0], v.Findings[max(plain, 0)] = v.Findings[max(plain, 0)], v.Findings[0]
	}
	for _, q := range judged.Questions {
		v.addQuestion(q)
	}
	v.Optional, v.MoreTime = NotJudged(runs...), v.moreTime(judged.Complete)
	v.MoreTime, v.open = wording.Sentence(" ", v.DepthLine(), v.MoreTime), v.whatIsOpen()
	v.Title = v.title()
	if v.Exit == verdict.ExitHeld && len(v.Untested) > 0 {
		v.Title += "; " + wording.CountOf(len(v.Untested), "other endpoint was left out", "other endpoints were left out")
	}
	return v
}

// stressVariations counts among the assumptions what the variations have seen and left unjudged, since a pass rests on it.
func (v *Test) stressVariations() {
	for _, s := range v.Stages {
		if s.Varied == nil {
			continue
		}
		for _, line := range Coverage(nil, s.Varied.NotChecked) {
			if at := slices.Index(v.Coverage, line); at >= v.Assumptions {
				v.Coverage = slices.Insert(slices.Delete(v.Coverage, at, at+1), v.Assumptions, line)
				v.Assumptions++
			}
		}
	}
}

// RewindLine says that all attempts began with the same data, and what that leaves out. It is "" if they did not.
func (v Test) RewindLine() string {
	if len(v.Stages) == 0 || v.Stages[0].Rewinds == "" {
		return ""
	}
	line := "Each attempt began with the same data, because " + v.Stages[0].Rewinds + "."
	if v.Stages[0].NoLoad {
		line += " Not tested: load."
	}
	return line
}

// DepthLine says which kind of test has passed.
func (v Test) DepthLine() string {
	switch {
	case v.Exit != verdict.ExitHeld:
	case v.Depth == combined.Short && slices.ContainsFunc(v.Stages, hasDeeperOrders):
		return "This was the short test. A race had too many orders, so it tried those that interrupt a request once. " +
			"--thorough adds deeper races, and all storms, outages and crash points."
	case v.Depth == combined.Short && !v.ByRoute: // the brief summary would have it after each pass
		return "This was the short test. --thorough adds all storms, outages and crash points."
	case v.Depth == combined.Thorough:
		return "This was the thorough test."
	}
	return ""
}

// Shorten leaves out what the brief summary would say after each pass.
func (v *Test) Shorten() {
	v.ByRoute = true
	v.MoreTime = wording.Sentence(" ", v.DepthLine(), v.moreTime(false))
}

// UntestedLine names the endpoints for which the verdict does not hold. It is "" if there are none.
func (v Test) UntestedLine() string {
	if len(v.Untested) == 0 {
		return ""
	}
	return "Not tested with retries and crashes: " + strings.Join(v.Untested, ", ") +
		". To test one, write its name as main in the target file."
}

// addQuestion adds a question to the review. Nobody can answer why a stage was cut short, so that is listed as not run.
func (v *Test) addQuestion(q combined.Question) {
	switch q.Kind {
	case result.NotRun: // the rows of its stages have said it
	case result.Interrupted, result.TimeOver:
		for i, row := range v.Rows {
			if slices.Contains(q.Stages, row.Name) {
				v.Rows[i].Tried, v.NotRun = wording.Sentence("; ", row.Tried, q.Text), AddLeftOut(v.NotRun, "the rest of "+row.Name, q.Text)
			}
		}
	default:
		v.Questions = append(v.Questions, q)
	}
}

func (v Test) outOfTime() bool {
	return slices.ContainsFunc(v.Rows, func(r StageRow) bool { return r.OutOfTime })
}

// aboutWork answers the main question of a failed test whose findings are all minor; "" for any other.
func (v Test) aboutWork() string {
	switch {
	case slices.ContainsFunc(v.Findings, func(f Finding) bool { return !f.Minor() }):
		return ""
	case v.Thorough():
		return "nothing was executed twice or lost"
	}
	return "the search for doubled and lost work is not complete"
}

// Closing is the title for a reader who has just read the findings.
func (v Test) Closing() string {
	failures := Route{Own: &v}.OwnFailures()
	if len(failures) == 0 {
		return v.Title
	}
	return wording.Sentence("; ", wording.CountOf(len(failures), "finding", "findings"), v.aboutWork())
}

func (v Test) title() string {
	switch {
	case v.Exit == verdict.ExitViolated && len(v.Findings) > 0:
		return wording.Sentence("; ", v.Findings[0].Title, v.aboutWork())
	case v.Exit == verdict.ExitViolated:
		return "A check failed"
	case v.Exit == verdict.ExitHeld:
		return v.passedTitle()
	case v.Unconfirmed() != "":
		return seenNotConfirmed
	case v.open != "":
		return "No violation found, but " + v.open
	case len(v.Questions) == 0, v.outOfTime():
		return "Not every stage could finish"
	}
	return "Nothing was tested, because the check did not pass"
}

// whatIsOpen is "" unless the stages have run, and only questions keep the test from passing.
func (v Test) whatIsOpen() string {
	asked := slices.DeleteFunc(slices.Clone(v.Questions), func(q combined.Question) bool { return !asksUser(q) })
	switch {
	case v.Exit == verdict.ExitViolated, v.Exit == verdict.ExitHeld, len(v.Questions) == 0, v.outOfTime():
		return ""
	case len(v.NotRun) > 0 && !v.Rows[0].Fits && !slices.ContainsFunc(v.Rows[1:], func(r StageRow) bool { return r.NotRun == "" }):
		return ""
	case !slices.ContainsFunc(v.Questions, func(q combined.Question) bool { return q.Kind != result.Disturbed }):
		return "Idemstorm could not finish a check; test again on an idle machine"
	case len(asked) == 0:
		return "a check could not finish"
	case len(v.Questions) == 1 && v.Questions[0].Kind == result.NeedsRun:
		return "a new test is needed"
	case len(v.Questions) == 1 && v.Questions[0].Place != "" && v.Questions[0].Kind != result.UndeclaredAnswer:
		return "a question about " + wording.Cut(v.subjectOf(v.Questions[0].Place), 80) + " is open"
	case len(v.Review()) == 1 && len(v.Review()[0].Changes) > 0:
		return "a question about " + v.Questions[0].Owner + " is open"
	case len(v.Review()) == 1 && len(v.Questions) > 1:
		return fmt.Sprintf("%d questions about %s are open", len(v.Questions), wording.Cut(v.Questions[0].Owner, 80))
	}
	open := len(asked)
	for _, g := range v.Review() {
		open -= max(len(g.Changes)-1, 0)
	}
	count := wording.CountOf(open, "question is open", "questions are open")
	if len(asked) < len(v.Questions) {
		return count + ", and a check could not finish"
	}
	return count
}

// addFinding joins findings of scenarios that say the same, and of the two parts of a stage. A race and a crash point stay apart.
func (v *Test) addFinding(f Finding) {
	for i, known := range v.Findings {
		if f.OfScenario && f.sameAs(known) || f.staysOpenLike(known) {
			v.Findings[i].Stages = schedule.AddNew(known.Stages, f.Stages...)
			return
		}
	}
	v.Findings = addOfPart(v.Findings, f)
}

func newStageRow(s combined.Stage, judged combined.StageVerdict, w contract.Words, folder string) StageRow {
	row := StageRow{folder: folder, Stage: s, Status: judged.Status, Questions: judged.Questions}
	switch {
	case s.NotRun != "":
		row.Word, row.Tried = "not run", s.NotRun
	case s.Orders != nil:
		r := *s.Orders
		row.Findings, row.Tried = orderFindings(r, w), wording.CountOf(r.Schedules+r.OneProcess, "schedule", "schedules")
		if r.Rounds != "" {
			row.Tried = wording.CountOf(r.Schedules, "round", "rounds")
		}
		if r.Likeliest {
			row.Tried = wording.CountOf(r.Schedules+r.OneProcess, "likely race", "likely races")
		} else if r.Next != nil && r.Searched() {
			row.Tried += ", all with up to " + wording.CountOf(r.Preemptions, "preemption", "preemptions")
		}
	case s.Crashes != nil:
		r := *s.Crashes
		row.Findings, row.Tried = crashFindings(r, w), fmt.Sprintf("%d of %d crash points", len(r.Points), max(s.Points, len(r.Points)))
	case s.Run != nil:
		row.Findings = RunFindings(*s.Run)
		row.Tried = KeysAndAttempts(*s.Run)
	case s.Varied != nil:
		r := *s.Varied
		row.Findings = variationFindings(r, s.Reproduce)
		row.Tried = fmt.Sprintf("%s, %d of them judged", wording.CountOf(len(r.Tried), "variation", "variations"), r.Counted)
	case s.Outcome != nil:
		for _, f := range judged.Findings {
			row.Findings = addOutcome(row.Findings, schedule.Outcome{Violated: []schedule.Violation{f.Violation}}, s.Reproduce, w)
		}
	case s.Fits && len(judged.Questions) > 0:
		row.Tried = "the target file leaves " + wording.CountOf(len(judged.Questions), "question", "questions") + " open"
	case s.Fits:
		row.Tried = "the target file fits the service"
	}
	row.Findings = slices.DeleteFunc(row.Findings, func(f Finding) bool { // the judge may have made it a question
		return !slices.ContainsFunc(judged.Findings, func(g combined.Finding) bool { return slices.Contains(f.Checks, g.Invariant) })
	})
	for i := range row.Findings {
		f := &row.Findings[i]
		f.Stages, f.Accepted, f.Page = []string{s.Name}, acceptedReasons(judged.Findings, f.Checks), row.Page()
		f.tier, f.Warning = s.Tier, areWarnings(judged.Findings, f.Checks)
		if f.Cause == "" {
			f.Cause, f.Usual = NoCause, false
		}
		if f.Minor() && len(f.Log) == 0 {
			f.Log = s.Log
		}
		if f.Minor() && f.Fails() {
			f.Offer = f.acceptance(w)
		}
	}
	if row.Status == result.NotJudged && len(judged.Findings) > 0 {
		row.Word = WordAccepted
	}
	if row.Status == result.Held && len(judged.Findings) > 0 {
		row.Word = WordWarning
	}
	row.Word = cmp.Or(row.Word, wording.StatusWords[row.Status])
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
func (v Test) moreTime(complete bool) string {
	var more []string
	points, pointsAt := 0, 0 // of both parts of their stage, and their place in more
	enough := 3 * max(v.Budget, v.Took)
	for _, row := range v.Rows {
		switch {
		case v.Depth == combined.Short && row.Status == result.Held && hasDeeperOrders(row.Stage): // DepthLine says that
		case row.Orders != nil && row.Orders.Next != nil && !row.Orders.Likeliest:
			next := row.Orders.Next
			if needs := 3 * (row.Orders.Took + next.Took); needs <= longestSearch { // a search gets a third of the time
				more = append(more, fmt.Sprintf("at least %d schedules with %d preemptions", next.Schedules, next.Preemptions))
				enough = max(enough, needs)
			}
		case row.Crashes != nil && row.Points > len(row.Crashes.Points) && (row.OutOfTime || row.Status == result.Held):
			if points == 0 {
				pointsAt = len(more)
				more = append(more, "")
			}
			points += row.Points - len(row.Crashes.Points)
			more[pointsAt] = wording.CountOf(points, "crash point", "crash points")
		case !row.OutOfTime || row.Status == result.Held:
		case row.NotRun != "":
			more = append(more, row.Name)
		default:
			more = append(more, "the rest of "+row.Name)
		}
	}
	switch held := v.Exit == verdict.ExitHeld; {
	case len(more) > 0 && (held || v.outOfTime() && v.Exit == verdict.ExitInconclusive):
		return fmt.Sprintf("More time would add: %s. Try --time %dm.", strings.Join(slices.Compact(more), ", "), int(enough.Minutes())+1)
	case held && complete && len(v.Untested) == 0 && !v.Stages[0].NoLoad && v.Depth != combined.Short:
		return "More time would add nothing."
	}
	return ""
}

// UnknownDir stands in commands for the folder of a test that is not saved yet.
const UnknownDir = "DIR"

// hasDeeperOrders reports whether a search has ended after the schedules with one preemption.
func hasDeeperOrders(s combined.Stage) bool {
	return s.Orders != nil && s.Orders.Next != nil && s.Orders.Preemptions == 1
}
