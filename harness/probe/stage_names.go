package probe

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// This file names the stages that other stages follow or rely on.

// Explore is the name of the search among duplicates.
const Explore = "explore"

// CrashPoints is the name of the stage that others rely on.
const CrashPoints = result.StageOfFailures

// wholeSearch names the stage that plays all orders of two duplicates.
func (t *Test) wholeSearch() string {
	if t.Short {
		return combined.AllOrders
	}
	return Explore
}

// lastCrashes names the stage after which all usual crash points have run.
func (t *Test) lastCrashes() string {
	if t.Short {
		return combined.Kills
	}
	return CrashPoints
}
