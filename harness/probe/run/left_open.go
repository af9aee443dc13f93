package run

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
)

const lookForOpen = time.Second

// watchTransactions looks for transactions that the service leaves open, until stop is called. A pool may end them when it closes the connection, so that none is
// left after the traffic.
func (r *run) watchTransactions(ctx context.Context) (stop func()) {
	database := r.bed.Inspector()
	if disturbs(r.Scenario) || database == nil || len(r.bed.Companions) > 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(lookForOpen)
		defer tick.Stop()
		for len(r.live.LeftOpen) == 0 {
			select {
			case <-tick.C:
				r.live.LeftOpen, _ = database.LeftOpen(ctx, service.OpenTooLong) // without an answer, none is known
			case <-ctx.Done():
				return
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}
