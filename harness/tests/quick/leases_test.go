package quick

import (
	"sync"
	"time"
)

// leaseRefusals is how many retries a claim refuses before its time begins.
const leaseRefusals = 3

// leases ends claims by the retries that they have refused. If the clock alone ended them, a busy machine could send
// its first retry too late to see the claim.
type leases struct {
	mu      sync.Mutex
	refused map[string][]time.Time
}

// refuses reports whether a claim still keeps a retry out.
func (l *leases) refuses(claim string, lasts time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	times := l.refused[claim]
	if len(times) >= leaseRefusals && time.Since(times[leaseRefusals-1]) >= lasts {
		return false
	}
	if l.refused == nil {
		l.refused = map[string][]time.Time{}
	}
	l.refused[claim] = append(times, time.Now())
	return true
}
