package rig

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// This file spares later keys the wait for a final answer, once one key has had all its time in vain.

// NoteOpenKey takes the outcome of a trial. After a key that is stuck, the verdict is known. An error for each finished
// request may be only a warning, so it shortens no other wait than that for the same error.
func (x *Rig) NoteOpenKey(o schedule.Outcome) {
	switch {
	case IsStuck(o):
		x.Stuck.Store(true)
	case o.Breaks("recovers"):
		x.Learn(calibration.Calibration{RepeatsError: true})
	}
}

func IsStuck(o schedule.Outcome) bool {
	return slices.ContainsFunc(o.Violated, func(v schedule.Violation) bool { return v.Invariant == "recovers" && !v.OfAnswer })
}

// isKnownError reports whether an attempt got that error. The replay of a finding waits again.
func (x *Rig) isKnownError(a explore.Attempt) bool {
	return x.Known.Snapshot().RepeatsError && !x.Findings.Confirming() && x.IsLikeRepetition(a)
}

// RepeatsKnownError reports whether an operation has done its work, and only that error keeps its requests open.
func (x *Rig) RepeatsKnownError(plays []explore.Play, finished bool) bool {
	open := slices.DeleteFunc(slices.Clone(plays), func(p explore.Play) bool { return !x.IsOpen(p) })
	isOther := func(p explore.Play) bool { return !x.isKnownError(p.Sent[len(p.Sent)-1]) }
	return finished && len(open) > 0 && !slices.ContainsFunc(open, isOther)
}
