package stages

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/cost"
	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// turn is the run of a stage.
type turn struct {
	probe.Turn
	probe.Outcome

	index        int // in the plan
	ctx          context.Context
	cancel       context.CancelCauseFunc // nil if the stage does not run
	show         *heldProgress
	ended, final bool

	// take sets these.
	discarded bool // its result is not needed
	isCutOff  bool
	err       error
	exit      int // of the stage by itself
	endsTest  bool
}

func (t *turn) runs() bool    { return t != nil && t.cancel != nil && !t.ended }
func (t *turn) isFinal() bool { return t != nil && t.final }

// take runs a stage, and ends it as Ctrl-C does when its time is over. An error leaves the stage open.
func (t *turn) take(ctx context.Context, stage probe.Stage, p *plan, o Options, shortcuts *shortcut.Book) {
	defer t.cancel(nil)
	if stage.HasResult() { // nothing erases it
		ctx = context.WithoutCancel(ctx)
	}
	ctx, stopWatching := untilLack(ctx, o.Target, stage)
	defer stopWatching()
	var spent meter
	began := time.Now()
	limited, cancel := context.WithCancel(shortcuts.Open(cost.Watch(ctx, spent.add)))
	defer cancel()
	if left := time.Until(p.shared.Deadline); !stage.HasResult() {
		defer time.AfterFunc(left-time.Duration(stage.Spares*float64(left)), cancel).Stop()
	}
	t.show.Phase("running", 0)
	t.Known, t.MayShare = p.known.Snapshot(), pool.Applies(o.Target)
	t.Target, t.Dir = t.Known.Complete(p.shared.Target), filepath.Join(o.Out, stage.Name)
	err := os.MkdirAll(t.Dir, 0o755)
	takeBack := probe.MarkFolder(t.Dir)
	if err == nil {
		t.Outcome, err = p.shared.Play(linger.WithLimit(limited), stage, t.Turn)
	}
	t.show.Done()
	t.Name, t.Took, t.Cost = stage.Name, time.Since(began), spent.total()
	if stage.Demand == probe.Checks && !t.Anew && !t.Setback.Exists() && ctx.Err() == nil {
		userdata.LoginsOf(o.Target).Settle() // only a whole check shows which databases the service uses
	}
	switch {
	case linger.IsDiscarded(ctx), t.Anew: // it was cut off anywhere, so its files mean nothing
		t.discarded, t.err = true, takeBack()
		_ = os.Remove(t.Dir) // only if it is empty
	case ctx.Err() != nil:
		t.cutOff(result.Question{Kind: result.Interrupted, Text: interrupted})
	case limited.Err() != nil:
		t.cutOff(result.Question{Kind: result.TimeOver, Text: "the time was over"})
		t.OutOfTime = true
	case err != nil:
		t.Ask(result.Question{Kind: result.Unfinished, Text: p.shared.OneLine(err)})
		t.err = err
	}
	t.Drafted, t.Without = o.Target.Reset.Drafted, target.BrokenCompanions(o.Target)
	t.Warns = !o.Strict
	t.Stage = t.OrLeftOut()
	t.exit, t.endsTest = t.Exit(o.Target.Accept), endsTest(o.Target.Accept, t.Stage)
	t.endsTest = t.endsTest || o.explains && t.exit == verdict.ExitViolated
}

// cutOff says why a stage was cut off. Its doubts that name neither a place nor a finding may only follow from that.
func (t *turn) cutOff(why result.Question) {
	d := t.Doubts().Without(func(q result.Question) bool { return q.Place == "" && q.Owner == "" })
	t.Open, t.Questions = d.Open, d.Questions
	t.isCutOff = true
	t.Ask(why)
}

// standsBeside reports whether the result of a turn counts for now, although its round needs a repair. A stage that the
// repair of another one has cut off stays open. What a new plan replaces is still the result if none can be made.
func (t *turn) standsBeside(s setback) bool {
	return s.replans() || !t.isCutOff && t.NotRun != interrupted
}

// proved has the checks by which a turn fails its route while the test goes on. With accepted findings, each harm counts.
func (t *turn) proved(accepted []result.Accepted) (news calibration.Calibration) {
	if t.exit != verdict.ExitViolated || len(accepted) > 0 {
		return news
	}
	for _, f := range (combined.Result{Stages: []combined.Stage{t.Stage}}).Judge().Findings {
		if !result.DoublesOrLoses(f.Violation) && !f.OfAnswer {
			news.Proved = append(news.Proved, f.Invariant)
		}
	}
	return news
}

// endsTest reports whether a stage has a finding after which the others are needless. Any other, such as a 400 for the
// loser of a race, leaves open whether work is doubled or lost.
func endsTest(accepted []result.Accepted, s combined.Stage) bool {
	return slices.ContainsFunc(combined.Result{Stages: []combined.Stage{s}, Accept: accepted}.Judge().Findings, func(f combined.Finding) bool {
		return result.Fails(f) && result.DoublesOrLoses(f.Violation)
	})
}

// tellFinding shows the failure of a stage while the test goes on.
func (t *turn) tellFinding(to *probe.Test, accepted []result.Accepted) {
	findings := combined.Result{Stages: []combined.Stage{t.Stage}, Accept: accepted}.Judge().Findings
	if at := slices.IndexFunc(findings, result.Fails); at >= 0 {
		f := findings[at]
		to.TellOnce(f.Invariant, "Found: "+cmp.Or(f.Parts.Worst, f.Harm, f.Sentence))
	}
}
