package stages

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/cost"
	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/rerun"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// state is how far a turn has come.
type state int

const (
	running   state = iota
	ended           // its result has not been looked at
	suspected       // the stage needs a second turn
	confirmed       // it gets no further one
	final           // its result is that of the stage
)

// turn is one run of a stage, with what its lane knows about it.
type turn struct {
	probe.Turn
	probe.Outcome

	index    int // in the plan
	state    state
	earlier  *turn // of the same stage; nil for none
	first    *turn // the one among those whose result this one confirms alone; nil for none
	again    rerun.Repetition
	began    time.Time // with the void turns before it
	waits    int       // see waitsPerStart
	show     *heldProgress
	news     chan<- struct{} // see lane
	cancel   context.CancelCauseFunc
	underWay atomic.Bool
	rests    atomic.Int32 // its waits that need no processor
	beside   bool         // another stage has run beside it
	stops    string       // why the later stages are needless; "" if they are not

	// takeTurn sets these.
	learned  calibration.Collector
	spent    meter      // with the earlier turns of its stage
	shown    rerun.Turn // by its stage
	isCutOff bool
	err      error
	exit     int // of the stage by itself
	endsTest bool
}

func (t *turn) runs() bool    { return t != nil && t.state == running }
func (t *turn) isFinal() bool { return t != nil && t.state == final }

// rest lets the stage of another route run until a long wait ends.
func (t *turn) rest(wait context.Context) {
	t.rests.Add(1)
	signal(t.news)
	context.AfterFunc(wait, func() {
		t.rests.Add(-1)
		signal(t.news)
	})
}

// takeTurn runs a stage, and ends it as Ctrl-C does when its time is over. An error leaves the stage open.
func (t *Test) takeTurn(ctx context.Context, stage probe.Stage, turn *turn) {
	if stage.HasResult() { // nothing erases it
		ctx = context.WithoutCancel(ctx)
	}
	if turn.earlier != nil {
		turn.spent.add(turn.earlier.spent.total())
	}
	limited, cancel := context.WithCancel(cost.Watch(ctx, turn.spent.add))
	defer cancel()
	if !stage.HasResult() {
		spared := time.Duration(stage.Spares * float64(t.shared.Deadline.Sub(turn.began)))
		defer time.AfterFunc(time.Until(t.shared.Deadline)-spared, cancel).Stop()
	}

	turn.show.Phase("running", 0)
	t.calibrate(stage, turn)
	turn.Dir, turn.Testbeds = filepath.Join(t.o.Out, stage.Name), crashTestbeds(t.o.Target, turn.Known.Serving, turn)
	err := os.MkdirAll(turn.Dir, 0o755)
	takeBack := probe.MarkFolder(turn.Dir)
	isLate := turn.earlier.isVoid() && (ctx.Err() != nil || turn.earlier.shown.Stopped)
	if isLate {
		cancel()
	} else if err == nil {
		err = t.play(linger.WithLimit(limited), stage, turn)
	}
	turn.show.Done()
	turn.Took = time.Since(turn.began)
	turn.Cost = turn.spent.total()
	if turn.isVoid() && !linger.IsDiscarded(ctx) {
		err = takeBack()
		if err == nil {
			return
		}
		turn.again = rerun.Stands
	}
	if stage.Demand == probe.Checks {
		t.settleLogins(ctx)
		t.endCheck()
	}

	switch {
	case linger.IsDiscarded(ctx): // it was cut off anywhere, so its files mean nothing
		turn.err = takeBack()
		_ = os.Remove(turn.Dir) // only if it is empty
	case ctx.Err() != nil:
		turn.cutOff(verdict.Question{Kind: verdict.Interrupted, Text: interrupted})
	case limited.Err() != nil:
		turn.cutOff(verdict.Question{Kind: verdict.TimeOver, Text: "the time was over"})
		turn.OutOfTime = true
	case err != nil:
		turn.Ask(verdict.Question{Kind: verdict.Unfinished, Text: t.shared.OneLine(err)})
		turn.err = err
	}
	turn.Drafted, turn.Without = t.o.Target.Reset.Drafted, target.BrokenCompanions(t.o.Target)
	turn.Stage = turn.OrLeftOut()
	turn.exit, turn.endsTest = turn.Exit(t.o.Target.Accept), endsTest(t.o.Target.Accept, turn.Stage)
}

// cutOff says why a stage was cut off. Its doubts that name no place may only follow from that.
func (t *turn) cutOff(why verdict.Question) {
	d := t.Doubts().Without(func(q verdict.Question) bool { return q.Place == "" })
	t.Open, t.Questions = d.Open, d.Questions
	t.isCutOff = true
	t.Ask(why)
}

// endsTest reports whether a stage has a finding after which the others are needless. Any other, such as a 400 for the
// loser of a race, leaves open whether work is doubled or lost.
func endsTest(accepted []target.Accepted, s combined.Stage) bool {
	return slices.ContainsFunc(combined.Result{Stages: []combined.Stage{s}, Accept: accepted}.Judge().Findings, func(f combined.Finding) bool {
		return result.Fails(f) && result.DoublesOrLoses(f.Violation)
	})
}
