package exploration

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/internal/wire"
)

// Shortened leaves out the faults that are like others, and ages claims instead of waiting for them.
func Shortened(o CrashOptions) CrashOptions {
	o.short = true
	return o
}

// reachesAll reports whether each part of the work is a step that a crash point can strike.
func (x *Exploration) reachesAll() bool {
	hidden := x.stage.Stepless() || len(x.bed.Attached().Unordered()) > 0 || len(x.stores) > 0
	return x.stepsShowEffects() && !hidden && x.ops.ReachesJobs()
}

// withoutAlike keeps one of the faults that leave the same state. A cut in flight ends as a cut before or after its step,
// and a killed store as a broken connection.
func withoutAlike(faults []explore.Fault) []explore.Fault {
	return slices.DeleteFunc(faults, func(f explore.Fault) bool {
		isAlike := func(d store.Driver) bool { return d.Steps == f.Store && slices.Contains(d.Alike, f.Name) }
		return f.Action.Verb == wire.CutInFlight || f.Strike != nil && !f.Fatal || slices.ContainsFunc(drivers.All, isAlike)
	})
}
