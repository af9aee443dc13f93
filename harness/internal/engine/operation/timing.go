package operation

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// This file says how long work may take where no fact shows its end.

const (
	moment = 10 * time.Millisecond   // after an answer, in which a write arrives that nobody waits for
	tick   = 1200 * time.Millisecond // long enough for a job that runs every second
	latest = 8 * time.Second         // after an answer, until which undeclared work is looked for
)

// timing is what a runner has measured.
type timing struct {
	waits        Waits
	measured     time.Duration // from an answer to the last change of its request
	hiddenWorker bool          // nothing shows the end of a worker's work
	late         atomic.Bool   // the evidence of an execution was not there at its answer
}

// Waits is what holds for all runners of a service, also for those that send their own controls.
type Waits struct {
	Effects        time.Duration // the value of effects_within that the target file lacks; 0 if it lacks none
	NothingFollows bool          // an answer promises work, and the longest wait has shown none
	Sleeps         Sleeps        // that are shortened

	Allowance int         // the requests that a server process takes until its rate limit; 0 if none was met
	Limits    *LimitWatch // of the stage; nil if its requests can only wait for a limit
	Usual     *duty.Usual // see CheckQuota
}

// With joins two measurements.
func (w Waits) With(other Waits) Waits {
	if len(other.Sleeps) > 0 {
		w.Sleeps = other.Sleeps
	}
	w.Effects = max(w.Effects, other.Effects)
	w.NothingFollows = w.NothingFollows || other.NothingFollows
	w.Allowance = min(cmp.Or(w.Allowance, other.Allowance), cmp.Or(other.Allowance, w.Allowance))
	w.Limits = cmp.Or(w.Limits, other.Limits)
	w.Usual = cmp.Or(w.Usual, other.Usual)
	return w
}

// Complete returns a target as if its file stated the wait.
func (w Waits) Complete(t target.Target) target.Target { return target.WithEffects(t, w.Effects) }

// Waits returns those that were measured or expected so far.
func (r *Runner) Waits() Waits { return r.waits }

// Expect adds the waits that another runner has measured.
func (r *Runner) Expect(w Waits) { r.waits = r.waits.With(w) }

// effects is the stated or the measured value of effects_within.
func (r *Runner) effects() time.Duration { return r.waits.Complete(r.bed.Target).Effects() }

// Timing is what a runner has measured, for the runners of other testbeds of the service.
type Timing struct {
	lag  time.Duration
	late bool
}

// Prompt reports whether all work of a request was there at its answer.
func (t Timing) Prompt() bool { return t.lag == 0 }

// Timing returns the measurements so far.
func (r *Runner) Timing() Timing { return Timing{r.lag(), r.late.Load()} }

// Adopt adds the measurements of another runner.
func (r *Runner) Adopt(t Timing) {
	r.measured = max(r.measured, t.lag)
	if t.late {
		r.NoteLate()
	}
}

// NoteLate says that the evidence of an execution was not there at its answer.
func (r *Runner) NoteLate() { r.late.Store(true) }

// lag is how long after its answer a request may still change something.
func (r *Runner) lag() time.Duration {
	lag := max(r.effects(), r.measured)
	if r.bed.Attached().Jobs.Losing() != "" { // no store shows when such a job ends
		return max(lag, 2*service.Promptly)
	}
	return lag
}

// silence is how long an operation waits after its queues are empty.
func (r *Runner) silence(p Purpose) time.Duration {
	least := time.Duration(0)
	switch {
	case p == Reference, p == Candidate:
		return r.measured
	case p == Experiment:
		return r.lag() + service.Promptly
	case p == CarefulControl && r.hiddenWorker:
		least = tick
	case p == CarefulControl:
		least = service.Promptly / 2
	case p == Control:
		least = moment
	case p == Load:
		if r.late.Load() {
			least = service.Promptly
		}
	case r.callsLate(), p == Together && len(r.bed.Target.Companions) > 0:
		least = service.Promptly
	case p == Trial && r.stage == nil: // a stage would see the steps that follow an answer
		least = moment
	}
	return max(r.lag(), least)
}

// untilEnough is the wait of an operation whose caller knows what must come.
func (r *Runner) untilEnough(p Purpose, missing func() bool) tracker.End {
	end := tracker.End{Missing: missing, Within: r.silence(p)}
	if r.Confirming() {
		end.Within += service.Promptly
	}
	if p == Candidate {
		end.AtLeast = moment
		end.Within = max(service.Promptly, r.effects())
		if r.measured > 0 || len(r.bed.Companions) > 0 { // a worker that polls may have been early by chance
			end.Within = max(end.Within, 2*tick, 3*r.measured)
		}
	}
	return end
}

// callsLate reports whether a request may make a counted call after its answer.
func (r *Runner) callsLate() bool {
	t := r.bed.Target
	return len(t.CountedCalls()) > 0 && (r.late.Load() || len(t.Companions) > 0 || r.AwaitsEffects())
}

// WorkWithin is how long a job may take to follow its request. A search with jobs needs at least so long.
func (r *Runner) WorkWithin() time.Duration { return max(tick, r.effects()) }

// AwaitsEffects reports whether the target file has effects_within, or will get that line.
func (r *Runner) AwaitsEffects() bool { return r.effects() > 0 }

// Lags reports whether only time tells that the work of a request has ended.
func (r *Runner) Lags() bool { return r.lag() > 0 }

// WorksLate reports whether work is known to follow the answers.
func (r *Runner) WorksLate() bool { return r.Lags() || r.holdsJobs() }

// loggedWithin is how long after its answer a service may log the error.
const loggedWithin = 300 * time.Millisecond

// AwaitLog gives the service the time to log the error behind its last answer.
func (*Runner) AwaitLog() { time.Sleep(loggedWithin) }

// leastAwaited is long enough for a worker that looks for work every second.
const leastAwaited = 1500 * time.Millisecond

// awaitFromNowOn makes later operations wait for work that has come so late, as effects_within does.
func (r *Runner) awaitFromNowOn(late time.Duration) {
	wait := max(leastAwaited, late+late/2+service.Promptly).Round(100 * time.Millisecond)
	if r.bed.Target.EffectsWithin == "" {
		r.Expect(Waits{Effects: wait})
	}
}

// AcceptLateness makes later operations wait for executions that were seen so late, unless the target file states a time.
func (r *Runner) AcceptLateness(seen service.Lateness) {
	if late := time.Duration(seen); late > service.Promptly {
		r.awaitFromNowOn(late)
	}
}

// CheckLateness says which line the target file needs for executions that were seen so late; "" if it needs none.
func (r *Runner) CheckLateness(seen service.Lateness) string {
	t := r.bed.Target
	if time.Duration(seen) <= max(service.Promptly, r.effects()) {
		return ""
	}
	if t.EffectsWithin == "" && r.AwaitsEffects() { // a worker that polls can be later
		r.AcceptLateness(seen)
		return ""
	}
	has := "missing"
	if r.AwaitsEffects() {
		has = t.EffectsWithin + " is too short"
	}
	return fmt.Sprintf("effects_within: %s; the execution appeared %v after the answer, as with a queue; "+
		"add this line to the target file: effects_within: %v", has, seen, seen.Enough())
}
