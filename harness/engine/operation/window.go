package operation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// window has the changes of the open operation. It implements wait.Window.
type window struct {
	*observe.Observer // nil before Observe
	observe.Windows

	mu         sync.Mutex // guards the following
	opened     time.Time
	contiguous bool // the window began when a control ended
}

// open drops the changes so far. No change is dropped between two controls: it shows that work comes late.
func (w *window) open(ctx context.Context, p Purpose) {
	contiguous := w.restart()
	if !contiguous || !p.IsControl() {
		w.Begin(ctx)
	}
}

func (w *window) restart() (wasContiguous bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	wasContiguous = w.contiguous
	w.opened, w.contiguous = time.Now(), false
	return wasContiguous
}

func (w *window) age() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.opened)
}

func (w *window) setContiguous(is bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.contiguous = is
}

func (w *window) MarkStale() { w.setContiguous(false) }

// read returns the changes of an operation that has ended. A trial or a control with a job left in its queue cannot pass.
func (w *window) read(ctx context.Context, p Purpose, sent Sent, done wait.Completion) effect.Window {
	w.setContiguous(p.IsControl())
	if w.Active() && errors.Is(done.Unfinished, wait.ErrQueued) && (p == Trial || p.IsControl()) {
		w.Missing(wait.ErrQueued.Error())
	}
	if w.Active() && p.IsControl() {
		w.NoteQueues()
	}
	if p.IsControl() || p == Load && sent.Traffic == nil { // the next window follows without a gap
		return w.Take(ctx)
	}
	return w.Changes(ctx)
}

func (r *runner) Observer() *observe.Observer                 { return r.window.Observer }
func (r *runner) Changes(ctx context.Context) effect.Window   { return r.window.Changes(ctx) }
func (r *runner) EndWindow(ctx context.Context) effect.Window { return r.window.Take(ctx) }

func (r *runner) Reopen(ctx context.Context, w effect.Window) {
	r.window.restart()
	r.window.Reopen(ctx, w.Changes)
}

func (r *runner) Observe(ctx context.Context, started time.Time, without ...*store.Named) *observe.Observer {
	r.window.Close()
	r.window.Observer, r.window.Windows = observe.Open(ctx, r.bed, started, without...)
	r.window.MarkStale()
	r.declareReset()
	profile := r.work.Profile()
	r.window.Update(func(f *effect.Facts) {
		f.Declared.Deferred = profile.Effects > 0
		f.Declared.Workers = f.Declared.Workers || profile.JobsPaused
	})
	return r.window.Observer
}

// declareReset tells the judge how the operations are made.
func (r *runner) declareReset() {
	if !r.data.Allowed() {
		return
	}
	way := r.data.Way()
	r.window.Update(func(f *effect.Facts) { f.Declared.Rewound, f.Declared.Identical = way.Rewinds, way.Identical })
	if lacks := r.data.NotRewound(); way.Rewinds && len(lacks) > 0 {
		r.window.NotChecked("what earlier attempts have left in " + strings.Join(lacks, " and ") + ", which the test cannot rewind")
	}
	for _, table := range way.Unseen {
		r.window.LeaveOpen(effect.Place{Table: table}, "Only the first "+r.bed.Target.Words().Request+" changed "+table+
			", and no later one with the same data. So that change was not tested.", "it is no work of the operation")
	}
}

// MayRepeat reports whether a kind of call under once is no execution: a mail that may be repeated, or a draft.
func MayRepeat(r Runner, call string) bool {
	o := r.Observer()
	return r.Testbed().Target.Mail.MayRepeat(call) || o != nil && slices.Contains(o.Facts().Declared.Drafts, call)
}
