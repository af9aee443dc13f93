package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// phase is how far the latest operation has come. With it, no work is awaited twice and no work is forgotten.
type phase int

const (
	unused     phase = iota // no operation has begun, but an earlier probe may have left jobs
	underWay                // nobody has waited for its work
	seenEnough              // its caller has seen enough, but more work may follow
	finished
)

// NoteBegin says that an operation begins.
func (w *Work) NoteBegin() { w.locked(func() { w.phase, w.answered = underWay, time.Time{} }) }

// NoteAnswer says that an attempt has its answer. The time from now on counts towards the silence of Finish.
func (w *Work) NoteAnswer() { w.locked(func() { w.phase, w.answered = underWay, time.Now() }) }

// NoteEnd follows a Wait that has ended an operation.
func (w *Work) NoteEnd(p Purpose, sent Sent) {
	// With an outbox, the usual work has come and its queue is empty. The rest of the lag would show nothing more.
	b := w.service.Background()
	endsWithQueue := p == Trial && b.FeedsItself && !b.LosesJobs
	if sent.Enough != nil && !endsWithQueue || p == Candidate {
		w.enter(seenEnough)
		return
	}
	w.enter(finished)
}

// Unused reports whether no operation has begun.
func (w *Work) Unused() bool {
	at, _ := w.state()
	return at == unused
}

// Finish gives the work of the latest operation the rest of its time. It precedes a rewind or a restart.
func (w *Work) Finish(ctx context.Context) {
	at, sinceAnswer := w.state()
	switch at {
	case unused:
		w.awaitFreely(ctx, tracker.End{})
	case underWay, seenEnough:
		w.jobs().catchUp(ctx, sinceAnswer)
	}
	w.enter(finished)
	w.window.MarkStale()
}

func (w *Work) enter(next phase) { w.locked(func() { w.phase = next }) }

// state returns the phase, and for how long the last answer is known to have been there.
func (w *Work) state() (_ phase, sinceAnswer time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.answered.IsZero() {
		return w.phase, 0
	}
	return w.phase, time.Since(w.answered)
}
