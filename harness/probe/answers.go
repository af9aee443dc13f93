package probe

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/reports/html"
)

// Answers are the declarations of a target file when its test ran, and now.
type Answers struct {
	Then, Now combined.Source
	Tried     result.Fix        // the file has it now, and the stages ran as with it; zero for none
	Guesses   invariant.Guesses // of the release that has saved the test
	File      string            // for commands
}

// added lists the places that only the second list has.
func added(before, after []string) []string {
	return slices.DeleteFunc(slices.Clone(after), func(place string) bool { return slices.Contains(before, place) })
}

// Differences says how the declarations have changed.
func (a Answers) Differences() (lines []string) {
	add := func(how, field string, places []string) {
		if len(places) > 0 {
			lines = append(lines, fmt.Sprintf("%s %s: [%s]", how, field, strings.Join(places, ", ")))
		}
	}
	if a.Tried != (result.Fix{}) {
		lines = append(lines, "with "+a.Tried.Line())
	}
	add("with", result.FieldOnce, added(a.Then.Once, a.Now.Once))
	add("with", result.FieldNotCompared, added(a.Then.NotCompared, a.Now.NotCompared))
	add("with", "may_be: lost at", added(a.Then.MayLoseAt, a.Now.MayLoseAt))
	add("without", "may_be: lost at", added(a.Now.MayLoseAt, a.Then.MayLoseAt))
	add("with", result.FieldMayFailOpen, added(a.Then.MayFailOpen, a.Now.MayFailOpen))
	add("without", result.FieldMayFailOpen, added(a.Now.MayFailOpen, a.Then.MayFailOpen))
	add("without", result.FieldOnce, added(a.Now.Once, a.Then.Once))
	add("without", result.FieldNotCompared, added(a.Now.NotCompared, a.Then.NotCompared))
	return lines
}

// Changed reports whether a declaration has changed.
func (a Answers) Changed() bool { return len(a.Differences()) > 0 }

// Declare puts the present declarations into saved facts. What other fields of the file have added to them stays.
func (a Answers) Declare(d *effect.Declared) {
	d.Once = append(added(added(a.Now.Once, a.Then.Once), d.Once), added(a.Then.Once, a.Now.Once)...)
	d.NotCompared = append(
		added(added(a.Now.NotCompared, a.Then.NotCompared), d.NotCompared), added(a.Then.NotCompared, a.Now.NotCompared)...,
	)
	d.MayLose = append(added(effect.CallsTo(a.Then.MayLoseAt...), d.MayLose), effect.CallsTo(a.Now.MayLoseAt...)...)
	a.Guesses.DeclarePlaces(d)
}

// answered reports whether the target file has a new declaration for the place of a question that one can answer.
func (a Answers) answered(q result.Question) bool {
	declared := slices.Concat(added(a.Then.Once, a.Now.Once), added(a.Then.NotCompared, a.Now.NotCompared))
	mayLose := slices.Contains(added(a.Then.MayLoseAt, a.Now.MayLoseAt), q.Owner)
	declined := slices.ContainsFunc(q.Fixes, func(f result.Fix) bool {
		return f.Field == result.FieldUntested && slices.Contains(a.Now.Untested, f.Value)
	})
	if q.Kind == result.FailsOpen {
		return slices.Contains(a.Now.MayFailOpen, q.Place)
	}
	return slices.ContainsFunc(q.Fixes, result.Fix.Declares) && (declares(declared, q) || mayLose || declined || slices.Contains(q.Fixes, a.Tried))
}

func declares(places []string, q result.Question) bool {
	return q.Place != "" && evidence.Declares(places, q.Place)
}

// settledIn tells the questions that are answered, and that a new judgement does not raise.
func (a Answers) settledIn(raised []result.Question) func(result.Question) bool {
	return func(q result.Question) bool { return a.answered(q) && !slices.ContainsFunc(raised, q.Same) }
}

// settleFirstTurn answers the questions that a stage has kept from its first turn. The facts of that turn are gone, so
// only a new test shows what follows if the place is an effect.
func (a Answers) settleFirstTurn(s *combined.Stage) {
	asked := s.Doubts()
	d := asked.Without(a.answered)
	s.Open, s.Questions = d.Open, d.Questions
	for _, q := range asked.Questions {
		if a.answered(q) && declares(a.Now.Once, q) {
			a.askForRun(s, q.Place+" is an effect now, and the facts that showed its difference were replaced by a second run")
		}
	}
}

// askAfterFinding keeps a search from passing that has stopped at a finding, or skipped work because of it.
func (a Answers) askAfterFinding(s *combined.Stage, then, now int) {
	if then == verdict.ExitViolated && now != verdict.ExitViolated {
		a.askForRun(s, "its finding is gone, but the stage had stopped there")
	}
}

func (a Answers) askAfterWithdrawal(s *combined.Stage) {
	for _, place := range added(a.Now.NotCompared, a.Then.NotCompared) {
		a.askForRun(s, "it ran while "+place+" was not compared, and has saved no facts about that place")
	}
}

func (a Answers) askForRun(s *combined.Stage, why string) {
	s.Ask(result.Question{Kind: result.NeedsRun, Text: why + ". Test again: " + TestCommand(a.File)})
}

func readResult[T any](dir string) (saved T, err error) {
	path := filepath.Join(dir, html.ExplorationFile)
	data, err := os.ReadFile(path)
	if err != nil {
		return saved, err
	}
	if err := json.Unmarshal(data, &saved); err != nil {
		return saved, fmt.Errorf("%s: %w", path, err)
	}
	return saved, nil
}

// TestCommand is the command that tests the service of a target file.
func TestCommand(file string) string { return "idemstorm test " + shellescape.Quote(file) }
