package fault

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// evictEvery is how often keys are deleted while the fault lasts.
const evictEvery = 50 * time.Millisecond

// redisEvict forgets keys before their time. That is what Redis does under the usual settings of a cache.
var redisEvict = Kind{
	Name:     "redis-evict",
	Story:    "the memory of Redis is full: again and again, it deletes some of its keys, also those that have not expired",
	Sees:     "nothing: the bundled server stores no keys in Redis",
	Holds:    "a lock or an answer that was stored in Redis may be gone, so something else must protect the work",
	On:       []Target{Redis},
	Injector: newEvictJob,
}

// redisExpire is what a worker meets that was slower than its lock, for whatever reason.
var redisExpire = Kind{
	Name:  "redis-expire",
	Story: "locks in Redis expire again and again while their requests are in progress; a key counts as a lock if it does not live longer than this (by, default lock_lifetime)",
	Sees:  "nothing: the bundled server stores no keys in Redis",
	Holds: "a process that was slower than its lock does not repeat what another one has done meanwhile",
	On:    []Target{Redis},
	Injector: func(s Spec, w System) (Injector, error) {
		if s.By = cmp.Or(s.By, w.Target.StaleAfter()); s.By <= 0 {
			return nil, errors.New("by: missing; write the longest lifetime of a lock, or add lock_lifetime to the target file")
		}
		return newEvictJob(s, w)
	},
}

func newEvictJob(s Spec, w System) (Injector, error) {
	if w.Redis == nil {
		return nil, errNoRedis
	}
	return &jobInjector{every: evictEvery, do: func(ctx context.Context) (int64, error) { return w.Redis.Evict(ctx, s.shareOrAll(), s.By) }}, nil
}
