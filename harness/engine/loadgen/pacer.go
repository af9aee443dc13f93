package loadgen

import (
	"context"
	"runtime"
	"time"
)

// The runtime's timers fire up to half a millisecond late, and a sleeping client needs about fifty microseconds to wake up. So the pacer has its own
// thread. It sleeps until shortly before an operation is due and gives it to a client then. The client prepares the request and spins until it is due.
const (
	ahead      = 150 * time.Microsecond // the longest time between giving an operation to a client and its due time
	spin       = 80 * time.Microsecond  // how long before the due time the pacer stops sleeping and spins, if it has not given the operation away yet
	longest    = 20 * time.Millisecond  // the longest sleep: bounds how late the end of the phase is noticed
	checkEvery = 64                     // turns of the spin between checks of the context
)

type pacer struct {
	d    *driver
	last int64 // when the previous operation was due
}

func newPacer(d *driver, start int64) *pacer {
	runtime.LockOSThread()
	setExactSleep(true)
	return &pacer{d: d, last: start}
}

func (p *pacer) close() {
	setExactSleep(false)
	runtime.UnlockOSThread()
}

// until returns true when it is time to give a client the operation that is due t nanoseconds after the run's zero, and false if ctx has ended.
func (p *pacer) until(ctx context.Context, t int64) bool {
	lead := headStart(time.Duration(t - p.last))
	p.last = t
	for {
		left := time.Duration(t-p.d.now()) - max(lead, spin)
		if left <= 0 {
			break
		}
		sleepThread(min(left, longest))
		if ctx.Err() != nil {
			return false
		}
	}
	for i := 0; p.d.now() < t-int64(lead); i++ {
		if i%checkEvery == 0 && ctx.Err() != nil {
			return false
		}
	}
	return ctx.Err() == nil
}

// headStart is how long before the due time a client gets an operation. gap is the time since the previous operation was due. The result is at most
// half of it, so that no two clients spin at once.
func headStart(gap time.Duration) time.Duration { return min(ahead, gap/2) }
