package explore

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Time is an actor that lets keys of Redis and memcached expire: each key at most once in a schedule, and at the latest when all requests have their answers. The
// stage acts for it.
func Time() Actor { return Actor{Name: "time"} }

func (a Actor) isTime() bool { return a.Act == nil && a.Job == nil }

// expiryKey is a key that may expire in a schedule.
type expiryKey struct {
	key     string
	store   schedule.Store
	lives   time.Duration
	touches schedule.Footprint
	drop    func(ctx context.Context) string // ends the time to live, and says what became of the key
}

// time is the place of the actor time; -1 if the scenario has none.
func (r *scheduleRun) time() int {
	return slices.IndexFunc(r.scenario.Actors, Actor.isTime)
}

// mayExpire holds a step of the actor time for a key whose time to live has begun. The caller holds mu.
func (r *scheduleRun) mayExpire(e expiryKey) {
	at := r.time()
	if at < 0 || r.hasExpiryKey(e.store, e.key) {
		return
	}
	r.expiring = append(r.expiring, e)
	f := e.touches
	for _, other := range r.expiring { // the time that passes until one is gone passes for all
		if other.lives < e.lives {
			f = f.Union(other.touches)
		}
	}
	f = f.Union(f.End())
	for _, h := range r.actors[at].held {
		if h.expires.lives > e.lives {
			h.step.Footprint = h.step.Footprint.Union(r.stage.sharedPart(f))
		}
	}
	r.actors[at].held = append(r.actors[at].held, &heldStep{
		step: schedule.Step{
			Actor: at, Conn: 1, Kind: schedule.Expire, Store: e.store, SQL: fmt.Sprintf("%v pass, and %s expires", (e.lives + time.Second - 1).Truncate(time.Second), e.key),
			Form: strconv.Itoa(len(r.expiring)), Footprint: r.stage.sharedPart(f), Writes: true,
		},
		expires: e, release: make(chan wire.Action, 1),
	})
}

func (r *scheduleRun) hasExpiryKey(store schedule.Store, key string) bool {
	return slices.ContainsFunc(r.expiring, func(e expiryKey) bool { return e.key == key && e.store == store })
}

// expire lets a key expire, and with it all that live no longer. The caller holds mu.
func (r *scheduleRun) expire(h *heldStep) {
	ctx, cancel := context.WithTimeout(context.Background(), stuckAfter)
	defer cancel()
	for _, other := range r.expiring {
		if other.lives < h.expires.lives {
			other.drop(ctx)
		}
	}
	r.actors[h.step.Actor].play.Passed = !r.open
	r.end(h, schedule.Ended{End: wire.Answered.String(), Tags: []string{h.expires.drop(ctx)}})
}
