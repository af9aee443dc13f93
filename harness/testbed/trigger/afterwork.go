package trigger

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

const (
	lookAtFirst = 6                      // acknowledgements after which work is looked for
	beginsIn    = 200 * time.Millisecond // time for the first step after an acknowledgement
	leastPause  = 25 * time.Millisecond  // between two steps, after which the work counts as done
	longestWork = 5 * time.Second
	// computesFor is the time on a processor that a consumer gets between its steps, in all.
	computesFor = 500 * time.Millisecond
)

// afterwork keeps an attempt open while a consumer that has acknowledged first does the work. All its steps then belong
// to the attempt, so they are ordered and have crash points. Work that comes later still is late work, as after any answer.
// All testbeds share it: one that begins under load would take the steps of other deliveries for such work.
type afterwork struct {
	mu    sync.Mutex
	looks int
	seen  bool
}

// await returns when the work that follows an acknowledgement has ended. A pause is no end while the consumer computes, or
// waits for a processor.
func (w *afterwork) await(ctx context.Context, a *store.Activity, look func() usage) {
	w.mu.Lock()
	w.looks++
	expected := w.seen || w.looks <= lookAtFirst
	w.mu.Unlock()
	if !expected {
		return
	}
	acknowledged := time.Now()
	before, _, _ := a.Work()
	used := look().used
	computes := func() bool {
		now := look()
		return now.wantsToRun && now.used-used < computesFor
	}
	for time.Since(acknowledged) < longestWork {
		steps, last, busy := a.Work()
		pause := leastPause
		if steps == 0 {
			pause = beginsIn
		}
		if steps > before || busy {
			w.mu.Lock()
			w.seen = true
			w.mu.Unlock()
		}
		if !busy && min(time.Since(last), time.Since(acknowledged)) > pause && !computes() {
			if again, _, _ := a.Work(); again == steps { // the look takes time
				return
			}
		}
		select {
		case <-time.After(leastPause / 8):
		case <-ctx.Done():
			return
		}
	}
}
