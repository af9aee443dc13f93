package workload

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	// stalledFor is the time that requests may be stalled one after another. Where locks last longer than shortLock, several are stalled at once.
	stalledFor = 6 * time.Second
	shortLock  = 2 * time.Second
	longLock   = 10 * time.Second // then they are all stalled at once, and a long request not at each of its statements
	// mostTogether is how many requests are held at once: each keeps a connection, and a server may have only a few.
	mostTogether = 4
)

// stalledShape uses keys, duplicates (operations a key, the held one included), stall, hold, deadline, retry, mix. The hold lasts longer than the target's locks, so that
// a duplicate can take the key over. With short-lived locks the keys are held one after another, else several at once. Without stall, a request is only slow: it is held for
// the time that the phase says, and the service may give it up meanwhile.
var stalledShape = Shape{
	Name: "stalled", Groups: true,
	Does: "holds requests between two of their SQL statements until their locks have expired and a retry has taken over, or kills their process there",
	build: func(b *builder) {
		hold := history.Hold{ForNS: int64(b.Hold), Stall: b.Stall}
		lifetime := b.target.StaleAfter()
		if b.Stall == "" {
			lifetime = 0
		} else if lifetime > 0 && b.Stall != history.StallKill {
			hold.ForNS = int64(lifetime + lifetime/4 + time.Second)
		}
		processes := max(b.target.Start.Replicas, len(b.target.URL))
		if b.target.Running() || processes < 2 && b.Stall == history.StallPause {
			hold.Stall = "" // the process is not ours, or the only one
		}

		// An earlier phase has shown how many statements a request has. Otherwise the first key does, and is not held.
		skip := min(b.phasePlan.first, 1)
		keys, together := b.Keys, mostTogether
		shared := drivers.ShareConnection(*b.target) && lifetime > shortLock && hold.Stall != history.StallKill
		switch {
		case hold.Stall == history.StallKill:
		case lifetime <= shortLock:
			keys, together = min(b.Keys, int(stalledFor/max(lifetime, time.Millisecond))), 1
		case shared: // one held request stops the others before their place
			keys, together = len(lockedPlaces), 1
		case lifetime > longLock:
			keys = min(keys, mostTogether)
		}
		for i := 0; i < keys && !b.done(); i += together {
			group := b.nextGroup()
			var duplicates []history.Operation
			for n := i; n < min(i+together, keys); n++ {
				o := b.request(b.choose(), target.Usual)
				o.Group, o.Replica = group, 2
				duplicates = append(duplicates, o)
				h := hold
				place := n + int(skip)
				h.At, h.Free = stallPlace(place), place%2 == 1
				if shared {
					h.At, h.Free = lockedPlaces[n], false
				}
				o.Replica, o.Hold, o.Retry = 1, &h, ""
				o.DeadlineNS += h.ForNS
				b.send(o)
			}
			for _, o := range duplicates {
				for range b.Duplicates - 1 {
					b.send(o)
				}
			}
		}
	},
}

// lockedPlaces are places at which a request probably has its lock: in the middle, and before its last statement.
var lockedPlaces = []int{0, -2}

// stallPlace is the place for the i-th key, from 0: 1, 2, -1, 3, -2, … (see history.Hold). The first key is not held, since it shows how many statements a
// request has. Before its first statement no request has a lock, so that this place is left out.
func stallPlace(i int) int {
	switch {
	case i == 0:
		return 1
	case i%2 == 1:
		return (i + 3) / 2
	}
	return -i / 2
}
