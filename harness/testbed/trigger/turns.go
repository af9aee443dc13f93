package trigger

import (
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

const (
	turnLength   = 20 * time.Millisecond
	turnsForCopy = 6 // the first one may have begun before the acknowledgement
)

// turns is a clock that stands still while a process waits for a processor. A turn has passed when the process is found
// at rest, or has run for a turn's length. So a busy machine gives the process as many turns as an idle one.
type turns struct {
	look func() usage

	mu     sync.Mutex
	passed int
	looked time.Time
	used   time.Duration // at the end of the last turn
}

// usage is what the processes of a group do with the processors.
type usage struct {
	wantsToRun bool
	used       time.Duration
}

// count returns how many turns have passed. The clock advances only while somebody asks.
func (t *turns) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.looked) < turnLength {
		return t.passed
	}
	now := t.look()
	// The sum falls when a child ends.
	if t.looked = time.Now(); !now.wantsToRun || (now.used-t.used).Abs() >= turnLength {
		t.passed, t.used = t.passed+1, now.used
	}
	return t.passed
}

// usageOf reads /proc. On a system without it, each group seems to rest.
func usageOf(group int) (u usage) {
	for _, thread := range process.Threads(group) {
		u.wantsToRun = u.wantsToRun || process.WantsToRun(thread)
		u.used += time.Duration(thread.CPUTime() * float64(time.Second))
	}
	return u
}
