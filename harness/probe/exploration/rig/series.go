package rig

import (
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Series is what a stage of a test gives to its explorations. Those of duplicates borrow their testbeds, and the first
// one calibrates for the others.
type Series struct {
	Pool  *pool.Pool
	Known calibration.Calibration
	// Learn takes what the explorations find out for later stages.
	Learn func(calibration.Calibration)
	// RanOut is told, in a sentence, that the service takes no more operations.
	RanOut func(why string)
	// Tell shows a line while the exploration goes on, unless one about the same was shown. It may be nil.
	Tell func(about, line string)
	// Rests is told that the exploration begins a long wait. It may be nil.
	Rests func()
	// FindsAll lets a search keep its whole budget after a finding.
	FindsAll bool
	// Short says that the explorations are part of a short test.
	Short bool
	// OwesRestart reports whether this route shows what a start does to finished work. One does that for the whole
	// service. It is nil for a single route.
	OwesRestart func() bool
}

// Join returns the options for an exploration of the series, which OpenTemporary opens.
func (s *Series) Join(o Options) Options {
	o = s.Apart(o)
	o.series, o.explored = s, s.Known.Explored
	return o
}

// Apart is Join for an exploration that needs a testbed of its own.
func (s *Series) Apart(o Options) Options {
	o.pool, o.known, o.learn, o.ranOut = s.Pool, s.Known, s.Learn, s.RanOut
	o.tell, o.findsAll = s.Tell, s.FindsAll
	o.proved = s.Known.Proved
	o.keysStick = slices.Contains(o.proved, "recovers") && !s.FindsAll
	return o
}

// Learn keeps something for the rest of the exploration, and for later stages.
func (x *system) Learn(news calibration.Calibration) {
	x.Known.Add(news)
	if x.Opts.learn != nil {
		x.Opts.learn(news)
	}
}

func (x *Rig) keepCalibration() {
	x.explored = &calibration.Explored{
		Stage: x.Stage, Jobs: x.Jobs.Found(), InTurn: x.InTurn,
		Meanings: x.Contract.Meanings, Controls: x.controls.Set(), SharedCalls: x.Facts.SharedCalls,
	}
	news := calibration.Calibration{Waits: x.Ops.Waits()}
	if x.Opts.series != nil && !x.Opts.memory && x.Opts.Requests > 1 { // fewer processes show fewer instances of a job
		news.Explored = x.explored
	}
	x.Learn(news)
}

// Check is nil on a testbed of its own, which makes a stage independent of the others.
func (x *system) Check() *calibration.Check {
	if x.Opts.series == nil {
		return nil
	}
	return x.Known.Snapshot().Check
}

// checked are the controls of the check; none without one.
func (x *system) checked() controls.Set {
	if c := x.Check(); c != nil {
		return c.Controls
	}
	return controls.Set{}
}

// HasAmounts reports whether the request has numbers or choices. The check varies them, and an exploration does not.
func (x *sender) HasAmounts() bool {
	sent := func(turn int) string {
		r, headers := x.Bed.Target.Sent(x.Endpoint, target.Usual, "key", target.Values{Key: "key", Turn: turn}, x.Headers(x.Bed.Accounts.Users[0].ID))
		return fmt.Sprint(r, headers)
	}
	return sent(1) != sent(2)
}

// IsShort reports whether the exploration shares its testbed in a short test.
func (x *system) IsShort() bool { return x.Opts.series != nil && x.Opts.series.Short }

// Resumes reports whether the exploration goes on where an earlier one of its route has ended: that one has measured
// the request, and each server has served it since.
func (x *system) Resumes() bool {
	known := x.Opts.explored
	return x.IsShort() && known != nil && x.Lease.Used && !known.Stage.Stepless()
}

// Series is nil unless the rig shares its testbed with the other stages of a test.
func (x *system) Series() *Series { return x.Opts.series }

func (x *system) InSeries() bool { return x.Opts.series != nil }

// FindsAll is Series.FindsAll.
func (x *system) FindsAll() bool { return x.Opts.findsAll }

// KeysStick reports whether the route has failed since a key got no final answer.
func (x *system) KeysStick() bool { return x.Opts.keysStick }

// errUsed says that an exploration could not begin on a testbed that another probe has used.
var errUsed = errors.New("the testbed was used before")
