package combined

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// Verdict is the judgement of a whole test.
type Verdict struct {
	Exit       int            `json:"exit"`     // 0 passed, 1 failed, 5 inconclusive
	Complete   bool           `json:"complete"` // each stage that is not left out has run to its end
	Stages     []StageVerdict `json:"stages"`
	Findings   []Finding      `json:"findings,omitempty"`
	Questions  []Question     `json:"questions,omitempty"` // each reason why the test, or a stage of it, is inconclusive
	Ledger     verdict.Ledger `json:"ledger,omitempty"`    // of all stages together
	Assumed    []string       `json:"assumed,omitempty"`
	NotChecked []string       `json:"not_checked,omitempty"` // what is out of reach by design
	Unnamed    []string       `json:"unnamed,omitempty"`     // the same, of connections that the target file does not name
}

// StageVerdict is the judgement of one stage.
type StageVerdict struct {
	Name   string         `json:"name"`
	Kind   Kind           `json:"kind,omitempty"` // of the result in its folder
	Status verdict.Status `json:"status"`         // not judged if it did not run, tested nothing, or has only accepted findings

	Findings  []Finding          `json:"-"`
	Questions []verdict.Question `json:"-"`
}

// Finding is the first violation of a check in a stage.
type Finding struct {
	schedule.Violation
	Stage    string `json:"stage"`
	Accepted string `json:"accepted,omitempty"` // the reason that the target file gives
}

// Question is a question with the stages that ask it.
type Question struct {
	verdict.Question
	Stages []string `json:"stages,omitempty"`
}

// Judge gives the verdict. The exit code is 0 only if each stage that is not left out has finished, no question is
// open, and each finding is accepted.
func (r Result) Judge() Verdict {
	v := Verdict{Complete: true}
	var covered []string
	tried := false
	for _, s := range r.Stages {
		f := s.found()
		judged := s.judge(f, r.Accept)
		v.Stages, v.Findings = append(v.Stages, judged), append(v.Findings, judged.Findings...)
		v.ask(s.Name, judged.Questions...)
		v.Ledger = v.Ledger.Add(slices.Concat(s.Ledger, f.ledger)...)
		v.Assumed = schedule.AddNew(v.Assumed, f.assumed...)
		v.NotChecked = schedule.AddNew(v.NotChecked, slices.Concat(s.NotChecked, f.notChecked)...)
		v.Complete = v.Complete && s.finished(f)
		if f.tried {
			tried, covered = true, append(covered, s.Covers...)
		}
	}
	v.Unnamed, v.NotChecked = splitByTopic(v.NotChecked, verdict.UnnamedUse)
	_, v.NotChecked = splitByTopic(v.NotChecked, covered...)
	if slices.ContainsFunc(v.Findings, Finding.fails) {
		v.Exit = verdict.ExitViolated
		return v
	}
	v.askAboutWhole(r.Stages, tried)
	if len(v.Questions) > 0 {
		v.Exit = verdict.ExitInconclusive
	}
	return v
}

// Thorough reports whether the test has looked for doubled and lost work to the end: no stage was skipped or cut short,
// and no question or suspicion is open. Like a pass, it holds for the preemptions that the search has reached.
func (r Result) Thorough() bool {
	return !slices.ContainsFunc(r.Stages, func(s Stage) bool {
		f := s.found()
		ended := s.finished(f) || s.Orders != nil && s.Orders.Searched()
		return !ended || s.NotRun == Skipped || len(s.Suspected)+len(s.judge(f, nil).Questions) > 0
	})
}

// splitByTopic parts what was not checked. A topic is a constant with which an entry begins.
func splitByTopic(lines []string, topics ...string) (about, others []string) {
	for _, line := range lines {
		if slices.ContainsFunc(topics, func(topic string) bool { return strings.HasPrefix(line, topic) }) {
			about = append(about, line)
		} else {
			others = append(others, line)
		}
	}
	return about, others
}

// askAboutWhole adds the questions that no stage has by itself.
func (v *Verdict) askAboutWhole(stages []Stage, tried bool) {
	for _, s := range stages {
		if s.NotRun != "" && !s.LeftOut {
			v.ask(s.Name, verdict.Question{Kind: verdict.NotRun, Text: s.NotRun})
		}
		if len(v.Findings) == 0 && len(s.Suspected) > 0 {
			text := "no stage confirmed this: " + strings.Join(s.Suspected, "; ")
			v.ask(s.Name, verdict.Question{Kind: verdict.Unconfirmed, Text: text})
		}
	}
	if !tried && len(v.Questions) == 0 {
		v.Questions = []Question{{Question: verdict.Question{Kind: verdict.Unfinished, Text: "no stage has tested anything"}}}
	}
}

func (v *Verdict) ask(stage string, questions ...verdict.Question) {
	for _, q := range questions {
		at := slices.IndexFunc(v.Questions, func(known Question) bool { return known.Same(q) })
		if at < 0 {
			at, v.Questions = len(v.Questions), append(v.Questions, Question{Question: q})
		}
		v.Questions[at].Stages = schedule.AddNew(v.Questions[at].Stages, stage)
	}
}

func (f Finding) fails() bool { return f.Accepted == "" }

// Exit is the exit code of this stage by itself. One that did not run is inconclusive, unless it is left out.
func (s Stage) Exit(accepted []target.Accepted) int {
	switch status := s.judge(s.found(), accepted).Status; {
	case status == verdict.Violated:
		return verdict.ExitViolated
	case status == verdict.Inconclusive, s.NotRun != "" && !s.LeftOut:
		return verdict.ExitInconclusive
	}
	return verdict.ExitHeld
}

func (s Stage) judge(f found, accepted []target.Accepted) StageVerdict {
	v := StageVerdict{Name: s.Name, Kind: f.kind}
	if s.NotRun != "" {
		return v
	}
	for _, broken := range f.violations {
		if !slices.ContainsFunc(v.Findings, func(known Finding) bool { return known.Invariant == broken.Invariant }) {
			v.Findings = append(v.Findings, Finding{broken, s.Name, acceptance(accepted, s.Name, broken.Invariant)})
		}
	}
	v.Questions = s.Doubts().All()
	for _, q := range f.questions {
		if q.Place != "" || !s.cutShort() { // the others follow from why it was cut short
			v.Questions = verdict.AddQuestions(v.Questions, q)
		}
	}
	if len(v.Findings)+len(v.Questions) == 0 && f.exit != verdict.ExitHeld {
		v.Questions = verdict.AskEach(verdict.Unfinished, "the stage did not run to its end")
	}
	switch {
	case slices.ContainsFunc(v.Findings, Finding.fails):
		v.Status = verdict.Violated
	case len(v.Questions) > 0:
		v.Status = verdict.Inconclusive
	case len(v.Findings) == 0 && (f.tried || s.Fits):
		v.Status = verdict.Held
	}
	return v
}

// OrLeftOut returns the stage, or leaves it out if it has found only that it has no step to work on.
func (s Stage) OrLeftOut() Stage {
	v := s.judge(s.found(), nil)
	if len(v.Findings) == 0 && len(v.Questions) == 1 && v.Questions[0].Kind == verdict.NoSteps {
		return Stage{Name: s.Name, NotRun: v.Questions[0].Text, LeftOut: true}
	}
	return s
}

// cutShort reports whether the time, a signal or an error has ended the stage.
func (s Stage) cutShort() bool {
	return slices.ContainsFunc(s.Doubts().All(), func(q verdict.Question) bool {
		return q.Kind == verdict.TimeOver || q.Kind == verdict.Interrupted || q.Kind == verdict.Unfinished
	})
}

// finished reports whether the stage has tried all that it would try with more time.
func (s Stage) finished(f found) bool {
	switch {
	case s.LeftOut:
		return true
	case s.NotRun != "", s.OutOfTime, s.cutShort():
		return false
	case s.Orders != nil:
		return s.Orders.Searched() && s.Orders.Next == nil
	case s.Crashes != nil:
		return len(s.Crashes.Points) >= s.Points
	}
	return f.kind != "" || s.Fits
}

// acceptance is why the failure of a check in a stage is accepted; "" if it is not.
func acceptance(accepted []target.Accepted, stage, check string) string {
	for _, a := range accepted {
		if slices.Contains(a.Checks, check) && (len(a.Stages) == 0 || slices.Contains(a.Stages, stage)) {
			return a.Reason
		}
	}
	return ""
}
