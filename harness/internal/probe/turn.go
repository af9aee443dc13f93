package probe

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Turn is what one run of a stage gets.
type Turn struct {
	// Known is what the stages had found out when this one began.
	Known calibration.Calibration
	// Target is that of the test, completed by Known.
	Target target.Target
	// Learn adds something to the calibration of the stages that begin later.
	Learn func(calibration.Calibration)
	// AfterCheck is for a stage that explores, which may begin beside the check. See exploration.Series.
	AfterCheck func(context.Context) calibration.Calibration

	// Test.Play sets these.
	Pool   *pool.Pool
	ranOut func(why string)

	StageName   string
	Dir         string
	Progress    run.Progress
	MayShare    bool        // it may borrow a testbed that other stages use too
	MayReload   bool        // or one whose processes have seen other data
	MayPostpone bool        // see Outcome.Postponed
	Covered     bool        // the stage that CoveredBy names is a part of the test, and has left no doubt so far
	KeysStick   bool        // see exploration.Series
	Testbeds    int         // how many may share the crash points
	Wide        func() bool // a search may open a second testbed
	Last        func() bool // no other stage is still to begin
	UnderWay    func()      // tells the runner that a search is past its first orders

	// Rests is that of exploration.Series.
	Rests func(wait context.Context)
}

// reuses reports whether traffic can rely on the controls of the check.
func (t Turn) reuses() bool { return t.MayShare && t.Known.Check != nil }

// Traffic is the lease that a stage asks for to send requests. plan tells its keys from those of other stages.
func (t Turn) Traffic(plan uint64) pool.Traffic {
	return pool.Traffic{Target: t.Target, Known: t.Known, Dir: t.Dir, Plan: plan, Own: !t.reuses()}
}
