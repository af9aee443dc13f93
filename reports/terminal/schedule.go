package terminal

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// mostUnfolded bounds the steps of a cause that a long schedule shows. The cause names the others.
const mostUnfolded = 2

// WriteSchedule draws a schedule as lanes, one an actor, time running down, in at most 100 columns: each statement where it was released, and below it what it
// brought about. The statements are shortened; the page and the file have them whole.
func WriteSchedule(w io.Writer, s *schedule.Schedule) error {
	s = model.EscapeResult(s)
	b := newSheet(w)
	l := laneText{out: b, names: s.Actors, width: (b.columns - model.NumberCols) / max(1, len(s.Actors)), ran: map[[2]int]int{}}
	heads := make([][]string, len(s.Actors))
	for i, name := range s.Actors {
		heads[i] = []string{strings.ToUpper(name)}
	}
	l.rows("", heads, nil)
	marked, isFolded := model.BreakingStep(s), false
	cited := model.ConflictingSteps(s)
	for _, number := range append(slices.Clone(cited[:min(len(cited), mostUnfolded)]), marked+1) {
		if number > 0 && number <= len(s.Steps) {
			s.Steps[number-1].Folded = false // s is a copy
		}
	}
	for i := 0; i < len(s.Steps); i++ {
		if s.Steps[i].Folded {
			if step := s.Steps[i].Step; step.Kind == schedule.Execute {
				l.ran[[2]int{step.Actor, step.Conn}] = i + 1
			}
			isFolded = true
			continue
		}
		l.step(i+1, s.Steps[i], i == marked)
		if skipped, text := model.Again(s.Steps[:i+1], s.Steps[i+1:]); skipped > 0 {
			cells := make([][]string, len(s.Actors))
			cells[s.Steps[i].Step.Actor] = wording.WrapLines(text, l.width-2, 2)
			l.rows("", cells, s.Steps[i].Blocked)
			i += skipped
		}
	}
	if isFolded {
		fmt.Fprintf(b, "    The report shows all %d steps.\n", len(s.Steps))
	}
	if s.Outcome.Serial != nil {
		writeComparison(b, *s.Outcome.Serial)
	}
	b.WriteString("\n")
	if len(s.Outcome.Violated) > 0 {
		f := model.ScheduleFinding(s)
		heading := f.Harm()
		if marked >= 0 {
			heading = fmt.Sprintf("Step %d does the harm: %s", marked+1, wording.Uncapitalize(heading))
		}
		b.finding(heading, f)
	}
	var traces []string
	for _, taken := range s.Steps {
		for _, a := range taken.Answers {
			if a.Trace != "" {
				traces = append(traces, s.Actors[a.Actor]+" "+a.Trace)
			}
		}
	}
	for _, line := range wording.WrapLines(wording.Sentence(" ", "Trace ids:", strings.Join(traces, ", ")), b.columns, 4) {
		if len(traces) > 0 {
			fmt.Fprintln(b, line)
		}
	}
	_, err := w.Write(b.Bytes())
	return err
}

// laneText writes rows of one cell a lane.
type laneText struct {
	out   *sheet
	names []string
	width int
	ran   map[[2]int]int // by actor and connection, the step that ran and is not committed
}

// step writes the statement in its actor's lane, and beside it the actors that have to wait.
func (l *laneText) step(number int, taken schedule.Taken, marked bool) {
	cells := make([][]string, len(l.names))
	at, step := taken.Step.Actor, taken.Step
	statements := wording.ShortSQL(step.SQL)
	if len(statements) > 1 { // all of them matter more than the whole of the first
		for i, statement := range statements {
			statements[i] = cmp.Or(wording.HeadOf(statement), statement)
		}
	}
	text := strings.Join(statements, "; ")
	switch step.Kind {
	case schedule.Commit:
		text = fmt.Sprintf("commits step %d", l.ran[[2]int{at, step.Conn}])
	case schedule.Execute:
		l.ran[[2]int{at, step.Conn}] = number
	}
	if marked {
		text = "✗ " + text
	}
	cells[at] = []string{wording.Cut(text, l.width-2)}
	for _, param := range step.Params {
		cells[at] = append(cells[at], wording.WrapLines(param, l.width-2, 1)...)
	}
	for _, ended := range taken.Ended {
		if end := endText(ended, taken.Step); end != "" {
			cells[ended.Step.Actor] = append(cells[ended.Step.Actor], wording.WrapLines(end, l.width-2, 3)...)
		}
	}
	for _, blocked := range taken.Blocked {
		cells[blocked.Step.Actor] = append(cells[blocked.Step.Actor], wording.WrapLines("~ "+model.WaitText(l.names, blocked), l.width-2, 3)...)
	}
	for _, answer := range taken.Answers {
		cells[answer.Actor] = append(cells[answer.Actor], "= "+model.AnswerText(answer))
	}
	l.rows(fmt.Sprintf("%*d", model.NumberCols-1, number), cells, taken.Blocked)
}

// rows writes the cells side by side; a lane that waits shows it on every line.
func (l *laneText) rows(number string, cells [][]string, blocked []schedule.Blocked) {
	height := 0
	for _, cell := range cells {
		height = max(height, len(cell))
	}
	for row := range height {
		line := fmt.Sprintf("%-*s", model.NumberCols, number)
		number = ""
		for lane, cell := range cells {
			text := ""
			if row < len(cell) {
				text = cell[row]
			} else if slices.ContainsFunc(blocked, func(b schedule.Blocked) bool { return b.Step.Actor == lane }) {
				text = "~"
			}
			line += fmt.Sprintf("%-*s", l.width, text)
		}
		l.out.WriteString(strings.TrimRight(line, " ") + "\n")
	}
}

// endText is how a step ended, or "" for one that simply succeeded. A step other than the one just released had been waiting.
func endText(e schedule.Ended, released schedule.Step) string {
	how := ""
	switch {
	case e.Code != "":
		how = "error " + e.Code
	case e.End != "answered":
		how = e.End
	case e.Step.Store.Traits().Keys:
	case slices.Contains(model.ResultsOf(e), model.NoRow):
		how = model.NoRow
	case !e.Step.Writes:
		how = cause.Result(e)
	}
	switch {
	case !e.Step.Same(released):
		return wording.Sentence(" ", "-> goes on:", cmp.Or(how, "ok"))
	case how == "":
		return ""
	}
	return "-> " + how
}

// WriteExploration sums a search up for the terminal, in at most 100 columns.
func WriteExploration(w io.Writer, r schedule.Result) error {
	r = model.EscapeResult(r)
	b := newSheet(w)
	fmt.Fprintf(b, "%s\n", r.Name)
	if r.Violating != 1 || r.First != r.Schedules { // a search that ended at its first violation has nothing to sum up
		for _, line := range wording.WrapLines(r.Claim()+"; longest "+fmt.Sprint(r.Steps)+" steps; "+wording.Duration(r.Took), b.columns-2, 3) {
			fmt.Fprintf(b, "  %s\n", line)
		}
		for _, c := range r.Outcomes {
			for i, line := range wording.WrapLines(fmt.Sprintf("%6d × %s", c.Count, c.Outcome.Fingerprint()), b.columns-4, 4) {
				fmt.Fprintf(b, "  %s%s\n", strings.Repeat(" ", 9*min(i, 1)), line)
			}
		}
	}
	if r.Compared > 0 && r.Exit() == 0 {
		fmt.Fprintf(b, "  effects: those of one execution in %d schedules\n", r.Compared)
	}
	if r.OneProcess > 0 {
		fmt.Fprintf(b, "  both requests to one process: no violation in %d more schedules\n", r.OneProcess)
	}
	for _, why := range r.Open {
		for i, line := range strings.Split(why, "\n") {
			for _, part := range wording.WrapLines(line, b.columns-10, 3) {
				fmt.Fprintf(b, "  %s%s\n", [...]string{"open: ", "      "}[min(i, 1)], part)
			}
		}
	}
	writeCoverage(b, r.Assumed, r.NotChecked, r.Network)
	for _, f := range model.FinalFindings(r) {
		b.finding(f.Harm(), f)
	}
	fmt.Fprintf(b, "%s\n", r.Sentence())
	_, err := w.Write(b.Bytes())
	return err
}

// WriteReplay writes what a saved schedule shows now. If the server sends other statements by now, changed says how they differ, and around is the result
// of the orders that were played instead.
func WriteReplay(w io.Writer, again *schedule.Schedule, changed string, around *schedule.Result) error {
	if around == nil {
		return WriteSchedule(w, again)
	}
	for _, line := range wording.WrapLines("The server now sends other statements: "+model.Escape(changed)+".", newSheet(w).columns, 4) {
		if _, err := fmt.Fprintln(w, line); err != nil {
			return err
		}
	}
	if _, err := fmt.Fprintln(w, "So all schedules with as few preemptions were run instead:"); err != nil {
		return err
	}
	if err := WriteExploration(w, *around); err != nil || around.Schedule == nil {
		return err
	}
	return WriteSchedule(w, around.Schedule)
}

// WriteOrders prints the result of a search, with its counterexample.
func WriteOrders(w io.Writer, result schedule.Result) error {
	if err := WriteExploration(w, result); err != nil || result.Schedule == nil {
		return err
	}
	fmt.Fprintln(w)
	return WriteSchedule(w, result.Schedule)
}
