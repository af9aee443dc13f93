package invariant

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// What a server may hold more than before: a connection that is kept for its next use, and the goroutines that belong to it. A leak
// with every request of an outage is far larger.
const (
	spareGoroutines  = 16
	spareDescriptors = 16
)

var resourcesReturn = Invariant{
	ID:      "resources-return",
	Meaning: "After all faults, the servers use no more connections and goroutines than before",
	Unit:    "figures",
	Needs:   []EvidenceKind{NeedResources},
	judge: func(ix *index, res *checked) {
		res.skipped = "the servers do not publish how many connections and goroutines they have"
		for _, l := range compareResources(ix.set.Before, ix.set.After) {
			res.countChecked()
			if l.After > l.Most {
				res.addViolation(violation{
					Sentence: fmt.Sprintf("%s: %d before the first fault, %d after the last had healed.", l.What, l.Before, l.After),
					Expected: fmt.Sprintf("at most %d", l.Most),
					Seen:     fmt.Sprintf("%d", l.After),
				})
			}
		}
	},
}

// Level is one figure of what servers hold.
type Level struct {
	What                string
	Before, After, Most int64
}

// OverLimit lists the figures that have not returned to their level from before.
func OverLimit(before, after *evidence.Resources) []Level {
	return slices.DeleteFunc(compareResources(before, after), func(l Level) bool { return l.After <= l.Most })
}

// compareResources compares figure by figure. A pool may have grown to its limit, and what it has opened accounts for as many sockets and sessions. A
// figure that a replica does not publish is not compared.
func compareResources(before, after *evidence.Resources) (list []Level) {
	for i := range min(len(before.Replicas), len(after.Replicas)) {
		of, before, after := fmt.Sprintf("replica %d, ", i+1), before.Replicas[i], after.Replicas[i]
		opened := int64(0)
		for _, name := range slices.Sorted(maps.Keys(after.Pools)) {
			then, now := before.Pools[name], after.Pools[name]
			opened += max(0, now.Open-then.Open)
			list = append(list,
				Level{of + "connections in use of pool " + name, then.Acquired, now.Acquired, then.Acquired},
				Level{of + "connections of pool " + name, then.Open, now.Open, max(then.Open, now.Limit)})
		}
		if then, now := before.Redis, after.Redis; now.Limit > 0 {
			opened += max(0, now.Open-then.Open)
			list = append(list, Level{of + "connections to Redis", then.Open, now.Open, max(then.Open, now.Limit)})
		}
		if before.Goroutines >= 0 && after.Goroutines >= 0 {
			list = append(list, Level{of + "goroutines", before.Goroutines, after.Goroutines, before.Goroutines + spareGoroutines})
		}
		if before.Descriptors >= 0 && after.Descriptors >= 0 {
			list = append(list, Level{of + "open files and sockets", before.Descriptors, after.Descriptors, before.Descriptors + opened + spareDescriptors})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after.Sessions)) {
		then, now := before.Sessions[name], after.Sessions[name]
		list = append(list, Level{"database sessions of " + name, then, now, max(then, after.PoolSize(name))})
	}
	return list
}
