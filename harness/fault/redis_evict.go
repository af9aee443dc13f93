package fault

import (
	"context"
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

func newEvictJob(s Spec, w System) (Injector, error) {
	if w.Redis == nil {
		return nil, errNoRedis
	}
	return &jobInjector{every: evictEvery, do: func(ctx context.Context) (int64, error) { return w.Redis.Evict(ctx, s.shareOrAll(), s.By) }}, nil
}
