package exploration

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/controls"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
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

// Join returns the options for an exploration of the series, which OpenTemporaryExploration opens.
func (s *Series) Join(o ExploreOptions) ExploreOptions {
	o = s.Apart(o)
	o.series, o.explored = s, s.Known.Explored
	return o
}

// Apart is Join for an exploration that needs a testbed of its own.
func (s *Series) Apart(o ExploreOptions) ExploreOptions {
	o.pool, o.known, o.learn, o.ranOut = s.Pool, s.Known, s.Learn, s.RanOut
	o.tell, o.findsAll = s.Tell, s.FindsAll
	o.proved = s.Known.Proved
	o.keysStick = slices.Contains(o.proved, "recovers") && !s.FindsAll
	return o
}

// TestbedOptions open a testbed that the explorations of the series can borrow.
func (s *Series) TestbedOptions(o ExploreOptions) (testbed.Options, error) {
	return newExploration(s.Join(o)).testbedOptions()
}

// learn keeps something for the rest of the exploration, and for later stages.
func (x *system) learn(news calibration.Calibration) {
	x.known.Add(news)
	if x.opts.learn != nil {
		x.opts.learn(news)
	}
}

func (x *Exploration) keepCalibration() {
	x.explored = &calibration.Explored{
		Stage: x.stage, Jobs: x.jobs.Found(), InTurn: x.inTurn,
		Meanings: x.contract.Meanings, Controls: x.controls.Set(), SharedCalls: x.facts.SharedCalls,
	}
	news := calibration.Calibration{Waits: x.ops.Waits()}
	if x.opts.series != nil && !x.opts.memory && x.opts.Requests > 1 { // fewer processes show fewer instances of a job
		news.Explored = x.explored
	}
	x.learn(news)
}

// check is nil on a testbed of its own, which makes a stage independent of the others.
func (x *system) check() *calibration.Check {
	if x.opts.series == nil {
		return nil
	}
	return x.known.Snapshot().Check
}

// checked are the controls of the check; none without one.
func (x *system) checked() controls.Set {
	if c := x.check(); c != nil {
		return c.Controls
	}
	return controls.Set{}
}

// hasAmounts reports whether the request has numbers or choices. The check varies them, and an exploration does not.
func (x *sender) hasAmounts() bool {
	sent := func(turn int) string {
		r, headers := x.bed.Target.Sent(x.endpoint, target.Usual, "key", target.Values{Key: "key", Turn: turn}, x.headers(x.bed.Accounts.Users[0].ID))
		return fmt.Sprint(r, headers)
	}
	return sent(1) != sent(2)
}

// errUsed says that an exploration could not begin on a testbed that another probe has used.
var errUsed = errors.New("the testbed was used before")

// openInSeries is OpenExploration, which tries a new testbed if a used one does not do.
func openInSeries(ctx context.Context, o ExploreOptions) (*Exploration, error) {
	o.unused = o.explored != nil && o.explored.InTurn
	x, err := OpenExploration(ctx, o)
	if errors.Is(err, errUsed) {
		o.unused = true
		return OpenExploration(ctx, o)
	}
	return x, err
}

// noteResult keeps other probes from a testbed after an error, and from its data after a finding, or after a doubt that
// may be an open key.
func (x *system) noteResult(violations int, doubts verdict.Doubts, err error) {
	x.spoilt = x.spoilt || err != nil
	x.changed = x.changed || violations > 0 || !pool.LeaveNothing(doubts.All())
}

// stateOfTestbed says how the exploration leaves its testbed.
func (x *Exploration) stateOfTestbed(ctx context.Context) pool.State {
	if x.aim != noFaults {
		x.lease.NoteFaults()
	}
	switch {
	case x.lease == nil, !x.lease.Shared, x.spoilt, x.keeper.Record().Hung, ctx.Err() != nil:
		return pool.Spoilt
	case x.aim == atRequests && x.ops.Traits().HasBackgroundWork && !x.hasNoJobLeft(ctx): // a job may come again when its lease ends
		return pool.Spoilt
	case x.changed:
		return pool.Changed
	case len(x.opts.Together) > 0:
		return x.stateAfterPairs(ctx)
	case x.aim == noFaults:
		return pool.Working
	case x.settled:
		return pool.Recovered
	}
	return pool.Struck
}

// stateAfterPairs puts the data back if it can.
func (x *Exploration) stateAfterPairs(ctx context.Context) pool.State {
	rivals := x.opts.rivals
	switch {
	case rivals == nil, len(rivals.Rivals) > 0, x.check() == nil, x.ops.Traits().HasBackgroundWork, !x.pins.HandBack(ctx):
		return pool.Changed
	case x.ops.Traits().Exclusive:
		return pool.Working
	}
	return pool.Rewound
}

// hasNoJobLeft reports whether queues show all background work, and are empty.
func (x *Exploration) hasNoJobLeft(ctx context.Context) bool {
	return x.stage.OnlyConsumes() && x.bed.Attached().Jobs.Losing() == "" && x.bed.Backlog(ctx) == 0
}

// isShort reports whether the exploration shares its testbed in a short test.
func (x *system) isShort() bool { return x.opts.series != nil && x.opts.series.Short }

// resumes reports whether the exploration goes on where an earlier one of its route has ended: that one has measured
// the request, and each server has served it since.
func (x *system) resumes() bool {
	known := x.opts.explored
	return x.isShort() && known != nil && x.lease.Used && !known.Stage.Stepless()
}

// NoteOrdered takes the result of the whole search among duplicates.
func NoteOrdered(x *Exploration, r schedule.Result) {
	x.learn(calibration.Calibration{OrderedAll: r.Exit() == verdict.ExitHeld && x.reachesAll()})
}
