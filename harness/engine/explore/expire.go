package explore

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Time is an actor that lets keys of Redis and memcached expire: each key at most once in a schedule, and at the latest when all requests have their answers. The
// stage acts for it.
func Time() Actor { return Actor{Name: "time"} }

func (a Actor) isTime() bool { return a.Act == nil && a.Job == nil }

// expiryKey is a key that may expire in a schedule.
type expiryKey struct {
	step.Expiring
	store schedule.Store
}

// time is the place of the actor time; -1 if the scenario has none.
func (r *scheduleRun) time() int {
	return slices.IndexFunc(r.scenario.Actors, Actor.isTime)
}

// KeepTallies names the keys that all requests add to and leave behind, as those of a rate limit. They lock nothing, so
// no schedule lets them expire.
func KeepTallies(s *Stage, keys []string) { s.tallies = keys }

// noteExpiring lets the keys that a step has written expire in a later one. The caller holds mu.
func (r *scheduleRun) noteExpiring(in schedule.Store, o step.Outcome) {
	job := r.overlappingJob()
	if r.time() < 0 && (job == nil || r.stage.opts.Expires == 0) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), stuckAfter)
	defer cancel()
	keys, err := o.Expiring(ctx, r.stage.opts.Expires, r.c.Key)
	if err != nil {
		r.note("no key expired: " + err.Error())
	}
	for _, key := range keys {
		isLease := r.stage.jobs.libraries.Load().Owns(key.Key) // a search of its own ends that of a job
		if isLease || slices.Contains(r.stage.tallies, key.Key) {
			continue
		}
		r.mayExpire(expiryKey{key, in})
		if job != nil {
			r.stage.locking.Store(job, true)
		}
	}
}

// overlappingJob is the job of which the schedule has two instances; nil for none.
func (r *scheduleRun) overlappingJob() *Job {
	if a := r.scenario.Actors; len(a) > 1 && a[0].Job == a[1].Job {
		return a[0].Job
	}
	return nil
}

// WritesExpiringKey reports whether two instances of a job have written a key that the actor Time would let expire.
func WritesExpiringKey(s *Stage, job *Job) bool {
	_, writes := s.locking.Load(job)
	return writes
}

// mayExpire holds a step of the actor time for a key whose time to live has begun. The caller holds mu.
func (r *scheduleRun) mayExpire(e expiryKey) {
	at := r.time()
	if at < 0 || r.hasExpiryKey(e.store, e.Key) {
		return
	}
	r.expiring = append(r.expiring, e)
	f := e.Touches
	for _, other := range r.expiring { // the time that passes until one is gone passes for all
		if other.Lives < e.Lives {
			f = f.Union(other.Touches)
		}
	}
	f = f.Union(f.End())
	for _, h := range r.actors[at].held {
		if h.expires.Lives > e.Lives {
			h.step.Footprint = h.step.Footprint.Union(r.stage.sharedPart(f))
		}
	}
	r.actors[at].held = append(r.actors[at].held, &heldStep{
		step: schedule.Step{
			Actor: at, Conn: 1, Kind: schedule.Expire, Store: e.store, SQL: fmt.Sprintf("%v pass, and %s expires", (e.Lives + time.Second - 1).Truncate(time.Second), e.Key),
			Form: strconv.Itoa(len(r.expiring)), Footprint: r.stage.sharedPart(f), Writes: true,
		},
		expires: e, release: make(chan wire.Action, 1),
	})
}

func (r *scheduleRun) hasExpiryKey(in schedule.Store, key string) bool {
	return slices.ContainsFunc(r.expiring, func(e expiryKey) bool { return e.Key == key && e.store == in })
}

// expire lets a key expire, and with it all that live no longer. The caller holds mu.
func (r *scheduleRun) expire(h *heldStep) {
	ctx, cancel := context.WithTimeout(context.Background(), stuckAfter)
	defer cancel()
	for _, other := range r.expiring {
		if other.Lives < h.expires.Lives {
			other.Drop(ctx)
		}
	}
	r.actors[h.step.Actor].play.Passed = !r.open
	r.end(h, schedule.Ended{End: wire.Answered.String(), Tags: []string{h.expires.Drop(ctx)}}, nil)
}

// ExpireLocks lets the time pass for which the locks of a key live: nobody works on it any more.
func (s *Stage) ExpireLocks(ctx context.Context, key string) {
	if s.opts.Expires == 0 {
		return
	}
	for _, e := range store.Having[store.Expirer](s.stores) {
		e.ExpireLocks(ctx, key, s.opts.Expires, s.jobs.libraries.Load().Owns)
	}
}
