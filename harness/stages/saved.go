package stages

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/probe/variation"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
)

// save writes test.json and the reports of the whole test.
func (t *Test) save(result combined.Result) error {
	saved := combined.Saved{Result: result, Source: t.source, Verdict: result.Judge()}
	return errors.Join(saved.Save(t.o.Out), reports.NewCombined(result).Save(t.o.Out))
}

// Rejudged is a saved test, judged again from the facts of its stages.
type Rejudged struct {
	combined.Result
	Notes  []string // what was taken from the target file, and what was not
	Unread string   // why that file was not read; "" if it was

	dir   string
	saved combined.Saved
}

// Rejudge judges the folder of a test again, with the answers that its target file has now. file names that file; ""
// looks for it. Nothing is started, and nothing is written.
func Rejudge(dir, file string) (Rejudged, error) {
	saved, err := combined.Load(dir)
	if err != nil {
		return Rejudged{}, err
	}
	now, err := presentAnswers(dir, file, saved)
	if err != nil {
		return Rejudged{}, err
	}
	return rejudge(dir, saved, now), nil
}

// RejudgeAsRun is Rejudge with what the target file said when the test ran.
func RejudgeAsRun(dir string) (Rejudged, error) {
	saved, err := combined.Load(dir)
	if err != nil {
		return Rejudged{}, err
	}
	return rejudge(dir, saved, answers{then: saved.Source, now: saved.Source}), nil
}

func rejudge(dir string, saved combined.Saved, a answers) Rejudged {
	r := Rejudged{Result: saved.Result, Notes: a.notes(), Unread: a.missing, dir: dir, saved: saved}
	r.Target, r.Stages = a.path(), slices.Clone(saved.Stages)
	for i := range r.Stages {
		s := &r.Stages[i]
		if s.NotRun != "" {
			continue
		}
		if err := a.rejudgeStage(s, saved.Verdict.Stages[i].Kind, filepath.Join(dir, s.Name)); err != nil {
			s.Ask(verdict.Question{Kind: verdict.Unfinished, Text: "its saved result could not be read: " + err.Error()})
		}
	}
	return r
}

// Saved is the content of test.json with the new verdict. Its stages stay as they ran.
func (r Rejudged) Saved() combined.Saved {
	saved := r.saved
	saved.Verdict = r.Judge()
	return saved
}

// SaveReports writes all reports again, and the new verdict into test.json. The facts stay as they are.
func (r Rejudged) SaveReports() error {
	var errs []error
	saved := r.Saved()
	for i, s := range r.Stages {
		saved.Verdict.Stages[i].Kind = r.saved.Verdict.Stages[i].Kind // a result that is missing now may come back
		switch dir := filepath.Join(r.dir, s.Name); {
		case s.Orders != nil:
			errs = append(errs, reports.SaveExplorationHTML(dir, *s.Orders))
		case s.Crashes != nil:
			errs = append(errs, reports.SaveCrashHTML(dir, *s.Crashes))
		case s.Run != nil:
			errs = append(errs, reports.SaveAll(dir, *s.Run))
		}
	}
	return errors.Join(append(errs, saved.Save(r.dir), reports.NewCombined(r.Result).Save(r.dir))...)
}

// rejudgeStage reads the result of a stage from its folder, and gives it the verdict of its facts.
func (a answers) rejudgeStage(s *combined.Stage, kind combined.Kind, dir string) (err error) {
	switch kind {
	case combined.Orders:
		return a.rejudgeOrders(s, dir)
	case combined.Crashes:
		return a.rejudgeCrashes(s, dir)
	case combined.Variations:
		return a.rejudgeVariations(s, dir)
	case combined.Run:
		judged, err := run.JudgeDeclared(dir, a.declare)
		if err == nil {
			s.Run = &judged
		}
		return err
	}
	if !s.Fits || !a.changed() {
		return nil
	}
	then, now, err := preflight.RejudgeControls(dir, a.declare)
	if errors.Is(err, os.ErrNotExist) { // the check ended before its controls; its questions stay
		return nil
	} else if err != nil {
		return err
	}
	d := s.Doubts().Without(a.settledIn(now.Questions))
	s.Open, s.Questions, s.Ledger = d.Open, d.Questions, now.Ledger
	s.Ask(now.Questions...)
	s.Suspected = slices.DeleteFunc(slices.Clone(s.Suspected), func(text string) bool { return slices.Contains(then.Suspected, text) })
	s.Suspected = append(s.Suspected, now.Suspected...)
	return nil
}

func (a answers) rejudgeOrders(s *combined.Stage, dir string) error {
	saved, err := readResult[schedule.Result](dir)
	if err != nil {
		return err
	}
	now := exploration.RejudgeDeclared(dir, a.declare).Settling(a.answered).Orders(saved)
	if now.Reproduce = ""; now.Schedule != nil {
		now.Reproduce = replayCommand(dir)
	}
	s.Orders = &now
	a.askAfterFinding(s, saved.Exit(), now.Exit())
	if len(s.Covers) > 0 { // requests that are compared with their serial orders are saved without what is not compared
		a.askAfterWithdrawal(s)
	}
	return nil
}

func (a answers) rejudgeCrashes(s *combined.Stage, dir string) error {
	saved, err := readResult[schedule.CrashResult](dir)
	if err != nil {
		return err
	}
	now := exploration.RejudgeDeclared(dir, a.declare).Settling(a.answered).Crashes(saved)
	s.Crashes = &now
	a.askAfterFinding(s, saved.Exit(), now.Exit())
	return nil
}

// askAfterFinding keeps a search from passing that has stopped at a finding, or skipped work because of it.
func (a answers) askAfterFinding(s *combined.Stage, then, now int) {
	if then == verdict.ExitViolated && now != verdict.ExitViolated {
		a.askForRun(s, "its finding is gone, but the stage had stopped there")
	}
}

func (a answers) askAfterWithdrawal(s *combined.Stage) {
	for _, place := range added(a.now.NotCompared, a.then.NotCompared) {
		a.askForRun(s, "it ran while "+place+" was not compared, and has saved no facts about that place")
	}
}

func (a answers) askForRun(s *combined.Stage, why string) {
	s.Ask(verdict.Question{Kind: verdict.NeedsRun, Text: why + ". Test again: " + testCommand(a.path())})
}

func (a answers) rejudgeVariations(s *combined.Stage, dir string) error {
	r, err := variation.Rejudge(dir, a.declare)
	if errors.Is(err, os.ErrNotExist) {
		return a.keepVariations(s, dir)
	} else if err == nil {
		s.Varied, s.Reproduce = &r, testCommand(a.path())+" --only "+s.Name
	}
	return err
}

// keepVariations keeps the verdict of variations that have saved no facts. Only a question about a place that is
// no longer compared ends.
func (a answers) keepVariations(s *combined.Stage, dir string) error {
	r, err := readResult[verdict.Variations](dir)
	if err != nil {
		return err
	}
	s.Varied, s.Reproduce = &r, testCommand(a.path())+" --only "+s.Name
	if !a.changed() {
		return nil
	}
	for _, q := range r.Questions {
		if a.answered(q) && declares(a.now.Once, q) {
			a.askForRun(s, q.Place+" is an effect now, and the stage saves no facts")
		}
	}
	d := verdict.Doubts{Open: r.Open, Questions: r.Questions}.Without(a.answered)
	r.Open, r.Questions = d.Open, d.Questions
	var ledger verdict.Ledger
	for _, e := range r.Ledger {
		if e.Account == verdict.AccountQuestion && evidence.Declares(a.now.NotCompared, e.Place) {
			e.Account, e.Rule, e.Why = verdict.AccountDeclared, verdict.FieldNotCompared, ""
		}
		ledger = ledger.Add(e)
	}
	r.Ledger = ledger
	r.NotChecked = append(r.NotChecked, "variations with the new answers. That stage saves no facts, so its result is the one from before")
	a.askAfterWithdrawal(s)
	return nil
}

func readResult[T any](dir string) (result T, err error) {
	path := filepath.Join(dir, reports.ExplorationFile)
	data, err := os.ReadFile(path)
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal(data, &result); err != nil {
		return result, fmt.Errorf("%s: %w", path, err)
	}
	return result, nil
}

func testCommand(file string) string { return "idemstorm test " + harness.Quote(file) }

func replayCommand(dir string) string {
	return "idemstorm explore --replay " + harness.Quote(filepath.Join(dir, reports.ScheduleFile))
}
