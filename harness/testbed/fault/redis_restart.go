package fault

import (
	"context"
	"errors"
)

var errNoRedis = errors.New("redis: this run has none; set subject.redis: true")

// redisRestart deletes everything in Redis: it runs without persistence, as caches do.
var redisRestart = Kind{
	Name:  "redis-restart",
	Story: "Redis is killed, and started again without its data when the fault ends",
	Sees:  "nothing: the bundled server stores no keys in Redis",
	Holds: "a lock in Redis must not be the only protection of rows in the database",
	On:    []Target{Redis},
	loses: true,
	Injector: func(_ Spec, w System) (Injector, error) {
		if w.Redis == nil {
			return nil, errNoRedis
		}
		return &service{stop: func(context.Context) error { return w.Redis.Kill() }, start: w.Redis.Start}, nil
	},
}
