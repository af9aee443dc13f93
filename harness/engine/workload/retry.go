package workload

import (
	"math/rand/v2"
	"time"
)

// Wait is the time between the end of attempt n (from 1) of an operation and the next attempt. The seed decides the jitter. retryAfter is the time
// that the server asked for; it can only lengthen the wait, up to Cap.
func (r Retry) Wait(seed uint64, op int64, n int, retryAfter time.Duration) time.Duration {
	wait := r.Base.Std()
	if r.Backoff == Exponential {
		ceiling := r.bound(wait << min(n-1, 20))
		rnd := rand.New(rand.NewPCG(seed, uint64(op)<<16|uint64(n)))
		wait = time.Duration(rnd.Float64() * float64(ceiling))
	}
	if r.RetryAfter {
		wait = max(wait, retryAfter)
	}
	return r.bound(wait)
}

// bound applies Cap, which is an hour by default.
func (r Retry) bound(d time.Duration) time.Duration {
	limit := r.Cap.Std()
	if limit == 0 {
		limit = time.Hour
	}
	if d < 0 || d > limit { // a shift may have overflowed
		return limit
	}
	return d
}
