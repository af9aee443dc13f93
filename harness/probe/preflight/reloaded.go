package preflight

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/target"
)

// This file has what differs for a check on processes that have seen other data.

// ErrNeedsNewProcesses says that their memory may explain why a check has not passed.
var ErrNeedsNewProcesses = errors.New("the check needs new processes")

// beginReloaded compares the replay again, also if an earlier check has found it faithful.
func (c *targetCheck) beginReloaded() {
	c.reloaded = true
	if c.replay != nil {
		c.replay.Difference = nil
	}
}

// needsNewProcesses reports whether their memory may explain how the check has gone. Then it must repair nothing.
func (c *targetCheck) needsNewProcesses() bool {
	return c.replay.isOpen() || c.failed && !c.hasEnough || c.showsMemory()
}

// Forgetting returns a function that takes back what the next check notes in its target and its replay, which may be nil.
func Forgetting(t target.Target, r *Replay) (forget func()) {
	if r == nil {
		return func() { forgetWay(t) }
	}
	before := r.Difference
	return func() {
		forgetWay(t)
		r.Difference = before
	}
}
