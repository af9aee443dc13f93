package stages

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// turn is one run of a stage, with what the runner knows about it.
type turn struct {
	probe.Turn
	probe.Outcome

	index    int // in the plan
	waits    int // see waitsPerStart
	show     *heldProgress
	cancel   context.CancelCauseFunc
	underWay atomic.Bool
	beside   bool // another stage has run beside it
	final    bool // its result is that of the stage

	// takeTurn sets these.
	err      error
	exit     int // of the stage by itself
	endsTest bool

	// The same, for the check.
	premature bool          // it expects a finding at a crash point; see calibration.Serving
	startTook time.Duration // of a testbed
	more      int           // see moreAtOnce
	computes  bool          // the stages hardly wait, so that more of them at a time would only add starts
}

// takeTurn runs a stage, and ends it as Ctrl-C does when its time is over. An error leaves the stage open.
func (t *Test) takeTurn(ctx context.Context, stage probe.Stage, turn *turn) {
	began := time.Now()
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	left := time.Until(t.shared.Deadline)
	defer time.AfterFunc(left-time.Duration(stage.Spares*float64(left)), cancel).Stop()

	defer context.AfterFunc(t.ending, cancel)()
	turn.show.Phase("running", 0)
	t.calibrate(turn)
	turn.Dir, turn.Testbeds = filepath.Join(t.o.Out, stage.Name), crashTestbeds(t.o.Target, turn.Known.Serving, turn)
	err := os.MkdirAll(turn.Dir, 0o755)
	if err == nil {
		turn.Outcome, err = stage.Run(linger.WithLimit(limited), turn.Turn)
		turn.Name = stage.Name
	}
	if stage.Demand == probe.Checks {
		t.settleLogins(ctx)
		t.checking.end()
		s := t.known.Snapshot().Serving
		turn.premature, turn.startTook, turn.more = s.Premature, s.StartTook, moreAtOnce(t.o.Target, s)
		turn.computes = t.shared.Short && !waitsWhenShort(t.o.Target, s)
	}
	turn.show.Done()
	turn.Took = time.Since(began)
	switch {
	case linger.IsDiscarded(ctx): // it was cut off anywhere, so its files mean nothing
		turn.err = os.RemoveAll(turn.Dir)
	case ctx.Err() != nil:
		turn.cutOff(verdict.Question{Kind: verdict.Interrupted, Text: "interrupted"})
	case t.ending.Err() != nil && turn.Exit(t.o.Target.Accept) != verdict.ExitViolated:
		turn.Stage = combined.Stage{Name: turn.Name, NotRun: hasFailed}
		turn.err = os.RemoveAll(turn.Dir)
	case limited.Err() != nil:
		turn.cutOff(verdict.Question{Kind: verdict.TimeOver, Text: "the time was over"})
		turn.OutOfTime = true
	case err != nil:
		turn.Ask(verdict.Question{Kind: verdict.Unfinished, Text: t.shared.OneLine(err)})
		turn.err = err
	}
	turn.Drafted = t.o.Target.Reset.Drafted
	turn.Stage = turn.OrLeftOut()
	turn.exit, turn.endsTest = turn.Exit(t.o.Target.Accept), endsTest(t.o.Target.Accept, turn.Stage)
}

// cutOff says why a stage was cut off. Its doubts that name no place may only follow from that.
func (t *turn) cutOff(why verdict.Question) {
	d := t.Doubts().Without(func(q verdict.Question) bool { return q.Place == "" })
	t.Open, t.Questions = d.Open, d.Questions
	t.Ask(why)
}

// endsTest reports whether a stage has a finding after which the others are needless. Any other, such as a 400 for the
// loser of a race, leaves open whether work is doubled or lost.
func endsTest(accepted []target.Accepted, s combined.Stage) bool {
	return slices.ContainsFunc(combined.Result{Stages: []combined.Stage{s}, Accept: accepted}.Judge().Findings, func(f combined.Finding) bool {
		return result.Fails(f) && result.DoublesOrLoses(f.Violation)
	})
}

// state is that of a turn that has ended.
func (t *turn) state() state {
	switch {
	case t.endsTest:
		return endedTest
	case t.exit == verdict.ExitHeld:
		return passed
	}
	return notPassed
}

// judged is the verdict of the stage by itself.
func (t *turn) judged() combined.StageVerdict {
	return combined.Result{Stages: []combined.Stage{t.Stage}}.Judge().Stages[0]
}

// violated lists the checks that the stage has failed.
func (t *turn) violated() (checks []string) {
	for _, f := range t.judged().Findings {
		checks = append(checks, f.Invariant)
	}
	return checks
}
