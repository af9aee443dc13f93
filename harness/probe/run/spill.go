package run

import (
	"context"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file keeps the changes of long traffic out of memory.

const (
	// fileChanges has those of the traffic that effect.Facts does not, as lists.
	fileChanges = "changes.jsonl.gz"

	mostInMemory = 10_000 // operations
	spillEvery   = 500 * time.Millisecond
)

// decideOnSpill spills nothing if a wait or a fault needs all changes so far. The rows of a witness would stay in memory,
// and the owners of transactions judge each key without them.
func (r *run) decideOnSpill() {
	if !r.observer.Active() || r.whole.Total() <= mostInMemory || r.lease.Shared || len(r.Scenario.Faults) > 0 || r.ops.Traits().DefersWork {
		return
	}
	r.observer.DropWitness()
	r.client.Captured = nil
	r.observer.Update(func(f *effect.Facts) { f.Spilled = true })
}

// spill moves the changes to their file until stop is called. Nobody else may use the observer meanwhile.
func (r *run) spill(ctx context.Context) (stop func() error) {
	if !r.observer.Active() || !r.observer.Facts().Spilled {
		return func() error { return nil }
	}
	w, err := journal.Create(filepath.Join(r.Dir, fileChanges))
	if err != nil {
		return func() error { return err }
	}
	ended, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(spillEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				w.Add(r.ops.EndWindow(ctx).Changes)
			case <-ended:
				return
			}
		}
	}()
	return func() error {
		close(ended)
		<-done
		defer debug.FreeOSMemory() // that of the traffic, before the judge takes its own
		return w.Close()
	}
}

// changesOf yields all changes of the traffic. It sets unread if their file is damaged.
func changesOf(dir string, facts effect.Facts, unread *error) iter.Seq[effect.Change] {
	return func(yield func(effect.Change) bool) {
		more := true
		pass := func(changes []effect.Change) {
			more = more && !slices.ContainsFunc(changes, func(c effect.Change) bool { return !yield(c) })
		}
		if facts.Spilled {
			*unread = errors.Join(*unread, journal.ReadWhile(filepath.Join(dir, fileChanges), func(changes []effect.Change) bool {
				pass(changes)
				return more
			}))
		}
		if facts.Traffic != nil {
			pass(facts.Traffic.Changes)
		}
	}
}

// unspill takes the changes back, because the totals need all of them.
func (r *run) unspill() (all []effect.Change, err error) {
	all = slices.Collect(changesOf(r.Dir, r.observer.Facts(), &err))
	r.observer.Update(func(f *effect.Facts) { f.Spilled = false })
	return all, errors.Join(err, os.Remove(filepath.Join(r.Dir, fileChanges)))
}

// saveMemory lets the heap grow only a little beyond what is in use, while the files of a run with spilled changes are read.
func saveMemory(dir string) (undo func()) {
	if _, err := os.Stat(filepath.Join(dir, fileChanges)); err != nil {
		return func() {}
	}
	const growth = 25 // percent
	before := debug.SetGCPercent(growth)
	return func() { debug.SetGCPercent(before) }
}
