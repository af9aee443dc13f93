package model

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

const (
	Columns    = 100 // of all text about explorations
	NumberCols = 4   // for the step's number
)

// ScheduleView is a schedule as the page shows it: as a drawing, as a table, and in words.
type ScheduleView struct {
	Actors  []string
	Steps   []StepView
	Outcome schedule.Outcome
	Words   contract.Words
}

// StepView is one released step and everything that followed before the next was released.
type StepView struct {
	schedule.Step
	Number    int
	Name      string // of the actor
	Commits   int    // number of the step that it commits; 0 if that is not known
	Switched  bool
	Marked    bool // this step violated the invariant
	Conflicts bool // the cause names it
	Ends      []StepEnd
	Waits     []StepWait // actors that begin to wait, or wait for others than before
	Waiting   []int      // all actors that wait after this step
	Answers   []StepAnswer
	Folded    bool   // the drawing leaves it out
	Again     string // says how often this step, or a few up to it, came again
}

// StepEnd is how a step ended. Number is that of the step itself, which may be an earlier one than the step just released.
type StepEnd struct {
	Actor, Number int
	Own           bool // it is the step just released
	Tags          []string
	Text          string
	Bad           bool
}

type StepWait struct {
	Actor     int
	Name, For string
}

type StepAnswer struct {
	Actor             int
	Name, Class, Text string
	Trace             string // id of the request's trace
	Settles           bool   // it is what a consumer did with a delivery
}

// Answered says how the attempt ended, after "is".
func (a StepAnswer) Answered() string {
	if a.Settles {
		return a.Text
	}
	return "answered " + a.Text
}

// NewScheduleView expects a schedule whose strings are safe to show.
func NewScheduleView(s *schedule.Schedule) *ScheduleView {
	view := &ScheduleView{Actors: s.Actors, Outcome: s.Outcome}
	view.Words = contract.WordsOf(slices.ContainsFunc(s.Steps, func(t schedule.Taken) bool { return IsDelivered([]schedule.Step{t.Step}) }))
	var before []schedule.Blocked
	breaking, conflicting := BreakingStep(s), ConflictingSteps(s)
	for i := 0; i < len(s.Steps); i++ {
		taken := s.Steps[i]
		v := StepView{Step: taken.Step, Number: i + 1, Name: s.Actors[taken.Step.Actor], Switched: taken.Switch, Marked: i == breaking}
		v.Conflicts = slices.Contains(conflicting, v.Number)
		if taken.Step.Kind == schedule.Commit {
			v.Commits = findStep(s.Steps[:i], func(e schedule.Step) bool {
				return e.Kind == schedule.Execute && e.Actor == taken.Step.Actor && e.Conn == taken.Step.Conn
			})
		}
		for _, e := range taken.Ended {
			end := StepEnd{Actor: e.Step.Actor, Number: findStep(s.Steps[:i+1], e.Step.Same), Tags: ResultsOf(e)}
			end.Own, end.Text = end.Number == v.Number, strings.Join(end.Tags, ", ")
			switch {
			case e.Code != "":
				end.Text, end.Bad = "error "+e.Code, true
			case e.End != "answered":
				end.Text, end.Bad = e.End, true
			case len(e.Tags) == 0:
				end.Text = "ok"
			}
			v.Ends = append(v.Ends, end)
		}
		for _, b := range taken.Blocked {
			v.Waiting = append(v.Waiting, b.Step.Actor)
			same := func(c schedule.Blocked) bool { return c.Step.Same(b.Step) && slices.Equal(c.On, b.On) }
			if !slices.ContainsFunc(before, same) {
				v.Waits = append(v.Waits, StepWait{b.Step.Actor, s.Actors[b.Step.Actor], WaitText(s.Actors, b)})
			}
		}
		for _, a := range taken.Answers {
			class := classOf(a.Class)
			if a.Class == "done" { // of a command
				class = "fresh"
			}
			v.Answers = append(v.Answers, StepAnswer{a.Actor, s.Actors[a.Actor], class, AnswerText(a), a.Trace, contract.IsSettlement(a.Status)})
		}
		before = taken.Blocked
		skipped, text := Again(s.Steps[:i+1], s.Steps[i+1:])
		v.Again = text
		i += skipped
		v.Folded = taken.Folded
		view.Steps = append(view.Steps, v)
	}
	view.fold(conflicting)
	return view
}

// countedRows is the tag of a statement that has found or changed a number of rows, such as INSERT 0 1.
var countedRows = regexp.MustCompile(`^(?:SELECT|INSERT 0|UPDATE|DELETE|MERGE) (\d+)$`)

// ResultsOf words the result of each statement of a step.
func ResultsOf(e schedule.Ended) (results []string) {
	if value := cause.Result(e); value != "" && len(e.Tags) == 1 && !e.Step.Writes {
		return []string{value}
	}
	for _, tag := range e.Tags {
		switch m := countedRows.FindStringSubmatch(tag); {
		case tag == "0 rows", m != nil && m[1] == "0":
			tag = NoRow
		case m != nil && m[1] == "1":
			tag = "1 row"
		case m != nil:
			tag = m[1] + " rows"
		}
		results = append(results, tag)
	}
	return results
}

const NoRow = "no row"

// Bounds for what is shown of a schedule.
const (
	drawnWhole    = 12 // steps
	mostConflicts = 6
)

// fold hides the steps of a long schedule that do not explain it. If the cause names none, the explorer has chosen.
func (s *ScheduleView) fold(conflicting []int) {
	conflicting = conflicting[:min(len(conflicting), mostConflicts)]
	for i := range s.Steps {
		v := &s.Steps[i]
		failed := slices.ContainsFunc(v.Ends, func(e StepEnd) bool { return e.Bad })
		matters := v.Marked || failed || slices.Contains(conflicting, v.Number) || len(v.Answers)+len(v.Waits)+len(v.Others()) > 0
		v.Folded = len(s.Steps) > drawnWhole && !matters && (v.Folded || len(conflicting) > 0)
	}
}

// ConflictLines are the first steps that the cause names, or else those that write. The schedule may be nil.
func (s *ScheduleView) ConflictLines() (lines []string) {
	if s == nil {
		return nil
	}
	named := slices.ContainsFunc(s.Steps, func(v StepView) bool { return v.Conflicts })
	for _, v := range s.Steps {
		writes := v.Writes && v.Kind != schedule.Commit && !s.Outcome.Breaks("replay-fidelity")
		if (v.Conflicts || !named && writes) && len(lines) < mostConflicts {
			lines = append(lines, fmt.Sprintf("%d, %s: %s", v.Number, s.ShortName(v.Actor), strings.Join(wording.ShortSQL(v.SQL), "; ")))
		}
	}
	return lines
}

// ShortName is the last word of a route that the other route of its pair lacks. Any other actor keeps its name.
func (s *ScheduleView) ShortName(actor int) string {
	name := s.Actors[actor]
	if len(s.Actors) != 2 || !strings.Contains(name, " /") {
		return name
	}
	words := func(route string) []string { return strings.Fields(strings.ReplaceAll(route, "/", " ")) }
	for _, word := range slices.Backward(words(name)) {
		if !strings.HasPrefix(word, "{") && !slices.Contains(words(s.Actors[1-actor]), word) {
			return word
		}
	}
	return name
}

// A request may ask the same many times. If the last one to four steps came again at least three times, again says how many steps that were, and how to say it.
func Again(shown, next []schedule.Taken) (skipped int, text string) {
	same := func(a, b schedule.Taken) bool {
		return a.Step.Actor == b.Step.Actor && a.Step.Kind == b.Step.Kind && a.Step.SQL == b.Step.SQL && slices.Equal(a.Step.Params, b.Step.Params) && len(a.Answers)+len(b.Answers)+len(b.Blocked) == 0
	}
	for length := 1; length <= min(4, len(shown)); length++ {
		n := 0
		for n < len(next) && same(shown[len(shown)-length+n%length], next[n]) {
			n++
		}
		if times := n / length; times >= 3 {
			if length == 1 {
				return n, fmt.Sprintf("the same %d more times", times)
			}
			return times * length, fmt.Sprintf("steps %d to %d come %d more times", len(shown)-length+1, len(shown), times)
		}
	}
	return 0, ""
}

// findStep is the number of the last step that matches, or 0.
func findStep(steps []schedule.Taken, matches func(schedule.Step) bool) int {
	for i, taken := range slices.Backward(steps) {
		if matches(taken.Step) {
			return i + 1
		}
	}
	return 0
}

func WaitText(actors []string, b schedule.Blocked) string {
	if len(b.On) == 0 {
		return "waits for a lock"
	}
	names := make([]string, len(b.On))
	for i, actor := range b.On {
		names[i] = actors[actor]
	}
	return "waits for " + strings.Join(names, ", ")
}

func AnswerText(a schedule.Answer) string {
	if a.Status == 0 {
		return wording.AnswerWord(a.Class)
	}
	return statusLabel(a.Shown(), a.Class)
}

// Own is how the step itself ended, if it did before the next was released.
func (v StepView) Own() *StepEnd {
	for i := range v.Ends {
		if v.Ends[i].Own {
			return &v.Ends[i]
		}
	}
	return nil
}

// Others are the earlier steps that ended here, because the lock that they waited for was released.
func (v StepView) Others() (out []StepEnd) {
	for _, e := range v.Ends {
		if !e.Own {
			out = append(out, e)
		}
	}
	return out
}

// Result is how the step ended, in words.
func (v StepView) Result() string {
	own := v.Own()
	switch {
	case own == nil && slices.Contains(v.Waiting, v.Actor):
		return "waits"
	case own == nil:
		return wording.Dash
	case v.Kind == schedule.Execute && !own.Bad:
		return own.Text + ", not committed yet"
	}
	return own.Text
}

// Place is where the code sends the step, as in src/wallet.ts:41; "" if that is not known.
func (v StepView) Place() string { return cause.LocationOf(v.Step).String() }

// Statement names the step's statement.
func (v StepView) Statement() string {
	if v.Kind == schedule.Commit {
		return wording.Sentence(": ", v.CommitText(), schedule.OneLine(v.SQL))
	}
	return schedule.OneLine(v.SQL)
}

func (v StepView) CommitText() string {
	if v.Commits == 0 {
		return "commits"
	}
	return fmt.Sprintf("commits step %d", v.Commits)
}

// HasMark says that one of the steps violated an invariant.
func (s *ScheduleView) HasMark() bool {
	return slices.ContainsFunc(s.Steps, func(v StepView) bool { return v.Marked })
}

// storeName is a store as people call it; "" for the one that texts call the database.
func storeName(s schedule.Store) string {
	if s == "" {
		return ""
	}
	return s.Traits().Title
}

// struckStore names the store of a step in a sentence about that step.
func struckStore(s schedule.Store) string {
	if s == schedule.Other {
		return "the store"
	}
	return storeName(s)
}

// stepStore is one entry of the legend.
type stepStore struct{ Class, Name string }

// Stores are those beside PostgreSQL, for the legend, each once.
func (s *ScheduleView) Stores() (out []stepStore) {
	for _, v := range s.Steps {
		if store := (stepStore{StoreClass(v.Store), storeName(v.Store)}); store.Name != "" && !slices.Contains(out, store) {
			out = append(out, store)
		}
	}
	return out
}

// Classes are the answers for the legend, each once.
func (s *ScheduleView) Classes() (out []StepAnswer) {
	for _, v := range s.Steps {
		for _, a := range v.Answers {
			if !slices.ContainsFunc(out, func(b StepAnswer) bool { return b.Text == a.Text }) {
				out = append(out, a)
			}
		}
	}
	return out
}

// Alternative is the schedule in words.
func (s *ScheduleView) Alternative() string {
	var parts []string
	for _, v := range s.Steps {
		parts = append(parts, fmt.Sprintf("step %d, %s: %s, %s", v.Number, v.Name, wording.Cut(strings.Join(wording.ShortSQL(v.SQL), "; "), 60), v.Result()))
		for _, w := range v.Waits {
			parts = append(parts, w.Name+" "+w.For)
		}
		for _, a := range v.Answers {
			parts = append(parts, a.Name+" is "+a.Answered())
		}
		if v.Marked {
			parts = append(parts, "this step does the harm")
		}
	}
	return wording.CutCounted("The steps in their order. "+strings.Join(parts, ". ")+".", Longest)
}

// StoreClass is the style of the steps to a store. Those without a colour of their own share one.
func StoreClass(s schedule.Store) string {
	if t := s.Traits(); t.SQL || t.Keys || s == schedule.HTTP || s == schedule.Memory {
		return string(s)
	}
	return string(schedule.Other)
}
