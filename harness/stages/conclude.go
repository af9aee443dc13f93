package stages

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/reports"
)

// This file takes the result of a stage, and says what follows from it. Its callers hold the lock of the round.

func (r *round) conclude(ctx context.Context, t *turn) {
	t.ended = true
	r.showNext()
	r.known.Add(t.Learned)
	t.Learned.Explored = nil // it holds the catalog of each store, and fits only the stores and processes of this plan
	r.on.pace.noteStage(t.Learned.Serving.StartTook, t.Outside)
	r.setback.add(t.Setback)
	r.setback.lacks = lacksSomething(r.o.Target)
	if t.index == 0 && !t.Anew {
		r.concludeCheck(ctx, t)
	}

	if r.setback.exists() {
		r.end()
	}
	if t.discarded || r.setback.exists() && !t.standsBeside(r.setback) {
		r.turns[t.index] = nil
		return
	}
	r.settle(t)
	if t.NotRun == "" && !r.setback.replans() {
		r.announce(t)
	}
}

// settle makes the result of a turn that of its stage.
func (r *round) settle(t *turn) {
	t.final = true
	r.known.Add(t.proved(r.o.Target.Accept))
	r.admit(t)
	if t.endsTest && !r.o.All {
		if r.last > t.index && combined.MayShowExpiry(r.turns[0].Stage, t.Stage) { // the variations would name that cause
			r.spared = probe.Variations
		}
		r.stopAfter(t.index, "work was doubled or lost; --all goes on")
	}
	if why := t.Learned.OtherClients; why != "" {
		r.withdrawAll(why)
	}
	r.announced = append(r.announced, t.Stage)
}

// withdrawAll ends the test as if its check had failed. No stage so far has been able to count its executions.
func (r *round) withdrawAll(why string) {
	const stops = "the check did not pass"
	r.stopAfter(0, stops)
	r.finished = finished{}
	for _, t := range r.turns {
		if !t.isFinal() || t.NotRun != "" {
			continue
		}
		t.Stage = combined.Stage{Name: t.Name, Took: t.Took, Cost: t.Cost, NotRun: stops}
		t.exit = verdict.ExitInconclusive
	}
	check := r.turns[0]
	check.NotRun = ""
	check.Ask(result.Question{Kind: result.Unfinished, Text: why})
}

// announce saves and shows a result.
func (r *round) announce(t *turn) {
	sofar := r.result()
	r.publish(sofar)
	if !r.finished.add(t, r.known.Snapshot()) { // the user has seen it
		return
	}
	if r.o.Ended != nil && r.err == nil {
		sofar.Stages = r.announced
		r.err = r.o.Ended(reports.Combined(sofar))
	} else if r.setup.route != nil || r.hasOpenStage(anyStage) { // otherwise the verdict follows at once
		t.tellFinding(r.shared, r.o.Target.Accept)
		r.user.tellQuestions(t)
	}
}

func (r *round) concludeCheck(ctx context.Context, check *turn) {
	r.err = check.err
	if check.Fits {
		r.setup.failure.Store(nil)
		r.addTimers()
	}
	if !r.setback.exists() {
		r.setup.showSummary(ctx)
	}
	switch {
	case ctx.Err() != nil, check.OutOfTime:
	case r.err == nil && r.user.wantsAnswer(check.Questions):
		r.setback.questions = check.Questions
		r.stopAfter(0, "the check has questions")
	case !check.Fits:
		r.stopAfter(0, "the check did not pass")
	case r.setback.exists():
		r.keepCheck(check)
	case r.setup.route != nil && r.setup.route.of.Needless:
		r.stopAfter(0, "the route needs no test")
	case len(check.Repeats) > 0:
		r.finished = finished{}
		r.leaveOutDuplicates()
	default:
		r.restoreFinished()
	}
}

// leaveOutDuplicates keeps the stages that a route needs which does its work again.
func (r *round) leaveOutDuplicates() {
	for n := 1; n < len(r.stages); n++ {
		if s := &r.stages[n]; !slices.Contains([]string{probe.Compete, probe.Flow, probe.Timers}, combined.Whole(s.Name)) {
			s.LeftOut, s.Joins = "the route has no key, and does its work again", nil
		}
	}
}

// admit lets the stages join that follow one which has ended.
func (r *round) admit(ended *turn) {
	for i := range r.stages {
		stage := &r.stages[i]
		if stage.Follows != ended.StageName || ended.Skipped || stage.Joins == nil || stage.Skipped || !stage.Joins(r.known.Snapshot()) {
			continue
		}
		if stage.LeftOut == combined.OnlyThorough {
			r.standIn = append(r.standIn, stage.Name)
		}
		stage.LeftOut = ""
	}
}

// stopAfter makes the stages after the n-th needless. Those that run count as not begun.
func (r *round) stopAfter(n int, why string) {
	if n >= r.last {
		return
	}
	r.last, r.stops = n, why
	for _, t := range r.turns[n+1:] {
		if t.runs() && t.StageName != r.spared {
			t.cancel(linger.ErrDiscarded)
		}
	}
}

// keepCheck takes the final result of a check after which the test is planned again. If the testbed of the check has
// attached all that the target file lacks, the check runs to its end. After a pass, the test writes those lines and plans
// the other stages. They get the result of that check, and its testbed.
func (r *round) keepCheck(check *turn) {
	hasPassed := check.exit == verdict.ExitHeld && check.err == nil && !check.Outside
	if hasPassed && lacksOnlyLines(r.o.Target) && !r.setback.Setback.Exists() && r.known.Snapshot().Check != nil {
		r.finished.inPlace = check
	}
}

// addTimers adds the stage for a timer that only the check has shown.
func (r *round) addTimers() {
	stage, needed := r.shared.UnplannedTimers(r.known.Snapshot())
	if needed && len(r.o.Only) == 0 {
		r.stages = append(slices.Clip(r.stages), stage)
		r.turns = append(r.turns, nil)
	}
}

// restoreFinished takes the results of earlier plans after the check, or forgets them.
func (r *round) restoreFinished() {
	f := &r.finished
	if !sameExecution(f.known, r.known.Snapshot()) {
		f.turns = nil
	}
	for _, t := range f.turns {
		n := slices.IndexFunc(r.stages, func(s probe.Stage) bool { return s.Name == t.Name })
		if n < 0 {
			continue
		}
		t.index = n
		r.turns[n] = t
		r.known.Add(t.Learned)
		r.settle(t)
	}
}
