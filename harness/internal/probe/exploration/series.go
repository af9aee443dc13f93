package exploration

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/engine/controls"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Series is the explorations of duplicates in one test: the search, the search in one process, and the crash points.
// They borrow their testbeds, and the first one calibrates for the others.
type Series struct {
	// RanOut is told, in a sentence, that the service takes no more operations. It may be nil.
	RanOut func(why string)

	pool  *pool.Pool
	known atomic.Pointer[calibration]
}

// NewSeries returns a series that borrows from a pool.
func NewSeries(p *pool.Pool) *Series { return &Series{pool: p} }

// Join returns the options for an exploration of the series, which OpenTemporaryExploration opens.
func (s *Series) Join(o ExploreOptions) ExploreOptions {
	o.series, o.pool, o.ranOut = s, s.pool, s.RanOut
	return o
}

// Apart is Join for an exploration that needs a testbed of its own.
func (s *Series) Apart(o ExploreOptions) ExploreOptions {
	o.pool, o.ranOut = s.pool, s.RanOut
	return o
}

// TestbedOptions open a testbed that the explorations of the series can borrow.
func (s *Series) TestbedOptions(o ExploreOptions) (testbed.Options, error) {
	return newExploration(s.Join(o)).testbedOptions()
}

// calibration is what an exploration finds out before its first schedule. It takes the controls of the check,
// except where its own differ: all their keys have the same amounts, and jobs work one at a time.
type calibration struct {
	stage       *explore.Stage // knows the jobs
	jobs        operation.Jobs
	inTurn      bool // see sender
	meanings    contract.Meanings
	controls    controls.Set
	sharedCalls []evidence.Call
}

func (x *Exploration) keepCalibration() {
	x.calibration = &calibration{
		stage: x.stage, jobs: x.ops.Jobs(), inTurn: x.inTurn,
		meanings: x.contract.Meanings, controls: x.controls.Set(), sharedCalls: x.facts.SharedCalls,
	}
	if s := x.opts.series; s != nil && !x.opts.memory && x.opts.Requests > 1 { // fewer processes show fewer instances of a job
		s.known.CompareAndSwap(nil, x.calibration)
	}
}

// checked are the controls of the check, if one has calibrated the pool of the exploration.
func (x *system) checked() controls.Set {
	if c := x.lease.Calibration(); c != nil {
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

// openInSeries is OpenExploration with what the series knows so far. It tries a new testbed if a used one does not do.
func openInSeries(ctx context.Context, o ExploreOptions) (*Exploration, error) {
	if o.series != nil && o.known == nil {
		o.known = o.series.known.Load()
	}
	o.unused = o.known != nil && o.known.inTurn
	x, err := OpenExploration(ctx, o)
	if errors.Is(err, errUsed) {
		o.unused = true
		return OpenExploration(ctx, o)
	}
	return x, err
}

// noteResult keeps other probes from a testbed with a finding, or with a doubt that may be an open key.
func (x *system) noteResult(violations int, doubts verdict.Doubts, err error) {
	x.spoilt = x.spoilt || violations > 0 || err != nil || !pool.LeaveNothing(doubts.All())
}

// stateOfTestbed says how the exploration leaves its testbed.
func (x *Exploration) stateOfTestbed(ctx context.Context) pool.State {
	switch {
	case x.lease == nil, !x.lease.Shared, x.spoilt, x.hasHung, ctx.Err() != nil:
		return pool.Spoilt
	case !x.crashing:
		return pool.Working
	case !x.replaying && x.ops.HasBackgroundWork(): // a job may come again when its lease ends
		return pool.Spoilt
	}
	return pool.Struck
}
