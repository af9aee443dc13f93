package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// This file says which duties a test has. Outcome.tick notes those that a stage has done.

// owes reports whether the test has duties, and the user has not declined one.
func (t *Test) owes(kind duty.Kind) bool {
	return (t.Short || t.Thorough) && !t.declines(kind)
}

// declines reports whether the target file names a duty under untested.
func (t *Test) declines(kind duty.Kind) bool { return slices.Contains(t.Target.Untested, string(kind)) }
