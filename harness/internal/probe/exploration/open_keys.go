package exploration

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// This file spares later keys the wait for a final answer, once one key has had all its time in vain.

// noteOpenKey takes the outcome of a trial. After a key that is stuck, the verdict is known. An error for each finished
// request may be only a warning, so it shortens no other wait than that for the same error.
func (x *rig) noteOpenKey(o schedule.Outcome) {
	switch {
	case isStuck(o):
		x.stuck.Store(true)
	case o.Breaks("recovers"):
		x.learn(calibration.Calibration{RepeatsError: true})
	}
}

func isStuck(o schedule.Outcome) bool {
	return slices.ContainsFunc(o.Violated, func(v schedule.Violation) bool { return v.Invariant == "recovers" && !v.OfAnswer })
}

// isKnownError reports whether an attempt got that error. The replay of a finding waits again.
func (x *rig) isKnownError(a explore.Attempt) bool {
	return x.known.Snapshot().RepeatsError && !x.findings.Confirming() && x.isLikeRepetition(a)
}

// repeatsKnownError reports whether an operation has done its work, and only that error keeps its requests open.
func (x *rig) repeatsKnownError(plays []explore.Play, finished bool) bool {
	open := slices.DeleteFunc(slices.Clone(plays), func(p explore.Play) bool { return !x.isOpen(p) })
	isOther := func(p explore.Play) bool { return !x.isKnownError(p.Sent[len(p.Sent)-1]) }
	return finished && len(open) > 0 && !slices.ContainsFunc(open, isOther)
}
