package measure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file looks for the work of a request that has changed nothing so far.

// longestHurried is the longest timer that ends within the time of the latest work once it is shortened.
const longestHurried = 30 * time.Minute

// asksAboutLateWrite waits for a change, and leaves a question if one comes. Timers that the requests have left behind
// may run for longer than that wait, so one more request gets short ones.
func asksAboutLateWrite(ctx context.Context, r operation.Runner, before *effect.Model, fresh func() operation.Operation) bool {
	timers := pendingTimers(r)
	if len(timers) > 0 {
		short := r.Waits().Sleeps
		defer func() { _ = r.Shorten(short) }() // the next operation sets the speed too, and reports the error
		err := sendHurried(ctx, r, fresh(), timers)
		if err != nil {
			r.Observer().Missing(fmt.Sprintf("the test could not see what follows the timer of %v: %v", timers, err))
			return true
		}
	}
	if lastChange(ctx, r, before, wait.Latest, 0) == 0 {
		return false
	}
	when, within := "some seconds later", 2*wait.Latest
	if len(timers) > 0 {
		when, within = fmt.Sprintf("when the test had shortened its timer of %v", timers), timers.Total()+wait.Latest
	}
	r.Observer().Missing(fmt.Sprintf("the %s changes nothing at first, but the stores changed %s. If that is its work, write effects_within: %v",
		r.Testbed().Target.Words().Request, when, within))
	return true
}

// pendingTimers lists, once for each site, those that the wait for the latest work may miss.
func pendingTimers(r operation.Runner) (timers speed.Sleeps) {
	for _, e := range testbed.Preloads(r.Testbed()).Pending(r.Traits().SleepsFrom) {
		if e.Lasts > wait.Latest && e.Lasts <= longestHurried && !slices.Contains(timers.Sites(), e.Site) {
			timers = append(timers, speed.Sleep{Site: e.Site, Lasts: e.Lasts})
		}
	}
	return timers
}

// sendHurried sends an operation in a window of its own, with some more timers shortened.
func sendHurried(ctx context.Context, r operation.Runner, o operation.Operation, timers speed.Sleeps) error {
	if err := r.Begin(ctx, operation.Control, o.Prepare); err != nil {
		return err
	}
	if err := r.Shorten(slices.Concat(r.Waits().Sleeps, timers)); err != nil {
		return err
	}
	_, _ = o.Send(ctx) // a timer may be a time-out of the request, which then fails
	return ctx.Err()
}

// Timers lists the timers of the project's own code that run now.
func Timers(r operation.Runner) speed.Timers {
	return testbed.Preloads(r.Testbed()).Running(time.Now())
}
