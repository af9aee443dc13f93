package workload

import (
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// differEvery says that one key in so many gets a different request while the first one is held, if the target has one.
const differEvery = 3

// slowKeys is how many keys of each situation get slow requests too, if the target has any. They show how it treats keys in its memory, where
// nothing can be held.
const slowKeys = 2

// heldShape uses keys, duplicates (operations a key, the held one included), hold, deadline, retry, mix. Each key is held at another statement. All are of one client,
// because no other request may be under way until a request stands still.
var heldShape = Shape{
	Name: "held", Groups: true,
	Does: "holds the first request of each key between two of its statements, each key at another place, and sends the duplicates meanwhile",
	build: func(b *builder) {
		held := map[string]int{} // keys so far, by endpoint and situation
		for i := 0; i < b.Keys && !b.done(); i++ {
			situation, kind := contract.SameInFlight, target.Usual
			if i%differEvery == differEvery-1 && b.has(target.Other) {
				situation, kind = contract.OtherInFlight, target.Other
			}
			o := b.request(b.choose(kind), target.Usual)
			o.Group, o.Spelling, o.Replica = b.nextGroup(), situation.Probe(), 1+i%2
			first := o
			place := o.Route + string(situation)
			first.Hold, first.Retry = &history.Hold{At: holdPlace(held[place]), ForNS: int64(b.Hold)}, ""
			held[place]++
			b.send(first)
			duplicates := b.Duplicates - 1
			if kind == target.Other {
				o, duplicates = b.withOtherRequest(o, kind), 1 // a second one could meet the first of them in flight, and rightly get another answer
			}
			for n := range duplicates {
				o.Replica = 1 + (i+n+1)%2 // to another process, then to the same one
				b.send(o)
			}
		}
		for range slowKeys {
			b.atOnce(contract.SameInFlight, 0, target.Slow, target.Slow)
			b.atOnce(contract.OtherInFlight, 0, target.Slow, target.Other)
		}
	},
}

// holdPlace is the place for the i-th key of an endpoint, from 0: 1, 1, -1, 2, -2, … (see history.Hold). The first of them is not held, since it shows
// how many statements a request has. Both ends come first: a long request may have more places than there are keys.
func holdPlace(i int) int {
	switch {
	case i == 0:
		return 1
	case i%2 == 1:
		return (i + 1) / 2
	}
	return -i / 2
}
