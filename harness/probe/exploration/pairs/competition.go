package pairs

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
)

// Competition says which requests race, and what their work is.
type Competition struct {
	compete.Options
	NotWork []string      // places that are not compared, beside those of the target file
	Check   *effect.Model // knows the records of job libraries
}

// isJobRecord is false for nil.
func (c *Competition) isJobRecord(change effect.Change) bool {
	return c != nil && c.Check.IsJobRecord(change)
}

// isWork reports whether the check has seen each execution send a call or a message, and no repetition. A message to a
// queue of the service is no work, but what its consumer does is. It is false for nil.
func (c *Competition) isWork(p effect.Place) bool {
	if c == nil || p.In(c.NotWork) || slices.Contains(c.Check.Controls().Declared.OwnQueues, p.Table) {
		return false
	}
	return slices.ContainsFunc(c.Check.UsualWork(), func(work effect.Place) bool { return work.Table == p.Table })
}
