package measure

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// A watch for timers is cut into slices.
const watchSlice = 5 * time.Second

// AvoidTick waits if a full minute is near. The work of a cron job would count as that of the next operations.
func AvoidTick(ctx context.Context, operations int) error {
	next := time.Now().Truncate(time.Minute).Add(time.Minute)
	if time.Until(next) > min(watchSlice+time.Duration(operations)*2*service.Promptly, time.Minute/2) {
		return nil
	}
	return service.Pause(ctx, time.Until(next)+wait.Tick)
}

// ticksByItself is the longest timer that needs no help to fire within a watch.
const ticksByItself = 2 * time.Second

// FireTimers fires the longer timers of the project's own code once. It returns the sites of those that have not fired.
func FireTimers(ctx context.Context, r operation.Runner) (unfired []string) {
	sites, _ := Timers(r).LongerThan(ticksByItself)
	return testbed.Preloads(r.Testbed()).Fire(ctx, sites)
}

// AgeRows makes the rows that some operations have written older by a time. A second call makes them older still.
func AgeRows(ctx context.Context, r operation.Runner, sent *effect.Window, controls *effect.Model, by time.Duration) {
	if by > 0 && r.Observer().MayBackdate() {
		claims := controls.Claims(*sent, by.Round(time.Second))
		r.Observer().Backdate(ctx, claims)
		sent.Ended = append(sent.Ended, claims...)
	}
}

// LongestFired is the length of the longest timer that FireTimers fires; 0 for none.
func LongestFired(r operation.Runner) time.Duration {
	_, longest := Timers(r).LongerThan(ticksByItself)
	return longest
}

// AwaitTimers fires the timers of the project, lets real time pass, and returns what has changed in each part of it.
func AwaitTimers(ctx context.Context, r operation.Runner, atLeast time.Duration) (windows []effect.Window, watched time.Duration) {
	for _, site := range FireTimers(ctx, r) {
		r.Observer().Missing("the test could not fire the timer at " + site + ". Shorten it to 2 s with --env, or write untested: [timer]")
	}
	for ; watched < atLeast && ctx.Err() == nil; watched += watchSlice {
		windows = append(windows, rest(ctx, r, effect.Tested, watchSlice))
	}
	return windows, watched
}

// AwaitLastTick follows AwaitTimers, and returns the rest of the work of a tick that had begun.
func AwaitLastTick(ctx context.Context, r operation.Runner) effect.Window {
	r.Await(ctx, wait.Queues())
	return rest(ctx, r, effect.Tested, wait.Tick)
}

// ClockReaders lists the fired timers that have read a clock which the test cannot move.
func ClockReaders(r operation.Runner) []string { return testbed.Preloads(r.Testbed()).ClockReaders() }

// MayHideScheduler reports whether a scheduler that the project names may have jobs that FireTimers does not fire.
func MayHideScheduler(r operation.Runner) bool {
	fired, others := testbed.Preloads(r.Testbed()).Libraries()
	mayBeBundled := len(fired) == 0 && len(Timers(r)) > 0 // its code then looks like that of the project
	return mayBeBundled || slices.ContainsFunc(others, project.IsScheduler) || !testbed.SeesAllTimers(r.Testbed())
}
