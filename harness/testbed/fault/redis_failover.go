package fault

import (
	"context"
	"errors"
	"time"
)

// redisFailover loses the last commands, although they were answered: Redis replicates asynchronously.
var redisFailover = Kind{
	Name:  "redis-failover",
	Story: "Redis is killed, and when the fault ends, a replica takes over that has missed the last commands (lag)",
	Sees:  "nothing: the bundled server stores no keys in Redis",
	Holds: "a lock or an answer that was stored in Redis may be gone, so something else must protect the work",
	On:    []Target{Redis},
	loses: true,
	Check: func(s Spec) error {
		if s.Lag <= 0 {
			return errors.New("lag: it says for how long the replica has missed commands before the kill; without it, nothing would be lost")
		}
		return nil
	},
	Injector: func(s Spec, w System) (Injector, error) {
		if w.Redis == nil {
			return nil, errNoRedis
		}
		kill := func(ctx context.Context) error {
			if err := w.Redis.Save(ctx); err != nil {
				return err
			}
			select {
			case <-time.After(s.Lag):
			case <-ctx.Done():
				return ctx.Err()
			}
			return w.Redis.Kill()
		}
		return &service{stop: kill, start: w.Redis.Start}, nil
	},
}
