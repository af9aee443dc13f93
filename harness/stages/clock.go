package stages

import (
	"cmp"
	"time"
)

// clock has the time of a test, or of one of several routes.
type clock struct {
	limit  time.Duration // of the user; 0 for none
	whole  *clock        // of the whole test; nil unless this is the clock of one of several routes
	began  time.Time     // later by the time that the test has waited for the user, for downloads, or for other routes
	paused time.Time     // when the route has last ended a tier
}

func (c *clock) budget() time.Duration { return cmp.Or(c.limit, RouteTime) }

func (c *clock) took() time.Duration { return time.Since(c.began) }

// isOver reports whether the user's limit is used up.
func (c *clock) isOver() bool { return c.limit > 0 && c.took() >= c.limit }

// deadline is that of the whole test if the user has given it a limit.
func (c *clock) deadline() time.Time {
	if c.whole != nil && c.whole.limit > 0 {
		return c.whole.deadline()
	}
	return c.began.Add(c.budget())
}

// without runs what counts neither towards the limit nor towards the time of the test.
func (c *clock) without(do func()) {
	began := time.Now()
	do()
	c.began = c.began.Add(time.Since(began))
}

// resume begins a tier. The time since the last one has gone to other routes.
func (c *clock) resume() (pause func()) {
	if c.whole != nil && !c.paused.IsZero() {
		c.began = c.began.Add(time.Since(c.paused))
	}
	return func() { c.paused = time.Now() }
}
