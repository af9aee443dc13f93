package explore

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
)

// This file plays a finding once more to find the source lines of its steps. Reading stacks slows the service, so that
// play comes after the judgement, and is never judged itself. An error only leaves steps without their lines.

// SourceLines is how a stage reads the stacks of its processes.
type SourceLines struct {
	Preloads *stacks.Preloads
	Project  *stacks.Project
	Groups   func() map[*Process]int    // the process group of each process that runs now
	Announce func([]schedule.Violation) // shows a finding whose lines take a noticeable time
}

// FindSourceLines lets a stage add source lines to its findings.
func FindSourceLines(s *Stage, lines SourceLines) { s.lines = &lines }

func (l *SourceLines) canWatch(ctx context.Context) bool {
	if l == nil || ctx.Err() != nil {
		return false
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(l.Groups())), func(group int) bool {
		return l.Preloads.CanWatch(group, l.Project)
	})
}

// noticeable is the time for which a finding may wait for its lines.
const noticeable = 500 * time.Millisecond

// announceIfSlow returns the function that the caller defers.
func (l *SourceLines) announceIfSlow(violated []schedule.Violation) (done func()) {
	announced := make(chan struct{})
	timer := time.AfterFunc(noticeable, func() {
		l.Announce(violated)
		close(announced)
	})
	return func() {
		inTime := timer.Stop()
		if !inTime {
			<-announced
		}
	}
}

// linePlays is how often a finding is played at most to find its lines.
const linePlays = 2

// AddSourceLines plays a schedule again, and gives its steps their lines. end takes the place of the scenario's judge.
func AddSourceLines(ctx context.Context, s *Stage, scenario Scenario, found *schedule.Schedule, end func([]Play)) {
	if found.GaveUp || len(found.Steps) == 0 || !s.lines.canWatch(ctx) { // giving up would take its whole time again
		return
	}
	defer s.lines.announceIfSlow(found.Outcome.Violated)()
	w := &watchedRun{stage: s, scenario: endingWith(scenario, end)}
	var steps []*schedule.Step
	for i := range found.Steps {
		steps = append(steps, &found.Steps[i].Step)
	}
	// The first readings are slow, since a process loads its source maps. A transaction may expire meanwhile.
	for range linePlays {
		again, err := Replay(ctx, w, found)
		w.addLines(steps)
		wasCutShort := errors.Is(err, ErrDiverged) || err == nil && len(again.Steps) < len(steps)
		if !wasCutShort {
			break
		}
	}
}

// WithLinesOfQuestions returns a plan that also finds the lines for a question about a call. end ends that play.
func WithLinesOfQuestions(p CrashPlan, end func([]Play)) CrashPlan {
	p.afterLines = end
	return p
}

// addSourceLines plays the first actor without a fault, if a crash point has a finding or a question about a call.
func (c *crash) addSourceLines(ctx context.Context) {
	end := func([]Play) {}
	if c.result.Violating == 0 {
		end = c.plan.afterLines
	}
	asksAboutCall := func(p schedule.CrashPoint) bool { return len(p.Outcome.Asked) > 0 }
	needsLines := c.result.Violating > 0 || end != nil && slices.ContainsFunc(c.result.Points, asksAboutCall)
	if !needsLines || len(c.named) == 0 || !c.stage.lines.canWatch(ctx) {
		return
	}
	var violated []schedule.Violation
	for _, point := range c.result.Points {
		violated = append(violated, point.Outcome.Violated...)
	}
	defer c.stage.lines.announceIfSlow(violated)()
	w := &watchedRun{stage: c.stage, scenario: endingWith(c.scenario, end)}
	var steps []*schedule.Step
	for i := range c.result.Steps {
		steps = append(steps, &c.result.Steps[i])
	}
	// The first request after a fault may meet a broken connection, or send its statement from the callback of a new one.
	lacksLine := func(s *schedule.Step) bool { return s.Source == nil && s.Kind != schedule.Commit && s.Role == "" }
	for try := 0; try < linePlays && (try == 0 || slices.ContainsFunc(steps, lacksLine)) && ctx.Err() == nil; try++ {
		_, err := play(ctx, w, firstActor{})
		w.addLines(steps)
		if errors.Is(err, ErrNoCycle) { // another try would wait as long
			break
		}
	}
}

// StepsWithLines plays the first actor of a scenario alone. It returns nil if no stack can be read. end takes the place
// of the scenario's judge, and violated is the finding that needs the lines.
func StepsWithLines(ctx context.Context, s *Stage, scenario Scenario, violated []schedule.Violation, end func([]Play)) []schedule.Step {
	if !s.lines.canWatch(ctx) {
		return nil
	}
	defer s.lines.announceIfSlow(violated)()
	scenario.Actors = scenario.Actors[:1]
	w := &watchedRun{stage: s, scenario: endingWith(scenario, end)}
	trace, _ := play(ctx, w, firstActor{})
	steps, watched := make([]schedule.Step, len(trace.Steps)), make([]*schedule.Step, len(trace.Steps))
	for i, taken := range trace.Steps {
		steps[i], watched[i] = taken.Step, &steps[i]
	}
	w.addLines(watched)
	return steps
}

func endingWith(scenario Scenario, end func([]Play)) Scenario {
	scenario.Judge = func(_ context.Context, _ Case, plays []Play) (schedule.Outcome, error) {
		end(plays)
		return schedule.Outcome{}, nil
	}
	return scenario
}

// firstActor releases the steps of the first actor, and then ends the schedule.
type firstActor struct{}

func (firstActor) choose(_ int, m Moment, _ effect) (int, bool, error) {
	at := slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Actor == 0 })
	return max(at, 0), at >= 0, nil
}

// longestWatch is the time after which the remaining steps pass unheld, and get no lines.
const longestWatch = 15 * time.Second

var errWatchedTooLong = errors.New("the time to find source lines is over")

// watchedRun is a System with one Run, which reads the stacks at each moment.
type watchedRun struct {
	stage    *Stage
	scenario Scenario

	run      *scheduleRun
	watches  map[*Process]*stacks.Watch
	groups   map[*Process]int // that those watch
	names    pointNamer
	underWay []watchedStep
}

// watchedStep was released, and has not ended.
type watchedStep struct {
	namedStep
	process *Process
}

// Begin implements System.
func (w *watchedRun) Begin(ctx context.Context) (Run, error) {
	w.names, w.underWay = newPointNamer(), nil
	scenario := w.scenario
	scenario.Fresh = func(ctx context.Context) (Case, error) {
		w.watches, w.groups = map[*Process]*stacks.Watch{}, nil
		if slices.ContainsFunc(scenario.Actors, func(a Actor) bool { return a.Job != nil }) {
			w.watch(ctx) // a worker whose job waits inside a library of C takes no signal
		}
		c, err := w.scenario.Fresh(ctx)
		if err == nil {
			defer w.stage.jobs.drive()()
			w.watch(ctx) // it may have started a process again
		}
		return c, err
	}
	return withTwoTakers(ctx, func() (_ Run, err error) {
		w.run, err = w.stage.begin(ctx, scenario)
		if err != nil {
			w.stopWatching()
		}
		return w, err
	})
}

// watch wakes the processes that it has not woken yet.
func (w *watchedRun) watch(ctx context.Context) {
	var mu sync.Mutex
	var waking sync.WaitGroup
	lines := w.stage.lines
	watched := w.groups
	w.groups = lines.Groups()
	for process, group := range w.groups {
		if watched[process] == group {
			continue
		}
		waking.Go(func() {
			watch := lines.Preloads.Watch(ctx, group, lines.Project)
			mu.Lock()
			defer mu.Unlock()
			if ended := w.watches[process]; ended != nil {
				ended.Close()
			}
			w.watches[process] = watch
		})
	}
	waking.Wait()
}

func (w *watchedRun) stopWatching() {
	for _, watch := range w.watches {
		watch.Close()
	}
}

// Settle implements Run.
func (w *watchedRun) Settle(ctx context.Context) (Moment, error) {
	m, err := w.run.Settle(ctx)
	if err != nil {
		return m, err
	}
	m.Learned = false // that only concerns a search
	ended := map[*Process][]stacks.Step{}
	for _, e := range m.Ended {
		at := slices.IndexFunc(w.underWay, func(s watchedStep) bool { return s.Same(e.Step) })
		if at >= 0 {
			s := w.underWay[at]
			ended[s.process] = append(ended[s.process], stacks.Step{Name: s.name, Actor: s.Actor, Conn: s.Conn})
			w.underWay = slices.Delete(w.underWay, at, at+1)
		}
	}
	var looking sync.WaitGroup
	for process, watch := range w.watches {
		looking.Go(func() { watch.Look(ctx, ended[process]) })
	}
	looking.Wait()
	if time.Since(w.run.c.Began) > longestWatch {
		return m, errWatchedTooLong
	}
	return m, nil
}

// Release implements Run.
func (w *watchedRun) Release(step schedule.Step) error {
	w.run.mu.Lock()
	h, err := w.run.find(step)
	w.run.mu.Unlock()
	if err != nil {
		return err
	}
	w.underWay = append(w.underWay, watchedStep{w.names.take(step), h.process})
	return w.run.Release(step)
}

// Finish implements Run.
func (w *watchedRun) Finish(ctx context.Context) (schedule.Outcome, error) {
	w.stopWatching()
	return w.run.Finish(ctx)
}

// addLines finds the steps of the finding among those of the run, by actor, form and occurrence.
func (w *watchedRun) addLines(steps []*schedule.Step) {
	byName := map[string][]stacks.Frame{}
	for _, watch := range w.watches {
		maps.Copy(byName, watch.Stacks())
	}
	names, sent := newPointNamer(), make([]stacks.Sent, len(steps))
	for i, step := range steps {
		name := names.take(*step).name
		if step.Role == "" || step.Role == schedule.Publishes { // no line waits for a delivery or its settlement
			sent[i] = stacks.Sent{Form: textOf(*step), Frames: byName[name]}
		}
	}
	stacks.SkipWrappers(sent)
	for i, step := range steps {
		step.Source = cmp.Or(w.stage.lines.Project.Source(sent[i].Frames), step.Source)
	}
}
