package stages

import (
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// If the testbed of the check has attached all that the target file lacks, the check runs to its end. After a pass, the
// test writes those lines and plans the other stages. They get the result of that check, and its testbed.

// lacksOnlyLines reports whether there are such lines, and no other lack.
func (t *Test) lacksOnlyLines() bool {
	n := target.LacksInPlace(t.o.Target)
	lacks, _ := preflight.Lacks(t.o.Target) // an error leaves none
	return n > 0 && n == len(lacks)
}

// keepCheck takes the final result of a check after which the test is planned again.
func (r *round) keepCheck(check *turn) {
	hasPassed := check.exit == verdict.ExitHeld && check.err == nil && !check.Outside
	if hasPassed && r.lacksOnlyLines() && !r.setback.Setback.Exists() && r.known.Snapshot().Check != nil {
		r.finished.inPlace = check
	}
}

// planInPlace plans the test for the target with those lines.
func (t *Test) planInPlace(written target.Target) error {
	testbeds := t.shared.Pool
	t.o.Target = target.Continuing(t.o.Target, written)
	err := t.plan()
	t.shared.Pool = testbeds
	return err
}
