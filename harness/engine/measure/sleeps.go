package measure

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file finds out which sleeps can be shortened.

// HasSleeps reports whether the operations so far have met a sleep that may be shortened.
func HasSleeps(r operation.Runner) bool {
	// Where no step can be held, only its sleep keeps a request open for a duplicate.
	holdsSteps := testbed.Sent(r.Testbed()) > 0 && len(r.Testbed().Attached().Unordered()) == 0
	return holdsSteps && hasMetSleep(r)
}

// Sleeps sends one operation at each speed, and returns its sleeps if both operations do the same. The caller passes
// the result to Runner.Shorten. Sleeps replaces the capture, so it precedes Runner.Observe.
func Sleeps(ctx context.Context, r operation.Runner, fresh func() operation.Operation) speed.Sleeps {
	defer r.Observe(ctx, time.Now()).Close()
	sample := func(short speed.Sleeps) sleepSample {
		_ = r.Shorten(short) // the operation sets the speed again, and then fails
		return sampleSleeps(ctx, r, fresh())
	}
	real := sample(nil)
	if len(real.sleeps) == 0 {
		return nil
	}
	short := sample(real.sleeps)
	if !real.isOnlySlowerThan(short) {
		return nil
	}
	return real.sleeps
}

func hasMetSleep(r operation.Runner) bool {
	log := testbed.Preloads(r.Testbed()).Since(r.Traits().SleepsFrom)
	return slices.ContainsFunc(log, func(e sleeps.Event) bool { return e.Ends && log.Rests(e.Site) })
}

// sleepSample is one operation and its retry.
type sleepSample struct {
	sleeps   speed.Sleeps
	took     time.Duration // without the retry
	replayed bool          // the retry has succeeded
	work     map[effect.Place]int
	expiring []effect.Change // which work lacks
}

// ownExpiring counts the expiring rows that an operation has added for itself. What becomes of a row that operations
// share, such as the counter of a rate limit, depends on the time between them.
func (s sleepSample) ownExpiring(other sleepSample) (n int) {
	for _, c := range s.expiring {
		isShared := slices.ContainsFunc(other.expiring, func(d effect.Change) bool { return d.Row == c.Row })
		if c.Old == nil && !isShared {
			n++
		}
	}
	return n
}

// isOnlySlowerThan is false if a sleep gives other work its time, or if nothing waits for it.
func (s sleepSample) isOnlySlowerThan(short sleepSample) bool {
	same := slices.Equal(s.sleeps.Sites(), short.sleeps.Sites()) && s.replayed == short.replayed && maps.Equal(s.work, short.work)
	return same && s.ownExpiring(short) == short.ownExpiring(s) && s.took-short.took > s.sleeps.Total()/2
}

// sampleSleeps returns nothing for an operation that fails. The next control says why.
func sampleSleeps(ctx context.Context, r operation.Runner, o operation.Operation) (s sleepSample) {
	var atAnswer, atEnd sleeps.Log
	ended, err := r.Run(ctx, operation.Operation{Purpose: operation.Control, Prepare: o.Prepare, Send: func(ctx context.Context) (operation.Sent, error) {
		mark, began := testbed.Preloads(r.Testbed()).Mark(), time.Now()
		first, err := o.Send(ctx)
		if err != nil || !first.Executed {
			return first, err
		}
		atAnswer = testbed.Preloads(r.Testbed()).Since(mark)
		r.Await(ctx, wait.Queues())
		atEnd, s.took = testbed.Preloads(r.Testbed()).Since(mark), time.Since(began)
		retry, err := o.Send(ctx)
		s.replayed = retry.Executed
		return first, err
	}})
	if err != nil || ended.Unfinished != nil || !r.Observer().Active() {
		return sleepSample{}
	}
	all := testbed.Preloads(r.Testbed()).Since(r.Traits().SleepsFrom)
	for _, e := range atEnd.Plain() {
		if all.Rests(e.Site) {
			s.sleeps = append(s.sleeps, speed.Sleep{Site: e.Site, Lasts: e.Lasts, InRequest: slices.Contains(atAnswer, e)})
		}
	}
	s.work, s.expiring = countWork(r, ended.Window)
	return s
}

// countWork counts the changes of each place. The names of keys and calls may hold ids, so their store stands
// for them.
func countWork(r operation.Runner, w effect.Window) (counts map[effect.Place]int, expiring []effect.Change) {
	counts = map[effect.Place]int{}
	for _, c := range r.Observer().WithoutJobRecords(w.Changes) {
		if c.Expires {
			expiring = append(expiring, c)
			continue
		}
		for _, p := range r.Observer().Model().Work(effect.Window{Kind: w.Kind, End: w.End, Changes: []effect.Change{c}}) {
			if c.Store.HoldsKeys() || c.Leaves() {
				p = effect.Place{Table: string(c.Store)}
			}
			counts[p]++
		}
	}
	return counts, expiring
}
