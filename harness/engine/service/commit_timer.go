package service

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store"
)

const (
	commitEvery  = 100 * time.Millisecond
	CommitLate   = 100 * time.Millisecond // a commit that takes longer is noted; a few milliseconds are usual, and a request needs several statements
	commitWithin = 5 * time.Second        // bound on one commit
	noteLate     = "late"                 // kind of the note that the checks read; its text is how long the commit took
)

// CommitTimer shows whether this machine and its database are slow, independently of the server under test: it commits almost nothing, past the
// proxies, and notes each commit that was late.
type CommitTimer struct {
	Database store.Inspector // nil makes no commits
	Zero     time.Time
	Late     time.Duration // a commit that takes as long is late
	After    time.Duration // until the first commit, whose connection costs more than a prompt retry does
	Note     func(history.Note)
}

// Run times commits from the last heal on: then keys have a limited time to settle, and before, faults make the database late on purpose.
// stop waits until the last commit has ended.
func (t *CommitTimer) Run(ctx context.Context, healed <-chan struct{}) (stop func()) {
	if t.Database == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-healed:
		case <-ctx.Done():
			return
		}
		committer := t.Database.Committer()
		defer committer.Close()
		for due := time.Now().Add(t.After); ctx.Err() == nil; {
			timer := time.NewTimer(time.Until(due))
			select {
			case <-timer.C:
				t.commit(ctx, committer, due)
			case <-ctx.Done():
				timer.Stop()
			}
			if due = due.Add(commitEvery); time.Until(due) < 0 { // commits that were missed are not made up for
				due = time.Now()
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// commit makes the commit that was due at a moment, and notes it if it was late. A commit that failed shows how slow the machine is only if it ran
// into the time limit.
func (t *CommitTimer) commit(ctx context.Context, c store.Committer, due time.Time) {
	bounded, cancel := context.WithTimeout(ctx, commitWithin)
	defer cancel()
	err := c.Commit(bounded)
	took := time.Since(due)
	if ctx.Err() != nil || (err != nil && bounded.Err() == nil) || took < t.Late {
		return
	}
	took = took.Round(time.Millisecond)
	t.Note(history.Note{AtNS: int64(time.Since(t.Zero)), Kind: noteLate, Text: took.String(), TookNS: int64(took)})
}
