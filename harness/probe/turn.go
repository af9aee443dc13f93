package probe

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Turn is what one run of a stage gets.
type Turn struct {
	// Known is what the stages had found out when this one began.
	Known calibration.Calibration
	// Target is that of the test, completed by Known.
	Target target.Target

	StageName string
	Dir       string
	Progress  run.Progress
	MayShare  bool        // it may borrow a testbed that other stages use too
	Covered   bool        // the stage that CoveredBy names is a part of the test, and has left no doubt so far
	HasFailed bool        // an earlier stage of the route has
	Last      func() bool // no other stage is still to begin
	Rests     func()      // is told of a long wait, and may be nil

	// Test.Play sets the rest.
	Pool *pool.Pool
	// Learn adds something to the calibration of the stages that begin after this one has ended.
	Learn func(calibration.Calibration)
	// Repair ends the stage with a Setback, and reports whether the test takes that.
	Repair func([]preflight.Repair) bool
	offer  func()
	ranOut func(why string)
}

// reuses reports whether traffic can rely on the controls of the check.
func (t Turn) reuses() bool { return t.MayShare && t.Known.Check != nil }

// Traffic is the lease that a stage asks for to send requests. plan tells its keys from those of other stages.
func (t Turn) Traffic(plan uint64) pool.Traffic {
	return pool.Traffic{Target: t.Target, Known: t.Known, Dir: t.Dir, Plan: plan, Own: !t.reuses()}
}

var errNoWork = errors.New("the check has not shown which changes are work")
