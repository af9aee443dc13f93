package loadgen

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// The service needs more time for all retries than settling has, and a hundredth of it for one.
func TestSettlingGoesOnWhileTheServiceWorksThroughItsRetries(t *testing.T) {
	const keys, each = 200, 20 * time.Millisecond
	var requests atomic.Int64
	var worker sync.Mutex
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) <= keys {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		worker.Lock()
		defer worker.Unlock()
		<-time.After(each)
		ok(w, r)
	})
	r := setUp(t, []string{url}, steady(keys, 2))
	r.Settle = Settle{Within: keys * each / 2, Every: time.Millisecond}
	if r.drive(t); len(r.result.Settled) != keys {
		t.Errorf("%d of %d keys settled", len(r.result.Settled), keys)
	}
}

// Without that rule, this test would take an hour.
func TestNoClaimIsAwaitedIfAKeyThatHasSucceededStaysRefused(t *testing.T) {
	var seen sync.Map
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if _, again := seen.LoadOrStore(r.Header.Get("Idempotency-Key"), true); again {
			w.WriteHeader(http.StatusConflict)
			return
		}
		ok(w, r)
	})
	r := setUp(t, []string{url}, race(3, 2, 1))
	r.Contract.Answers = []contract.Rule{{Answer: contract.AnswerDone, Class: 2}, {Answer: contract.AnswerRefused, Status: http.StatusConflict}}
	r.Contract.Recovery, r.Contract.Meanings.ClaimsMayExpire = 10*time.Millisecond, true
	r.Settle = Settle{Within: time.Hour, Every: time.Millisecond}
	if r.drive(t); len(r.result.Unsettled) != 3 {
		t.Errorf("%d keys are open, want 3", len(r.result.Unsettled))
	}
}

func TestARequestThatWasStruckIsSentAgainAlthoughItSucceeded(t *testing.T) {
	for struck, want := range map[bool]int64{false: 3, true: 6} {
		var requests atomic.Int64
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			ok(w, r)
		})
		r := setUp(t, []string{url}, race(3, 1, 1))
		r.Settle = Settle{Within: time.Hour, Every: time.Millisecond}
		r.Admit = func(context.Context, string, string) (func(bool) bool, bool) {
			return func(bool) bool { return struck }, true
		}
		if r.drive(t); requests.Load() != want || len(r.result.Unsettled) > 0 {
			t.Errorf("struck %v: %d requests, want %d; open: %v", struck, requests.Load(), want, r.result.Unsettled)
		}
	}
}
