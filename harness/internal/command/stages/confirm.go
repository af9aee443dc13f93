package stages

import (
	"context"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/rerun"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
)

// A stage runs again only by a further turn in its lane. Package operation decides that, and this file carries it out.

// play runs the stage of a turn, and keeps its outcome unless it is void.
func (t *Test) play(ctx context.Context, stage probe.Stage, turn *turn) (err error) {
	ctx, use := t.shortcuts().Open(ctx)
	if turn.first != nil || turn.needsWholeCommand() {
		use.Forbid()
	}
	turn.KeysStick = stage.Name != probe.Explore && slices.ContainsFunc(t.kept.all(), leavesKeysOpen)
	played := t.shared.Play(ctx, stage, turn.Turn)
	turn.shown = played.Facts
	turn.shown.Shortcut, turn.shown.WithLauncher = use.Taken(), use.Confirmed()
	if turn.refutesShortcut() {
		t.shortcuts().Close()
	}
	turn.again = turn.shown.Void(turn.repeated(rerun.PastLimit), t.kept.all())
	turn.Learn(turn.allowance())
	switch turn.again {
	case rerun.PastLimit:
		t.shared.TellOnce("limit", "The service has a rate limit (429), so the test goes on with new processes. "+
			"Raise the limit for a faster test, such as in start.env.")
	case rerun.OnNewProcesses:
		played.Forget()
	case rerun.Later:
		_, err = played.Keep() // for what it has found out
	default:
		turn.Outcome, err = played.Keep()
		if !turn.shown.Reloaded || !turn.shown.Stopped {
			t.kept.add(turn.shown)
		}
	}
	return err
}

// leavesKeysOpen reports whether the search has shown for good that a duplicate gets no final answer.
func leavesKeysOpen(t rerun.Turn) bool {
	return t.Stage == probe.Explore && t.Exit == verdict.ExitViolated && t.Sure && slices.Contains(t.Failed, "recovers")
}

// shortcuts are those of all routes.
func (t *Test) shortcuts() *shortcut.Book {
	if t.route != nil {
		return &t.route.parent.launched
	}
	return &t.launched
}

// needsWholeCommand reports whether an earlier turn of the stage rules out a start without the launcher.
func (t *turn) needsWholeCommand() bool {
	for e := t.earlier; e.isVoid(); e = e.earlier {
		if e.again == rerun.OnNewProcesses && e.shown.RulesOutShortcut() {
			return true
		}
	}
	return false
}

// refutesShortcut reports whether the whole command has passed where a start without its launcher has not.
func (t *turn) refutesShortcut() bool {
	e := t.earlier
	return e != nil && e.again == rerun.OnNewProcesses && e.shown.Shortcut && !e.shown.Reloaded &&
		t.shown.Exit == verdict.ExitHeld && !t.shown.Troubled
}

// allowance is what a turn has shown of a rate limit, even if it is void.
func (t *turn) allowance() calibration.Calibration {
	return calibration.Calibration{Waits: operation.Waits{Allowance: t.shown.Allowance()}}
}

// isVoid reports whether another turn takes the place of this one. t may be nil.
func (t *turn) isVoid() bool {
	return t != nil && (t.again == rerun.PastLimit || t.again == rerun.OnNewProcesses || t.again == rerun.Later)
}

// replace lets a turn go on in the place of a void one.
func (t *turn) replace(void *turn) {
	t.first, t.MayShare, t.waits, t.began = void.first, void.MayShare, void.waits, void.began
	t.beside = void.beside
	t.MayReload = void.MayReload && void.again != rerun.OnNewProcesses
	t.learned.Add(void.learned.Snapshot())
}

// repeated counts the earlier turns of a stage that have led to a repetition, since it last began in the queue.
func (t *turn) repeated(how rerun.Repetition) (n int) {
	for e := t.earlier; e.isVoid(); e = e.earlier {
		if e.again == how {
			n++
		}
	}
	return n
}

// facts describes a turn that has ended.
func (t *turn) facts() rerun.Turn {
	if t.isVoid() {
		return t.shown
	}
	f := t.Facts(t.exit, t.Known)
	f.Beside, f.Stopped = t.beside, t.isCutOff
	return f
}

func needsRepeat(t *turn, finals []*turn) bool {
	var others []rerun.Turn
	for _, final := range finals {
		others = append(others, final.facts())
	}
	return t.facts().IsSuspect(others)
}

// confirm adds to the result of a turn what the earlier ones of its stage leave open.
func confirm(t *turn) {
	now := t.facts()
	for e := t.earlier; e != nil; e = e.earlier {
		questions, notChecked := e.facts().Leaves(e.again, now)
		t.doubt(questions...)
		t.NotChecked = append(t.NotChecked, notChecked...)
	}
}

// refutesReload reports whether new processes have passed where reloaded ones have not. A check that has ended before
// its controls shows nothing.
func (t *turn) refutesReload() bool {
	if t.repeated(rerun.OnNewProcesses) == 0 || t.earlier.shown.Shortcut && !t.earlier.shown.Reloaded {
		return false
	}
	f := t.facts()
	return len(f.Failed)+len(f.Questions) == 0 && t.Known.With(t.learned.Snapshot()).Work != nil
}

// withoutRepeat is the result of a stage whose second turn could not begin.
func withoutRepeat(first *turn) *turn {
	if questions := first.facts().Unrepeated(); questions != nil {
		first.doubt(questions...)
		first.DropLoad()
	}
	return first
}

// doubt makes a turn inconclusive, if there is a question.
func (t *turn) doubt(questions ...verdict.Question) {
	if len(questions) > 0 {
		t.exit, t.endsTest = verdict.ExitInconclusive, false
		t.Ask(questions...)
	}
}

// turnList is safe for concurrent use.
type turnList struct {
	mu    sync.Mutex
	turns []rerun.Turn
}

func (l *turnList) add(t rerun.Turn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.turns = append(l.turns, t)
}

func (l *turnList) all() []rerun.Turn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.turns)
}
