package rig

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// How long a request may do nothing before it counts as waiting for a lock in the memory that it shares.
const (
	lockedWithin = 200 * time.Millisecond
	lockProvedBy = 2 * time.Second // more than that, the first time at each place
)

// OneProcessOptions are those of the search of Further. Hooks are loaded at the start, so it borrows no testbed for them.
// proved and keysStick add what the search in several processes has found.
func (x *Rig) OneProcessOptions(proved []string, keysStick bool) Options {
	o := x.Opts
	o.proved, o.keysStick = slices.Concat(o.proved, proved), o.keysStick || keysStick
	o.known, o.explored = x.Known.Snapshot(), x.explored
	o.memory, o.Quiet = true, lockedWithin
	o.OneProcess, o.Requests = true, 2 // two are enough to take each other's connection
	if x.Lease.Shared && takesHooks(x.Bed.Replicas[0]) {
		o.series, o.pool, o.Postgres = nil, o.pool.Another(), o.pool.Postgres()
	}
	return o
}

// CountsInOneProcess reports whether a violation stands although the explorer cannot see which request waits for which.
func CountsInOneProcess(v schedule.Violation) bool {
	return slices.Contains([]string{"at-most-once", "acked-durable", "stays-up", "always", "money-conserved"}, v.Invariant)
}
