package measure

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file is about workers that look for their work from time to time.

// PollPeriod is how often the test fires the timers that Pollers finds.
const PollPeriod = sleeps.QuickPeriod

// MayPoll reports whether a service has a worker, and a slow timer by which that may look for work.
func MayPoll(r operation.Runner) bool {
	return len(Timers(r).MayPoll(nil)) > 0 && service.CalledCompanions(r.Testbed()) < len(r.Testbed().Target.Companions)
}

// Pollers follows one operation through the slow timers of such a service. It returns the sites of those that
// take its work on, and do nothing without work. Pollers replaces the capture, so it precedes Runner.Observe.
func Pollers(ctx context.Context, r operation.Runner, fresh func() operation.Operation) (found []string) {
	bed := r.Testbed()
	defer r.Observe(ctx, time.Now()).Close()
	fire := func(sites ...string) effect.Window {
		hasSent, first := testbed.HasSent(bed), service.Promptly
		if len(testbed.Preloads(bed).Fire(ctx, sites)) < len(sites) {
			first = wait.Tick // it may have to connect
		}
		wait.ForLastChange(ctx, hasSent, first, 2*service.Promptly)
		_ = r.Await(ctx, wait.Queues()) // the caller asks ctx
		w := r.EndWindow(ctx)
		w.Changes = r.Observer().WithoutJobRecords(w.Changes)
		return w
	}
	var left []string
	for range 2 { // the first operation shows the timers that requests set, and the second one follows a tick at once
		fire(left...)
		mark := testbed.Preloads(bed).Mark()
		if _, err := r.Run(ctx, fresh().As(operation.WarmUp)); err != nil {
			return nil // the next control says why
		}
		left = Timers(r).MayPoll(testbed.Preloads(bed).Pending(mark).Sites())
	}
	fire()
	for i := 0; i < len(left) && ctx.Err() == nil; i++ {
		if first := fire(left[i]); len(first.Changes) > 0 && !hasAllKindsOf(fire(left[i]), first) {
			found = append(found, left[i])
			left, i = slices.Delete(left, i, i+1), -1 // it may have made work for an earlier one
		}
	}
	_ = r.Await(ctx, wait.NoLonger())
	return found
}

func hasAllKindsOf(w, other effect.Window) bool {
	return !slices.ContainsFunc(other.Changes, func(c effect.Change) bool { return !hasKindOf(w, c) })
}

// pollingLag is how long the work of a worker that polls may take. Each operation follows the whole work of the one
// before, so the time between their ends is a whole period, and no work is early by chance.
func pollingLag(ctx context.Context, r operation.Runner, fresh func() operation.Operation) time.Duration {
	const least, most = 2 * service.Promptly, wait.Tick + service.Promptly
	defer r.EndWindow(ctx)
	var whole effect.Window
	var cycle time.Duration
	for n := range 3 {
		began := time.Now()
		if _, err := r.Run(ctx, fresh().As(operation.WarmUp)); err != nil { // the next control says why
			return most
		}
		r.EndWindow(ctx) // what is there at the answer
		var sofar effect.Window
		lacks := func() bool {
			sofar.Changes = append(sofar.Changes, r.Observer().WithoutJobRecords(r.EndWindow(ctx).Changes)...)
			return n == 0 || !hasAllKindsOf(sofar, whole)
		}
		_ = r.Await(ctx, wait.While(lacks, wait.Tick)) // ctx is asked below
		_ = r.Await(ctx, wait.NoLonger())
		if cycle = time.Since(began); n == 0 {
			whole = sofar
		}
		if len(whole.Changes) == 0 || ctx.Err() != nil {
			return most
		}
	}
	return min(max(least, cycle+cycle/2+service.Promptly), most)
}
