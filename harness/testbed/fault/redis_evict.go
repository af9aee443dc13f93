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
	loses:    true,
	Injector: newEvictJob,
}

func newEvictJob(s Spec, w System) (Injector, error) {
	if w.Redis == nil {
		return nil, errNoRedis
	}
	// To evict all keys strikes the server, as a restart does: later requests meet an empty Redis, even if it had no key.
	var least int64
	if s.shareOrAll() == 1 && s.By == 0 {
		least = 1
	}
	return &jobInjector{every: evictEvery, do: func(ctx context.Context) (int64, error) {
		hits, err := w.Redis.Evict(ctx, s.shareOrAll(), s.By)
		hits, least = max(hits, least), 0
		return hits, err
	}}, nil
}
