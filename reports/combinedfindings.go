package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// stageFinding is one fault of the service, whichever stage has found it.
type stageFinding struct {
	Checks          []string // that fail, the worst first
	Stages          []string
	Title, Sentence string
	Expected, Found string
	Fault           string // that struck, and where
	Cause           string
	OfScenario      bool // no steps were seen, so Cause is only the usual one
	Reproduce       string
	Accepted        string // the reason
	Schedule        *scheduleView
	HasReport       bool // its first stage has a page
}

func (f stageFinding) sameAs(g stageFinding) bool {
	return slices.Equal(f.Checks, g.Checks) && f.Cause == g.Cause && f.Accepted == g.Accepted
}

// CauseLabel tells facts from experience.
func (f stageFinding) CauseLabel() string {
	if f.OfScenario {
		return "Usual cause"
	}
	return "Cause"
}

// Failed names the checks and the stages, as accept in a target file does.
func (f stageFinding) Failed() string {
	return strings.Join(f.Checks, ", ") + " in " + strings.Join(f.Stages, ", ")
}

func outcomeFinding(o schedule.Outcome, command string) stageFinding {
	worst := o.Violated[0]
	f := stageFinding{Title: cmp.Or(titles[worst.Invariant], worst.Invariant+" failed"), Sentence: worst.Sentence, Reproduce: command}
	for _, v := range o.Violated {
		f.Checks = schedule.AddNew(f.Checks, v.Invariant)
	}
	if worst.Invariant == "at-most-once" && o.Executions > 1 {
		f.Expected, f.Found = "at most 1 execution", countOf(o.Executions, "execution", "executions")
	}
	return f
}

// addOutcome adds a finding for an outcome that fails a check which no finding has yet.
func addOutcome(list []stageFinding, o schedule.Outcome, command string) []stageFinding {
	for _, v := range o.Violated {
		if !slices.ContainsFunc(list, func(f stageFinding) bool { return slices.Contains(f.Checks, v.Invariant) }) {
			return append(list, outcomeFinding(o, command))
		}
	}
	return list
}

func orderFindings(r schedule.Result) (list []stageFinding) {
	if s := r.Schedule; s != nil && len(s.Outcome.Violated) > 0 {
		f := outcomeFinding(s.Outcome, r.Reproduce)
		f.Cause, f.Schedule = scheduleAdvice(s), newScheduleView(s)
		list = append(list, f)
	}
	for _, c := range r.Outcomes {
		list = addOutcome(list, c.Outcome, r.Command+" --all")
	}
	return addOutcome(list, schedule.Outcome{Violated: r.Afterwards}, r.Command)
}

// crashFindings has one finding for each set of checks that fail together.
func crashFindings(r schedule.CrashResult) (list []stageFinding) {
	for _, p := range r.Points {
		if len(p.Outcome.Violated) == 0 {
			continue
		}
		f := outcomeFinding(p.Outcome, r.Command+" --fault "+p.Fault)
		if !slices.ContainsFunc(list, func(g stageFinding) bool { return slices.Equal(f.Checks, g.Checks) }) {
			f.Fault = fmt.Sprintf("At step %d (%s) %s.", p.Step, cut(crashText(p.Kind, p.SQL), 60), cmp.Or(p.Story, p.Fault))
			f.Cause = crashAdvice(r.Steps, p)
			list = append(list, f)
		}
	}
	return addOutcome(list, schedule.Outcome{Violated: r.Afterwards}, r.Command)
}

func runFindings(run verdict.Run) (list []stageFinding) {
	for _, m := range groupByMistake(run) {
		e := m.Example()
		list = append(list, stageFinding{
			Checks: append([]string{m.Finding.Invariant}, m.Also...), Title: m.Title(), Sentence: m.Sentence(),
			Expected: e.Expected, Found: e.Seen, Cause: m.Advice(), OfScenario: true, Reproduce: run.Reproduce,
		})
	}
	for _, f := range run.Verdict.Findings { // a crash of the service is not among the mistakes
		if f.Status == verdict.Violated {
			v := schedule.Violation{Invariant: f.Invariant, Sentence: newViolation(f).Sentence}
			list = addOutcome(list, schedule.Outcome{Violated: []schedule.Violation{v}}, run.Reproduce)
		}
	}
	return list
}

// variationFindings has one finding for each check that fails. Several values that are not compared are one mistake.
func variationFindings(r verdict.Variations, command string) (list []stageFinding) {
	for _, v := range r.Tried {
		if v.Violation == nil {
			continue
		}
		at := slices.IndexFunc(list, func(f stageFinding) bool { return f.Checks[0] == v.Invariant })
		if at >= 0 && v.Invariant != "at-most-once" {
			continue
		}
		list = append(list, stageFinding{
			Checks: []string{v.Invariant}, Title: titles[v.Invariant], Sentence: v.Violation.Sentence,
			Expected: v.Violation.Expected, Found: v.Violation.Seen, Cause: v.Cause, Reproduce: command,
		})
	}
	return list
}
