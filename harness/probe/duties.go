package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file says which duties a test has. Outcome.tick notes those that a stage has done.

func (t *Test) owesAll() bool { return target.Has(t.Target, target.AllDuties) }

// owes reports whether the test has duties, and the user has not declined one.
func (t *Test) owes(kind duty.Kind) bool {
	return (t.Short || t.Thorough) && !slices.Contains(t.Target.Untested, string(kind))
}

// owesFully reports whether a duty includes the trials that came with version 5 of target files.
func (t *Test) owesFully(kind duty.Kind) bool {
	return t.owesAll() && !slices.Contains(t.Target.Untested, string(kind))
}
