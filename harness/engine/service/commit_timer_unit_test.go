package service

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

// countingDatabase counts the commits of a timer, and how often it has closed its connection.
type countingDatabase struct {
	store.Inspector
	commits, closed int
}

func (d *countingDatabase) Committer() store.Committer { return d }
func (d *countingDatabase) Close()                     { d.closed++ }

func (d *countingDatabase) Commit(context.Context) error {
	d.commits++
	return nil
}

// Stopping works whether the first commit was made or not. synctest also fails if a goroutine is left.
func TestTheCommitTimerStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		never, healed := make(chan struct{}), make(chan struct{})
		close(healed)
		(&CommitTimer{}).Run(t.Context(), healed)()
		for heal, want := range map[chan struct{}]countingDatabase{never: {}, healed: {commits: 3, closed: 1}} {
			var got countingDatabase
			stop := (&CommitTimer{Database: &got, Late: CommitLate}).Run(t.Context(), heal)
			time.Sleep(2*commitEvery + commitEvery/2)
			stop()
			atStop := got
			time.Sleep(10 * commitEvery)
			if atStop != want || got != want {
				t.Errorf("%+v at the stop and %+v later, want %+v", atStop, got, want)
			}
		}
	})
}
