package stages

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/news"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// mostAdditions bounds how often a test begins again for a store or a provider. A service may dial them one by one.
const mostAdditions = 8

func (t *Test) lacksSomething() bool {
	lacks, err := preflight.Lacks(t.o.Target)
	return len(lacks) > 0 || err != nil
}

// untilLack ends the context of a stage when the target file lacks something. A check goes on if its testbed has all that.
func (t *Test) untilLack(ctx context.Context, stage probe.Stage) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	stopWatching := watchLacks(t.o.Target, func() {
		if t.lacksSomething() && !(stage.Demand == probe.Checks && t.lacksOnlyLines()) {
			cancel()
		}
	})
	return ctx, func() {
		stopWatching()
		cancel()
	}
}

// watchLacks calls look a moment after each sign that preflight.Lacks may list more, until stop is called. That moment lets the
// service dial its other stores.
func watchLacks(t target.Target, look func()) (stop func()) {
	const moment = 250 * time.Millisecond
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	for _, signal := range []*news.Signal{&habit.Of(t).Found, &userdata.LoginsOf(t).Noted, &habit.Own[mailbox.Clients](t).Left} {
		next := signal.Next()
		watching.Go(func() {
			for {
				select {
				case <-next:
				case <-ctx.Done():
					return
				}
				next = signal.Next()
				if service.Pause(ctx, moment) == nil {
					look()
				}
			}
		})
	}
	return func() {
		cancel()
		watching.Wait()
	}
}

// addLacks writes what the target file lacks into it, and plans the test again.
func (t *Test) addLacks(s setback) error {
	inPlace := t.finished.inPlace != nil && t.lacksOnlyLines()
	lacks, err := preflight.Lacks(t.o.Target)
	if err != nil {
		return err
	}
	if len(lacks) > 0 && t.additions >= mostAdditions {
		return fmt.Errorf("%s: it needs %s, after %d other stores; write them all under stores", t.o.File, lacks[0].Line, mostAdditions)
	}
	repairs := s.Repairs
	lacks = slices.DeleteFunc(lacks, func(lack preflight.Repair) bool { // a trial may have met it too
		return slices.ContainsFunc(repairs, func(r preflight.Repair) bool { return r.Line == lack.Line })
	})
	return t.applyRepairs(slices.Concat(repairs, lacks), inPlace)
}

// applyRepairs writes some repairs, and plans the test again. inPlace says that the check may keep its testbed.
func (t *Test) applyRepairs(repairs []preflight.Repair, inPlace bool) error {
	err := t.writeRepairs(repairs)
	if err != nil {
		return err
	}
	written, err := t.route.load(t.o.File)
	if err != nil {
		return err
	}
	if !slices.Equal(written.LoadHosts(), t.o.Target.LoadHosts()) {
		return fmt.Errorf("%s: its hosts have changed while the test ran; run the test again", t.o.File)
	}
	written.Start.Downloads = t.o.Target.Start.Downloads // a flag may have set it
	if t.route.recorded() != nil {
		t.route.parent.files.note(t.o.Target, written)
	}
	t.tellOwnWorker(written)
	habit.PassPort(t.o.Target, written)
	t.additions++
	if inPlace && t.lacksOnlyLines() { // the service may have dialled another store meanwhile
		return t.planInPlace(written)
	}
	t.o.Target, t.finished.inPlace = written, nil
	return t.plan()
}

func (t *Test) writeRepairs(repairs []preflight.Repair) error {
	told := ""
	for _, r := range repairs {
		if err := r.Write(t.o.File); err != nil {
			return err
		}
		if r.Why+r.Line != told { // two setup requests may have one path
			t.tellWritten(r.Why, r.Line)
		}
		told = r.Why + r.Line
	}
	return nil
}

func (t *Test) tellWritten(why, line string) {
	if line != "" {
		why += fmt.Sprintf(" Wrote %s into %s.", line, t.o.File)
	}
	if t.o.Tell != nil && (t.route == nil || t.route.file == t.o.File) {
		why = service.Redact(t.o.Target, why)
		held := t.summary().hold(rowSaved, why)
		if !held {
			t.o.Tell(why)
		}
	}
}

// saveWait writes the wait for late work that the test has measured into the target file. Later tests need not measure
// it, and the commands that repeat a stage wait as long.
func (t *Test) saveWait() {
	wait := t.known.Snapshot().Waits.Effects
	if wait == 0 || t.o.File == "" || t.savedWait == wait || t.o.Target.EffectsWithin == wait.String() { // an earlier round may have written it
		return
	}
	fix, why := verdict.Fix{Field: "effects_within", Value: wait.String()}, "The service works on after its "+t.o.Target.Words().Answer+"."
	before := sourceOf(t.o)
	t.savedWait = wait
	if preflight.Declare(t.o.File, fix) == nil {
		if before.Rest == t.source.Rest { // the test has run as the file says now
			t.source.Rest = sourceOf(t.o).Rest
		}
		t.tellWritten(why, fix.Line())
	} else if t.o.Tell != nil { // this test has waited all the same
		t.o.Tell(fmt.Sprintf("%s Add %s to %s, which could not be changed.", why, fix.Line(), t.o.File))
	}
}
