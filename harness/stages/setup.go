package stages

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// mostAdditions bounds how often a test begins again for a store or a provider. A service may dial them one by one.
const mostAdditions = 8

// setup has the target file of a test or of one of its routes, and the plan for that file as it is now. It writes
// the repairs into the file. Each of them gives a new plan.
type setup struct {
	o         Options
	route     *routeFile    // nil unless this is the set-up of one of several routes
	scheduler bool          // the project shows one
	summary   *setupSummary // of all routes

	plan      *plan
	source    combined.Source // of the target file with which the stages have run
	savedWait time.Duration   // that was written into the target file
	additions int             // how often the target file lacked something
	retried   atomic.Bool     // the test has begun again with the same target file

	failure atomic.Pointer[preflight.Failure] // the step that has failed under this plan
}

// replan makes the plan for the present target. It takes over the stages that have finished.
func (s *setup) replan() (err error) {
	before := s.plan
	s.plan, err = newPlan(s.o, s.route, s.scheduler)
	if before != nil {
		s.plan.finished = before.finished
	}
	return err
}

// mayRepair reports whether the test takes the repairs that a stage asks for. A refusal counts as chance only once.
func (s *setup) mayRepair(repairs []preflight.Repair) bool {
	writesNothing := len(repairs) == 1 && repairs[0].WritesNothing()
	return !(writesNothing && s.retried.Swap(true)) && s.additions < mostAdditions
}

// addLacks writes some repairs and what the target file lacks into it, and plans the test again.
func (s *setup) addLacks(repairs []preflight.Repair) error {
	inPlace := s.plan.finished.inPlace != nil && lacksOnlyLines(s.o.Target)
	lacks, err := preflight.Lacks(s.o.Target)
	if err != nil {
		return err
	}
	if len(lacks) > 0 && s.additions >= mostAdditions {
		return fmt.Errorf("%s: it needs %s, after %d other stores; write them all under stores", s.o.File, lacks[0].Line, mostAdditions)
	}
	lacks = slices.DeleteFunc(lacks, func(lack preflight.Repair) bool { // a trial may have met it too
		return slices.ContainsFunc(repairs, func(r preflight.Repair) bool { return r.Line == lack.Line })
	})
	return s.applyRepairs(slices.Concat(repairs, lacks), inPlace)
}

// applyRepairs writes some repairs, and plans the test again. inPlace says that the check may keep its testbed.
func (s *setup) applyRepairs(repairs []preflight.Repair, inPlace bool) error {
	err := s.writeRepairs(repairs)
	if err != nil {
		return err
	}
	written, err := s.route.load(s.o.File)
	if err != nil {
		return err
	}
	if !slices.Equal(written.LoadHosts(), s.o.Target.LoadHosts()) {
		return fmt.Errorf("%s: its hosts have changed while the test ran; run the test again", s.o.File)
	}
	written.Start.Downloads = s.o.Target.Start.Downloads // a flag may have set it
	if s.route.recorded() != nil {
		s.route.found.note(s.o.Target, written)
	}
	s.tellOwnWorker(written)
	habit.PassPort(s.o.Target, written)
	s.additions++
	if inPlace && lacksOnlyLines(s.o.Target) { // the service may have dialled another store meanwhile
		return s.planInPlace(written)
	}
	s.o.Target, s.plan.finished.inPlace = written, nil
	return s.replan()
}

func (s *setup) writeRepairs(repairs []preflight.Repair) error {
	told := ""
	for _, r := range repairs {
		if err := r.Write(s.o.File); err != nil {
			return err
		}
		if r.Profile != "" && s.route != nil && s.route.file != s.o.File {
			s.route.profile = &r
		}
		if r.Why+r.Line != told { // two setup requests may have one path
			s.tellWritten(r.Why, r.Line)
		}
		told = r.Why + r.Line
	}
	return nil
}

func (s *setup) tellWritten(why, line string) {
	if line != "" {
		why += fmt.Sprintf(" Wrote %s into %s.", line, s.o.File)
	}
	if s.o.Tell != nil && (s.route == nil || s.route.file == s.o.File) {
		why = service.Redact(s.o.Target, why)
		held := s.summary.hold(rowSaved, why)
		if !held {
			s.o.Tell(why)
		}
	}
}

// saveWait writes the wait for late work that the test has measured into the target file. Later tests need not measure
// it, and the commands that repeat a stage wait as long.
func (s *setup) saveWait() {
	wait := s.plan.known.Snapshot().Waits.Effects
	if wait == 0 || s.o.File == "" || s.o.explains || s.savedWait == wait || s.o.Target.EffectsWithin == wait.String() { // an earlier round may have written it
		return
	}
	s.savedWait = wait
	s.saveMeasured(result.Fix{Field: "effects_within", Value: wait.String()}, "The service works on after its "+s.o.Target.Words().Answer+".")
}

// savePort writes the port that a recorded server has opened in place of the given one. Later tests then start sooner.
func (s *setup) savePort() {
	if t := s.o.Target; habit.Of(t).Port.Load() != 0 && t.Start.Port == 0 && !t.Listen && !s.o.explains {
		s.saveMeasured(result.Fix{Field: "start", Value: fmt.Sprintf("{port: %d}", habit.Of(t).Port.Load())}, "The server chooses its port itself.")
	}
}

// saveMeasured writes a line that the running test follows already.
func (s *setup) saveMeasured(fix result.Fix, why string) {
	before := sourceOf(s.o)
	if preflight.Declare(s.o.File, fix) == nil {
		if before.Rest == s.source.Rest { // the test has run as the file says now
			s.source.Rest = sourceOf(s.o).Rest
		}
		s.tellWritten(why, fix.Line())
	} else if s.o.Tell != nil { // this test has waited all the same
		s.o.Tell(fmt.Sprintf("%s Add %s to %s, which could not be changed.", why, fix.Line(), s.o.File))
	}
}

// planInPlace plans the test for the target with the lines that it has lacked. The next round keeps the testbed of
// the check.
func (s *setup) planInPlace(written target.Target) error {
	testbeds := s.plan.shared.Pool
	s.o.Target = target.Continuing(s.o.Target, written)
	err := s.replan()
	s.plan.shared.Pool = testbeds
	return err
}

// notBegun is the result of a test that lacks a server. It replaces the reports of an earlier test.
func (s *setup) notBegun(why error) combined.Result {
	s.source = sourceOf(s.o)
	check := combined.Stage{Name: s.plan.stages[0].Name}
	check.Ask(result.Question{Kind: result.Unfinished, Text: s.plan.shared.OneLine(why)})
	return combined.Result{Name: s.o.Target.Name, Target: s.o.File, Stages: []combined.Stage{check}}
}

func (s *setup) tellOfRoute(line string) {
	if s.route != nil {
		line = s.route.Title + ": " + line
	}
	s.o.tell(s.o.Target.Redactor().Text(line))
}

// openSummary returns a context whose testbeds give their notes to the block.
func (s *setup) openSummary(ctx context.Context) context.Context {
	if s.o.Tell == nil || s.o.Target.Running() {
		return ctx
	}
	s.summary.open()
	return testbed.WithNotes(ctx, func(line string) bool { return s.summary.hold(rowNote, line) })
}

// tellOwnWorker names a worker that only the private file of a route has got.
func (s *setup) tellOwnWorker(written target.Target) {
	if s.route != nil && s.route.file != s.o.File && len(written.Companions) > len(s.o.Target.Companions) {
		s.tellOfRoute(preflight.CommandLine(written.Companions[0].Command) + " takes its jobs.")
	}
}

// showSummary ends the set-up for the user.
func (s *setup) showSummary(ctx context.Context) { s.summary.show(ctx, s.o, s.failure.Load()) }
