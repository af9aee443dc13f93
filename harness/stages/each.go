package stages

import (
	"slices"
	"sync/atomic"
)

// each calls do for all items in their order, as soon as one is ready, and for at most width of them at a time. An item
// that begins a long wait may call rests. Up to spare such items then let another one begin.
func each[T any](items []T, ready func(T) bool, width func() int, spare int, do func(item T, rests func())) {
	type change struct{ running, resting int }
	changes := make(chan change, 2*len(items))
	items = slices.Clone(items)
	for now := (change{}); len(items) > 0 || now.running > 0; {
		at := slices.IndexFunc(items, ready)
		if at < 0 || now.running-min(now.resting, spare) >= width() {
			c := <-changes
			now = change{now.running + c.running, now.resting + c.resting}
			continue
		}
		item := items[at]
		items = slices.Delete(items, at, at+1)
		now.running++
		go func() {
			var rested atomic.Int64
			do(item, func() {
				if rested.CompareAndSwap(0, 1) {
					changes <- change{resting: 1}
				}
			})
			changes <- change{-1, -int(rested.Swap(1))}
		}()
	}
}
