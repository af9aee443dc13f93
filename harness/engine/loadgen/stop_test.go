package loadgen

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

func TestARunThatStopsSendingStillReadsItsOpenAnswers(t *testing.T) {
	var stop context.CancelFunc
	var served, observed atomic.Int64
	first, second := steady(50, 1), steady(50, 1)
	second.Name = "second"
	ready := make(chan struct{})
	r := setUp(t, []string{serve(t, func(w http.ResponseWriter, r *http.Request) {
		if <-ready; served.Add(1) == 3 {
			stop()
		}
		ok(w, r)
	})}, first, second)
	sending, cancel := context.WithCancel(r.ctx)
	defer cancel()
	stop = cancel
	close(ready)
	count := func(*history.Operation, *history.Attempt, contract.Reading) { observed.Add(1) }
	r.Config = Observing(Observing(SendingWhile(sending, r.Config), count), count)
	r.drive(t).only(t, history.Returned, "", 3)
	if observed.Load() != 6 || len(r.result.Doubts) > 0 {
		t.Errorf("two observers saw %d attempts; doubts: %q", observed.Load(), r.result.Doubts)
	}
}
