package calibration

import "sync"

// Collector joins what several goroutines find out. The zero value is ready for use.
type Collector struct {
	mu    sync.Mutex
	known Calibration
}

// Add leaves each earlier Snapshot as it is.
func (c *Collector) Add(news Calibration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known = c.known.With(news)
}

// Snapshot returns all that was added so far.
func (c *Collector) Snapshot() Calibration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known
}
