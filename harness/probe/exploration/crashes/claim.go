package crashes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// This file waits for a key that a fault has left blocked. No short wait tells a claim that expires from one that
// stays, so the key is shown at once, and the long wait happens only where its end counts.

const (
	// blockedAfter is by how much a key must outlast all earlier claims to be suspected. That decides no verdict.
	blockedAfter = 3 * time.Second
	// longWait is the patience from which a second wait costs more than a replay before it.
	longWait = 20 * time.Second
)

// awaitClaim retries after a fault. Once a key has stayed open for all the patience, no other key is given as much.
func (x *crashRun) awaitClaim(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
	plays, stored := x.askForStored(ctx, c, plays)
	if stored {
		x.storedKey = c.Key
		return plays
	}
	began, patience := time.Now(), x.Patience()
	usual := time.Duration(x.longestClaim.Load()) + blockedAfter
	waiting, giveUp := context.WithCancel(ctx)
	defer giveUp()
	expires := x.Bed.Target.StaleAfter() > 0
	repeats := x.Observer.Active() && x.Findings.NeedsReplay("recovers") && !expires
	if patience >= longWait {
		defer x.afterServiceTime(waiting, usual, func() {
			x.suspected.Store(true)
			x.Tell("blocked", fmt.Sprintf("%s Waiting up to %v for its claim to expire.", x.describeBlocked(), patience))
			if repeats {
				giveUp()
			} else if s := x.Series(); s != nil && s.Rests != nil {
				s.Rests()
			}
		})()
	}
	plays = x.AskPastLimit(ctx, waiting, c, plays, patience)
	switch took := time.Since(began); {
	case !slices.ContainsFunc(plays, x.IsOpen):
		x.longestClaim.Store(max(x.longestClaim.Load(), int64(took)))
		return plays
	case ctx.Err() != nil:
		return plays
	case waiting.Err() != nil:
		x.waitsAnew = true
		return plays
	}
	if x.ExpectsExpiry() && time.Since(began) >= x.Judge.Patience {
		x.Learn(calibration.Calibration{WaitedInVain: true})
	}
	if p := plays[0]; x.IsOpen(p) && !x.Succeeded(p) && !x.EndsAsCompleted(p) {
		x.Learn(calibration.Calibration{LeftOpen: true})
	}
	return plays
}

// afterServiceTime is time.AfterFunc on a clock that stands still while a process that has exited starts again.
func (x *crashRun) afterServiceTime(ctx context.Context, d time.Duration, f func()) (stop func() bool) {
	due := time.Now().Add(d)
	skipRestarts := explore.SkippingRestarts(x.Stage, &due)
	return time.AfterFunc(d, func() {
		for service.Pause(ctx, time.Until(due)) == nil {
			x.Keeper.BetweenRestarts(skipRestarts)
			if time.Now().After(due) && ctx.Err() == nil {
				f()
				return
			}
		}
	}).Stop
}

// repeatForWait returns an error if awaitClaim has given the open point up, and prepares its next run.
func (x *crashRun) repeatForWait(ctx context.Context) error {
	if !x.waitsAnew {
		return nil
	}
	x.waitsAnew, x.skipsAgeing = false, true
	x.Findings.DropShortcuts(ctx)
	return x.concludeHasty(ctx)
}

func (x *crashRun) describeBlocked() string {
	return "After a fault, a key is blocked: its retries get no final " + x.Bed.Target.Words().Answer + "."
}

// askAboutBlocked keeps what an interrupted wait has shown.
func (x *crashRun) askAboutBlocked(ctx context.Context) verdict.Doubts {
	if !x.suspected.Load() || ctx.Err() == nil {
		return verdict.Doubts{}
	}
	return verdict.Ask(result.Question{Kind: result.Unconfirmed, Owner: "recovers", Text: x.describeBlocked() +
		" The test ended before its claim could expire. If claims never expire, write lock_lifetime: none, which shortens the wait"})
}
