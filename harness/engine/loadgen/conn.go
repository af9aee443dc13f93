package loadgen

import (
	"sync"

	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

// connSet knows the open connections, so that the end of a run can interrupt every read and write.
type connSet struct {
	mu   sync.Mutex
	live map[*http1.Conn]struct{}
	over bool
}

func (r *connSet) add(c *http1.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.live == nil {
		r.live = map[*http1.Conn]struct{}{}
	}
	r.live[c] = struct{}{}
	if r.over {
		c.Interrupt()
	}
}

func (r *connSet) close(c *http1.Conn) {
	r.mu.Lock()
	delete(r.live, c)
	r.mu.Unlock()
	_ = c.Close() // an error changes nothing that was recorded
}

// interrupt makes every read and write return at once.
func (r *connSet) interrupt() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.over = true
	for c := range r.live {
		c.Interrupt()
	}
}
