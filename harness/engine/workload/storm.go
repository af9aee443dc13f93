package workload

import (
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	maxHotKeys   = 4
	maxHot       = 0.95 // bounds how much a hot share below 1 can multiply the operations of a closed loop
	keylessEvery = 25   // one operation in so many has no key
)

// stormShape uses keys (of which a few are hot), duplicates (operations of each other key, one after another), hot, refused, impatient, give_up,
// manners, retry, mix; open loop: rate, for, arrivals, and the number of keys follows.
var stormShape = Shape{
	Name: "storm", Open: true, manners: true,
	Does: "clients that hang up, back off and retry with the same key; a share of operations goes to a few hot keys",
	build: func(b *builder) {
		s := newStream(b)
		var hot, cold, hotKeys int // operations under hot keys and under others
		switch {
		case b.Loop == Open:
			hot = round(b.Hot * float64(s.arrivals.n))
			cold = s.arrivals.n - hot
			hotKeys = min(maxHotKeys, hot)
		case b.Hot == 0:
			cold = b.Keys * b.Duplicates
		case b.Hot == 1 || b.Keys == 1:
			hot, hotKeys = b.Keys*b.Duplicates, b.Keys
		default: // there are exactly b.Keys keys
			share := min(b.Hot, maxHot)
			hotKeys = min(maxHotKeys, b.Keys-1)
			cold = (b.Keys - hotKeys) * b.Duplicates
			hot = max(hotKeys, round(float64(cold)*share/(1-share)))
		}
		hotOps := make([]history.Operation, hotKeys)
		for i := range hotOps {
			hotOps[i] = b.fresh(false)
		}

		refused := newShare(b.Refused, cold/b.Duplicates)
		isHot := shareOf(hot, hot+cold)
		var o history.Operation
		for i, nHot, nCold := 1, 0, 0; isHot.total > 0 && !b.done(); i++ {
			if i%keylessEvery == 0 && b.contract.Traced { // other evidence does not name the request
				s.send(b.keyless())
			}
			if isHot.next(b.rnd) {
				key := nHot // each hot key is used once before they are drawn
				if nHot >= hotKeys {
					key = b.rnd.IntN(hotKeys)
				}
				s.send(hotOps[key])
				nHot++
				continue
			}
			if nCold%b.Duplicates == 0 {
				o = b.fresh(refused.next(b.rnd))
			}
			s.send(o)
			nCold++
		}
	},
}

// keyless makes an operation without a key. It is never retried, because the server could execute it twice.
func (b *builder) keyless() history.Operation {
	e := b.choose()
	for _, w := range b.endpoints {
		if !w.UsesPosition() {
			e = w.Endpoint
			break
		}
	}
	o := b.withoutKey(e, target.Usual, b.key())
	o.Retry = ""
	return o
}
