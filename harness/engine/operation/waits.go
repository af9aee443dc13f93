package operation

import (
	"cmp"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Waits is what holds for all runners of a service, also for those that send their own controls.
type Waits struct {
	Effects        time.Duration // the value of effects_within that the target file lacks; 0 if it lacks none
	NothingFollows bool          // an answer promises work, and the longest wait has shown none
	AwaitedLatest  bool          // work for a worker was expected, and has had the longest wait
	Silent         bool          // the service has sent and changed nothing for a Tick after its first answer
	QueuesNothing  bool          // the controls have added no job
	Prompt         bool          // nor has any of their work followed its answer
	Sleeps         speed.Sleeps  // that are shortened
	Pollers        []string      // see speed.Control

	Allowance int              // the requests that a server process takes until its rate limit; 0 if none was met
	Limits    *ratelimit.Watch // of the stage; nil if its requests can only wait for a limit
	Usual     *duty.Usual      // the changes of one operation, with which package measure notices a full quota
}

// With joins two measurements.
func (w Waits) With(other Waits) Waits {
	if len(other.Sleeps) > 0 {
		w.Sleeps = other.Sleeps
	}
	if len(other.Pollers) > 0 {
		w.Pollers = other.Pollers
	}
	w.QueuesNothing = w.QueuesNothing || other.QueuesNothing
	w.Prompt = w.Prompt || other.Prompt
	w.Effects = max(w.Effects, other.Effects)
	w.NothingFollows = w.NothingFollows || other.NothingFollows
	w.AwaitedLatest = w.AwaitedLatest || other.AwaitedLatest
	w.Silent = w.Silent || other.Silent
	w.Allowance = ratelimit.Smaller(w.Allowance, other.Allowance)
	w.Limits = cmp.Or(w.Limits, other.Limits)
	w.Usual = cmp.Or(w.Usual, other.Usual)
	return w
}

// Complete returns a target as if its file stated the wait.
func (w Waits) Complete(t target.Target) target.Target { return target.WithEffects(t, w.Effects) }

func (r *runner) Waits() Waits {
	expected := r.work.Expected()
	return Waits{
		Effects: expected.Effects, NothingFollows: expected.NothingFollows, Silent: expected.Silent, Sleeps: r.speed.Sleeps,
		Allowance: r.rateLimit.Allowance, Limits: r.rateLimit.Watch, Usual: r.usual, AwaitedLatest: r.awaitedLatest,
		QueuesNothing: expected.QueuesNothing, Prompt: r.speed.Prompt, Pollers: r.speed.Pollers,
	}
}

func (r *runner) Expect(news Waits) {
	w := r.Waits().With(news)
	r.work.Expect(wait.Expected{Effects: w.Effects, NothingFollows: w.NothingFollows, Silent: w.Silent, QueuesNothing: w.QueuesNothing})
	r.rateLimit.Allowance, r.rateLimit.Watch = w.Allowance, w.Limits
	r.speed.Sleeps, r.speed.Pollers, r.speed.Prompt = w.Sleeps, w.Pollers, w.Prompt
	r.usual, r.awaitedLatest = w.Usual, w.AwaitedLatest
}

func (r *runner) Adopt(t wait.Timing) { r.work.Adopt(t) }

func (r *runner) Shorten(short speed.Sleeps) error {
	r.speed.Sleeps = short
	return r.setSpeed(WarmUp)
}
