package combined

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// Verdict is the judgement of a whole test.
type Verdict struct {
	Exit       int            `json:"exit"`     // 0 passed, 1 failed, 5 inconclusive
	Complete   bool           `json:"complete"` // each stage that is not left out has run to its end
	Stages     []StageVerdict `json:"stages"`
	Routes     []RouteVerdict `json:"routes,omitempty"`
	Findings   []Finding      `json:"findings,omitempty"`
	Questions  []Question     `json:"questions,omitempty"` // each reason why the test, or a stage of it, is inconclusive
	Duties     []duty.Duty    `json:"duties,omitempty"`    // of a test of one route
	Ledger     result.Ledger  `json:"ledger,omitempty"`    // of all stages together
	Assumed    []string       `json:"assumed,omitempty"`
	NotChecked []string       `json:"not_checked,omitempty"` // what is out of reach by design
	Unnamed    []string       `json:"unnamed,omitempty"`     // the same, of connections that the target file does not name

	New  []result.Accepted `json:"new,omitempty"`  // the harms that the target file does not accept
	Gone []result.Accepted `json:"gone,omitempty"` // accepted harms that their stage no longer finds
}

// StageVerdict is the judgement of one stage.
type StageVerdict struct {
	Name   string        `json:"name"`
	Kind   Kind          `json:"kind,omitempty"` // of the result in its folder
	Status result.Status `json:"status"`         // not judged if it did not run, tested nothing, or has only accepted findings

	Findings  []Finding         `json:"-"`
	Questions []result.Question `json:"-"`
}

// Finding is the first violation of a check in a stage.
type Finding = result.Finding

// Question is a question with the stages that ask it.
type Question struct {
	result.Question
	Stages []string `json:"stages,omitempty"`
}

// Judge gives the verdict. The exit code is 0 only if each stage that is not left out has finished, no question is
// open, and each finding is accepted or a warning.
func (r Result) Judge() Verdict {
	judge := r.judgeStages
	if len(r.Routes) > 0 {
		judge = r.judgeRoutes
	}
	v := judge()
	v.awaitTest(r.Pending)
	v.New, v.Gone = r.newHarms(v.Findings), r.goneHarms(v.Findings)
	return v
}

// judgeStages is the verdict of one route.
func (r Result) judgeStages() Verdict {
	v := Verdict{Complete: true, Unnamed: r.Network.Unnamed, Duties: r.duties(), Assumed: r.execution().Assumptions()}
	var coverage result.Coverage
	covered := slices.Concat(v.Unnamed, r.execution().Covers()) // lines that are listed elsewhere, or that a stage has checked
	for _, s := range r.Stages {
		o := s.outcome()
		judged := s.judge(o, r.Accept)
		v.Stages, v.Findings = append(v.Stages, judged), append(v.Findings, judged.Findings...)
		v.ask(s.Name, judged.Questions...)
		v.Ledger = v.Ledger.Add(slices.Concat(s.Ledger, o.Ledger)...)
		v.Assumed = schedule.AddNew(v.Assumed, o.Assumptions...)
		if s.Drafted {
			v.Assumed = schedule.AddNew(v.Assumed, result.DraftedRows)
		}
		v.NotChecked = schedule.AddNew(v.NotChecked, slices.Concat(s.NotChecked, o.Coverage.NotChecked)...)
		if s.Outwaited && !slices.ContainsFunc(v.Duties, func(d duty.Duty) bool { return d.Kind == duty.Wait }) {
			v.NotChecked = schedule.AddNew(v.NotChecked, "what a duplicate does when it gives up waiting")
		}
		v.Complete = v.Complete && s.finished()
		if o.Coverage.Tested || len(s.Repeats) > 0 { // for such a route, the repetition is the whole test
			coverage.Tested, covered = true, append(covered, s.Covers...)
		}
	}
	v.putExpiryFirst(r.Stages)
	v.dropLateIfIgnored()
	v.dropConfirmed()
	v.dropNoSteps()
	v.keepSuspectsCompared()
	v.NotChecked = slices.DeleteFunc(v.NotChecked, func(gap string) bool { return slices.Contains(covered, gap) })
	if !slices.ContainsFunc(v.Findings, result.Fails) {
		v.askAboutWhole(r, coverage.Tested)
		v.askAboutDuties()
	}
	coverage.Partial = len(v.Questions) > 0 // also one about a latency limit
	v.Exit = result.Outcome{Findings: v.Findings, Coverage: coverage}.Exit()
	return v
}

// Thorough reports whether the test has looked for doubled and lost work to the end: no stage was skipped or cut short,
// and no question or suspicion is open. Like a pass, it holds for the preemptions that the search has reached.
func (r Result) Thorough() bool {
	return !slices.ContainsFunc(r.Stages, func(s Stage) bool {
		ended := s.finished() || s.Orders != nil && s.Orders.Searched()
		return !ended || s.Skipped || len(s.Suspected)+len(s.judge(s.outcome(), nil).Questions) > 0
	})
}

// askAboutWhole adds the questions that no stage has by itself.
func (v *Verdict) askAboutWhole(r Result, tried bool) {
	stages := r.Stages
	for _, s := range stages {
		v.ask(s.Name, AskAboutBroken(s.Without)...)
		if s.NotRun != "" && !s.LeftOut {
			v.ask(s.Name, result.Question{Kind: result.NotRun, Text: s.NotRun})
		}
		if open := v.unconfirmed(s, r.Accept); len(open) > 0 {
			text := "no stage confirmed this: " + strings.Join(open, "; ")
			v.ask(s.Name, result.Question{Kind: result.Unconfirmed, Text: text})
		}
	}
	if !tried && len(v.Questions) == 0 {
		text := "no stage has tested anything"
		if at := slices.IndexFunc(stages, func(s Stage) bool { return s.LeftOut && !s.Skipped }); at >= 0 {
			text += "; " + stages[at].Name + ": " + stages[at].NotRun
		}
		v.Questions = []Question{{Question: result.Question{Kind: result.Unfinished, Text: text}}}
	}
}

// unconfirmed lists the suspicions of a stage that no finding shows. An accepted finding about something else settles none.
func (v *Verdict) unconfirmed(s Stage, accepted []result.Accepted) []string {
	return slices.DeleteFunc(slices.Clone(s.Suspected), func(line string) bool {
		suspicion := result.SavedSuspicion(line, s.Suspicions)
		var findings []Finding
		for _, stage := range v.Stages {
			if !suspicion.Fault || stage.Kind == Crashes || stage.Kind == Run {
				findings = append(findings, stage.Findings...)
			}
		}
		isAccepted := func(f Finding) bool { // it would be so with the suspected harms too, in any stage
			f.Stage, f.Harms, f.Pair, f.AnyTrigger = s.Name, suspicion.Harms, "", true
			_, unknown := result.Acceptance(accepted, f)
			return slices.Contains(suspicion.Checks, f.Invariant) && len(unknown) == 0
		}
		return suspicion.ConfirmedBy(findings) || slices.ContainsFunc(v.Findings, isAccepted)
	})
}

// dropLateIfIgnored asks once about a place that one stage has seen change late, and another with each attempt. If
// not_compared is recommended for it, nobody needs to wait for it.
func (v *Verdict) dropLateIfIgnored() {
	ignored := map[string]bool{}
	for _, q := range v.Questions {
		ignores := func(f result.Fix) bool { return f.Recommended && f.Field == result.FieldNotCompared }
		if q.Kind == result.AmbiguousPlace && slices.ContainsFunc(q.Fixes, ignores) {
			ignored[q.Place] = true
		}
	}
	v.Questions = slices.DeleteFunc(v.Questions, func(q Question) bool { return q.Kind == result.LateWork && ignored[q.Place] })
}

// keepSuspectsCompared recommends no line that would ignore a part of a table with a violation. That part may be its cause.
func (v *Verdict) keepSuspectsCompared() {
	for i := range v.Questions {
		q := &v.Questions[i]
		isWrong := func(e result.Entry) bool {
			return e.Account == result.AccountViolation && strings.HasPrefix(e.Place+".", q.Owner+".")
		}
		if slices.ContainsFunc(v.Ledger, isWrong) {
			q.Fixes = slices.Clone(q.Fixes)
			for n, f := range q.Fixes {
				q.Fixes[n].Recommended = f.Recommended && f.Field != result.FieldNotCompared
			}
		}
	}
}

// dropConfirmed drops the doubt about a violation if the test fails by the same check in any case, or has its warning.
func (v *Verdict) dropConfirmed() {
	v.Questions = slices.DeleteFunc(v.Questions, func(q Question) bool {
		return slices.ContainsFunc(v.Findings, func(f Finding) bool {
			fails := q.Kind == result.Unconfirmed && result.Fails(f) && f.Invariant == q.Owner
			return fails || f.OfAnswer && f.Invariant == q.WouldWarn
		})
	})
}

// dropNoSteps drops a question that nobody can answer. Its stage is left out once the other questions are answered.
func (v *Verdict) dropNoSteps() {
	others := slices.DeleteFunc(slices.Clone(v.Questions), func(q Question) bool { return q.Kind == result.NoSteps })
	if len(others) > 0 {
		v.Questions = others
	}
}

func (v *Verdict) ask(stage string, questions ...result.Question) {
	for _, q := range questions {
		at := slices.IndexFunc(v.Questions, func(known Question) bool { return known.Same(q) })
		if at < 0 {
			at, v.Questions = len(v.Questions), append(v.Questions, Question{Question: q})
		}
		v.Questions[at].Question = result.AddQuestions([]result.Question{v.Questions[at].Question}, q)[0]
		v.Questions[at].Stages = schedule.AddNew(v.Questions[at].Stages, stage)
	}
}

// Exit is the exit code of this stage by itself. One that did not run is inconclusive, unless it is left out.
func (s Stage) Exit(accepted []result.Accepted) int {
	v := s.judge(s.outcome(), accepted)
	return result.Outcome{Findings: v.Findings, Coverage: result.Coverage{Tested: s.NotRun == "" || s.LeftOut, Partial: len(v.Questions) > 0}}.Exit()
}

func (s Stage) judge(o result.Outcome, accepted []result.Accepted) StageVerdict {
	v := StageVerdict{Name: s.Name, Kind: s.Kind()}
	if s.NotRun != "" {
		return v
	}
	v.Questions = s.Doubts().All()
	for _, f := range o.Findings {
		weighed := result.Terms{Accept: accepted, Warns: s.Warns, AnyTrigger: s.Run != nil && len(s.Run.Faults) > 0}.Weigh(f.Violation, s.Name)
		f.Stage, f.Accepted, f.Warning, f.AnyTrigger = weighed.Stage, weighed.Accepted, weighed.Warning, weighed.AnyTrigger
		if s.Drafted && result.Fails(f) && result.MayRestOnRows(f.Violation) && !s.needsRace(f.Invariant) {
			v.Questions = result.AddQuestions(v.Questions, askAboutDraftedRows(f))
			continue
		}
		if s.mayLackCompanion(f) {
			v.Questions = result.AddQuestions(v.Questions, s.askAboutLack(f))
			continue
		}
		v.Findings = append(v.Findings, f)
	}
	for _, q := range o.Questions {
		if q.Kind == result.NoSteps && len(o.Findings) > 0 { // without a finding, the stage would be left out
			continue
		}
		suspects := q.Kind == result.Unconfirmed && q.Owner != ""
		if q.Place != "" || suspects || !s.cutShort() { // the others follow from why it was cut short
			v.Questions = result.AddQuestions(v.Questions, q)
		}
	}
	onlyWarns := !slices.ContainsFunc(v.Findings, func(f Finding) bool { return !f.Warning })
	if onlyWarns && len(v.Questions) == 0 && o.Coverage.Partial && (len(v.Findings) == 0 || !s.wentPastWarnings()) {
		v.Questions = result.AskEach(result.Unfinished, "the stage did not run to its end")
	}
	switch {
	case slices.ContainsFunc(v.Findings, result.Fails):
		v.Status = result.Violated
	case len(v.Questions) > 0:
		v.Status = result.Inconclusive
	case onlyWarns && (o.Coverage.Tested || s.Fits):
		v.Status = result.Held
	}
	return v
}

// wentPastWarnings reports whether a stage with findings has done all that a pass needs.
func (s Stage) wentPastWarnings() bool {
	switch {
	case s.Orders != nil:
		return s.Orders.Searched() && len(s.Orders.Unseen) == 0
	case s.Run != nil:
		return !slices.ContainsFunc(s.Run.Verdict.Findings, func(f verdict.Finding) bool { return f.Status == result.Inconclusive })
	}
	return !s.OutOfTime
}

// needsRace reports whether a check has held for requests in turn, and failed on the same rows when they overlapped.
func (s Stage) needsRace(check string) bool {
	r := s.Orders
	return r != nil && r.First > 1 && r.Schedule != nil && r.Schedule.Preemptions > 0 && r.Schedule.Outcome.Breaks(check)
}

func askAboutDraftedRows(f Finding) result.Question {
	text := cmp.Or(f.Harm, "The check "+f.Invariant+" failed") + ". The rows that Idemstorm has made up may be the cause. " +
		"Correct reset.sql in the target file if needed, remove reset.drafted, and test again."
	return result.Question{Kind: result.Unconfirmed, Owner: f.Invariant, Text: text, Example: f.Sentence}
}

// OrLeftOut returns the stage, or leaves it out if it has found only that it has no step to work on.
func (s Stage) OrLeftOut() Stage {
	v := s.judge(s.outcome(), nil)
	if len(v.Findings) == 0 && len(v.Questions) == 1 && v.Questions[0].Kind == result.NoSteps {
		return Stage{Name: s.Name, Route: s.Route, Tier: s.Tier, NotRun: v.Questions[0].Text, LeftOut: true}
	}
	return s
}

// cutShort reports whether the time, a signal or an error has ended the stage.
func (s Stage) cutShort() bool {
	return slices.ContainsFunc(s.Doubts().All(), func(q result.Question) bool {
		return q.Kind == result.TimeOver || q.Kind == result.Interrupted || q.Kind == result.Unfinished
	})
}

// finished reports whether the stage has tried all that it would try with more time.
func (s Stage) finished() bool {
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
	return s.Kind() != "" || s.Fits
}
