package workload

import "github.com/idemstorm/idemstorm/harness/facts/history"

// trafficShape uses keys, duplicates (operations of every repeatEvery-th key, spread over time), refused, impatient, give_up, manners, retry, mix;
// open loop: rate, for, arrivals, and the number of keys follows.
var trafficShape = Shape{
	Name: "traffic", Open: true, manners: true,
	Does: "a steady mixture of routes, mostly under keys of their own, some of which come again later",
	build: func(b *builder) {
		s := newStream(b)
		keys, total := b.Keys, -1
		if b.Loop == Open {
			keys, total = s.arrivals.n, s.arrivals.n
		}
		refused := newShare(b.Refused, keys)
		type repeated struct {
			op    history.Operation
			times int // how often it is sent again
		}
		var waiting []repeated
		for n, key := 0, 0; n != total && !b.done(); n++ {
			if len(waiting) > 0 && (key == keys || b.rnd.IntN(maxWaiting) < len(waiting)) {
				i, last := b.rnd.IntN(len(waiting)), len(waiting)-1
				o := waiting[i].op
				if waiting[i].times--; waiting[i].times == 0 {
					waiting[i] = waiting[last]
					waiting = waiting[:last]
				}
				s.send(o)
				continue
			}
			if key == keys {
				return
			}
			o := b.fresh(refused.next(b.rnd))
			key++
			s.send(o)
			if key%repeatEvery == 0 && b.Duplicates > 1 {
				waiting = append(waiting, repeated{o, b.Duplicates - 1})
			}
		}
	},
}

const (
	repeatEvery = 5
	maxWaiting  = 64 // operations that wait for their repetition: bounds the plan's memory
)
