package confirm

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// A second process of a worker is a guess of the test. So a finding that costs work is replayed without it.

// MayRestOnTwins reports whether such processes run, and may have caused one of some violations.
func (c *Findings) MayRestOnTwins(violated ...schedule.Violation) bool {
	return len(c.trials.Shortcuts().Twinned) > 0 && slices.ContainsFunc(violated, IsCostly)
}

// IsCostly is false for a wrong answer, which no worker gives.
func IsCostly(v schedule.Violation) bool { return !invariant.Minor(v.Invariant) }

func (c *Findings) retireTwins() {
	if twinned := c.trials.Shortcuts().Twinned; len(twinned) > 0 {
		c.twinned = twinned
		c.trials.RetireTwins()
	}
}

// HasRetiredTwin reports whether a worker has only one process since a replay.
func (c *Findings) HasRetiredTwin(worker string) bool { return slices.Contains(c.twinned, worker) }

// Withhold takes a violation that all trials have left together, so that none can show it again. It reports whether
// that is only a question, since twins have run.
func (c *Findings) Withhold(v schedule.Violation) bool {
	if slices.Contains(c.proved, v.Invariant) || !IsCostly(v) {
		return false
	}
	c.retireTwins()
	if len(c.twinned) == 0 {
		return false
	}
	c.unproved = schedule.AddViolations(c.unproved, v)
	c.ofTwins = schedule.AddViolations(c.ofTwins, v)
	return true
}
