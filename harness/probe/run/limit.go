package run

import (
	"net/http"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// stoppingAtLimit calls stop when a server has refused all requests for longer than its gauge waits. A 429 may also
// mean that a key is in use, so one that another request may hold gets the time of a claim too.
func (r *run) stoppingAtLimit(c loadgen.Config, stop func()) loadgen.Config {
	if !r.ops.Traits().WatchesLimits {
		return c
	}
	var mu sync.Mutex
	sinceNS, mayBeHeld, holds := map[int]int64{}, map[string]bool{}, r.Scenario.NeedsHold()
	return loadgen.Observing(c, func(op *history.Operation, a *history.Attempt, read contract.Reading) {
		key, limited := op.Key, contract.RateLimited(a.Status, read.Answer)
		mu.Lock()
		defer mu.Unlock()
		gauge := r.ops.Gauge(a.Replica)
		gauge.Sending()(limited)
		if !limited {
			delete(sinceNS, a.Replica)
			mayBeHeld[key] = mayBeHeld[key] || a.Status == 0 || a.Status >= http.StatusInternalServerError
			return
		}
		if sinceNS[a.Replica] == 0 {
			sinceNS[a.Replica] = a.DoneNS
		}
		lasts := time.Duration(a.DoneNS-sinceNS[a.Replica]) + throttle.RetryAfter(a.RetryAfter)
		patience := gauge.Patience() + r.pace.Request
		if holds || mayBeHeld[key] {
			patience += r.contract.RecoveryAfterFault() + r.Target.StaleAfter()
		}
		if lasts > patience {
			gauge.GiveUp()
			stop()
		}
	})
}
