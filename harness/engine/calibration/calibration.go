// Package calibration holds what the stages of a test have found out about a service.
//
// A stage begins with one Calibration, which does not change while it runs. What the stage finds out goes into the
// calibration of later stages.
package calibration

import (
	"cmp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/jobs"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Calibration holds for each testbed of a service. Nobody may change what it points to. The zero value knows nothing.
type Calibration struct {
	// The check finds these.
	Serving       Serving
	Way           *renewal.Way    // nil before the first requests
	Waits         operation.Waits // a later stage may lengthen them
	RefusesReplay int             // the status for a completed key, if the target file does not state it; 0 for none
	FailsOpen     bool            // it works on without its key store, and the target file does not say whether it may
	Work          *Work           // nil before the controls
	Check         *Check          // nil before its end, and if the stages cannot share testbeds
	Assumed       []string        // of invented answers
	LosesSetup    bool            // after a restart, a request works only with a new setup. So no stage kills the server

	// Proved are the checks by which the route has failed, although they cost no work. No later failure of one needs a replay.
	Proved []string

	// The searches for orders find these.
	Explored        *Explored  // nil before the first schedule
	Idle            *jobs.Idle // nil unless the request leaves no work to the workers and queues of its service
	WatchedVisitors bool       // see measure.WatchVisitors
	OtherClients    string     // says that they send the same request, so that no execution can be counted
	OrderedAll      bool       // the search among duplicates has passed, and no work lies outside its steps
	InProgress      []string   // see contract.Meanings
	KeepsWaiting    bool       // a duplicate was told to wait
	RepeatsError    bool       // the error that a repetition gets has outlasted the time of a recovery
	LastingRefusals []string   // answers that a key has kept after its success

	// HasLimit says that two different requests have raced with room for one.
	HasLimit bool

	// The crash points find these.
	Struck       []string      // the names of the points that have run
	StruckWork   []Sender      // whose steps those have struck
	LeftOpen     bool          // a key got no final answer
	WaitedInVain bool          // for a claim to expire
	ClaimLasts   time.Duration // in real time; 0 if no key has waited for long
	Takeover     time.Duration // from a request until a retry took over its key; 0 if no claim has expired
	Recovered    time.Duration // the longest from a killed request with several commits until the success of its retry
	ClaimsAge    bool          // a retry has taken over a key whose times the test had set back
	StruckAll    bool          // they have reached all of the work, and left no open key in doubt
}

// Sender is an actor of the crash points, with a store that it uses.
type Sender struct {
	Actor int
	Store schedule.Store
}

// SenderOf returns that of a step.
func SenderOf(s schedule.Step) Sender { return Sender{s.Actor, s.Store} }

// OfPoints says where the usual crash points have struck.
func OfPoints(r schedule.CrashResult) (news Calibration) {
	for _, p := range r.Points {
		news.Struck = append(news.Struck, schedule.NameOf(p))
		news.StruckWork = schedule.AddNew(news.StruckWork, SenderOf(r.Steps[p.Step-1]))
	}
	return news
}

// Serving is what the first requests show of a service.
type Serving struct {
	StartTook   time.Duration // with its stores, and the migrations that each stage runs again
	RequestTook time.Duration // under a new key
	OtherStores bool          // it is connected to a store that the target file does not name
	Stepless    bool          // it uses a store inside itself, or none
	SilentStart bool          // a new server has sent nothing to a store before its first request
}

// Work is what the controls of the check have changed, and how each change was judged.
type Work struct {
	Decisive bool // it is doubled so plainly that no search is needed
	Facts    effect.Facts
	Ledger   result.Ledger
	Effects  []duty.Effect
	Delays   []string     // see duty.Execution
	Timers   speed.Timers // of the project's own code, that still run after the controls

	Scheduler bool // the project shows one that may run, and whose jobs are not among the Timers

	Generated delta.Generated // the values that differ between two runs of the request
}

// Check lets a stage use a testbed without controls of its own.
type Check struct {
	Controls controls.Set      // what single requests change, and what the idle service does
	Meanings contract.Meanings // of the answers
	Pace     scenarios.Pace
	Doubled  []string       // see service.Client
	Unused   []fault.Target // stores to which the service has sent nothing meanwhile
}

// Explored is what an exploration finds out before its first schedule. Its controls differ from those of the check: all
// their keys have the same amounts, and jobs work one at a time.
type Explored struct {
	Stage       *explore.Stage // knows the jobs
	Jobs        jobs.Found
	InTurn      bool // each key needs other numbers, because the service accepts the same only once
	Meanings    contract.Meanings
	Controls    controls.Set
	SharedCalls []evidence.Call
}

// With returns the calibration with what a stage has found out. A repeated check replaces the first one.
func (c Calibration) With(news Calibration) Calibration {
	return Calibration{
		Serving:       cmp.Or(news.Serving, c.Serving),
		Way:           cmp.Or(news.Way, c.Way),
		Waits:         c.Waits.With(news.Waits),
		RefusesReplay: cmp.Or(news.RefusesReplay, c.RefusesReplay),
		FailsOpen:     c.FailsOpen || news.FailsOpen,
		Work:          cmp.Or(news.Work, c.Work),
		Check:         cmp.Or(news.Check, c.Check),
		Assumed:       union(c.Assumed, news.Assumed),
		LosesSetup:    c.LosesSetup || news.LosesSetup,

		Explored:        cmp.Or(c.Explored, news.Explored),
		Idle:            cmp.Or(c.Idle, news.Idle),
		WatchedVisitors: c.WatchedVisitors || news.WatchedVisitors,
		OtherClients:    cmp.Or(c.OtherClients, news.OtherClients),
		OrderedAll:      c.OrderedAll || news.OrderedAll,
		InProgress:      union(c.InProgress, news.InProgress),
		KeepsWaiting:    c.KeepsWaiting || news.KeepsWaiting,
		RepeatsError:    c.RepeatsError || news.RepeatsError,
		LastingRefusals: union(c.LastingRefusals, news.LastingRefusals),

		Proved:   union(c.Proved, news.Proved),
		HasLimit: c.HasLimit || news.HasLimit,

		Struck:       union(c.Struck, news.Struck),
		StruckWork:   schedule.AddNew(slices.Clip(c.StruckWork), news.StruckWork...),
		LeftOpen:     c.LeftOpen || news.LeftOpen,
		WaitedInVain: c.WaitedInVain || news.WaitedInVain,
		ClaimLasts:   max(c.ClaimLasts, news.ClaimLasts),
		Takeover:     max(c.Takeover, news.Takeover),
		Recovered:    max(c.Recovered, news.Recovered),
		ClaimsAge:    c.ClaimsAge || news.ClaimsAge,
		StruckAll:    c.StruckAll || news.StruckAll,
	}
}

func union(known, news []string) []string { return schedule.AddNew(slices.Clip(known), news...) }

// Complete returns a target as if its file had the lines that the check has measured or recommends. So accepting them
// needs no new test.
func (c Calibration) Complete(t target.Target) target.Target {
	if c.RefusesReplay != 0 {
		t.Contract.Replay.Does = string(contract.Refuses)
		t.Contract.Replay.Status = []int{c.RefusesReplay}
	}
	if c.FailsOpen {
		t = target.FailingOpen(t)
	}
	return c.Waits.Complete(t)
}

// AtRealSpeed returns the calibration without short sleeps.
func (c Calibration) AtRealSpeed() Calibration {
	shortened := c.Waits.Sleeps.Assumption()
	c.Assumed = slices.DeleteFunc(slices.Clone(c.Assumed), func(line string) bool { return line == shortened })
	c.Waits.Sleeps = nil
	return c
}

// Renewal says how the operations are made.
func (c Calibration) Renewal() renewal.Way { return *cmp.Or(c.Way, &renewal.Way{}) }

// ClaimEnds reports whether a claim was seen to keep duplicates out, and to let a retry in after a crash. On a busy
// machine it may have ended before the first retry came.
func (c Calibration) ClaimEnds() bool { return c.Takeover > 0 || c.KeepsWaiting && c.Recovered > 0 }

// Effects are those of one execution; none before the controls.
func (c Calibration) Effects() []duty.Effect { return cmp.Or(c.Work, &Work{}).Effects }

// Decided reports whether the controls of the check end the test.
func (c Calibration) Decided() bool { return c.Work != nil && c.Work.Decisive }

// Timers are those that the project's own code has set; none before the controls.
func (c Calibration) Timers() speed.Timers { return cmp.Or(c.Work, &Work{}).Timers }

// TicksWithin is how long a watch for the next tick of a timer may take. It is 0 if no timer is known, or if the restart
// before that watch would end the setup.
func (c Calibration) TicksWithin() time.Duration {
	switch {
	case c.Work == nil, c.LosesSetup:
		return 0
	case c.Work.Scheduler:
		return time.Minute
	}
	return c.Timers().FireWithin()
}

// HasTimers reports whether the check has seen a timer, or cannot rule out a scheduler.
func (c Calibration) HasTimers() bool {
	return c.Work != nil && c.Work.Scheduler || len(c.Timers()) > 0
}
