package loadgen

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"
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
