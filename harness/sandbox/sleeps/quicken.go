package sleeps

import (
	"context"
	"slices"
	"time"
)

// QuickPeriod is how often a timer fires while it is quickened.
const QuickPeriod = 100 * time.Millisecond

// plainly begins an order after which no clock moves.
const plainly = "="

// Quicken lets the timers of some sites fire again and again from now on, and gives all others their real periods.
func (p *Preloads) Quicken(sites []string) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Equal(sites, p.quick) {
		return
	}
	if p.endQuick != nil {
		p.endQuick()
	}
	if p.quick, p.endQuick = sites, nil; len(sites) == 0 {
		return
	}
	ctx, end := context.WithCancel(context.Background())
	p.endQuick = end
	go func() {
		for ticks := time.Tick(QuickPeriod); ctx.Err() == nil && p.order(slices.Concat([]string{plainly}, sites)) == nil; {
			<-ticks
		}
	}()
}
