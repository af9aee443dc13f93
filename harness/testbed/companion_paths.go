package testbed

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/target"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// openCompanionPaths opens the ways of the next companion to all but its database. Where steps are ordered, it needs ways
// of its own: those of the n-th process in Companions have the number -n.
func (b *Testbed) openCompanionPaths(a *target.Addresses) error {
	if !b.options.Ordered {
		return b.openStores(0, a)
	}
	n := -1 - len(b.Companions)
	if b.Redis != nil {
		proxy, err := rediswire.Listen(rediswire.Options{Upstream: b.Redis.Addr(), Follow: true})
		if err != nil {
			return fmt.Errorf("open the way of a companion to redis: %w", err)
		}
		a.Redis = proxy.Addr()
		b.RedisPaths = append(b.RedisPaths, RedisPath{Replica: n, Proxy: proxy})
	}
	if err := b.openStores(n, a); err != nil {
		return err
	}
	return b.openCalls(n, a)
}
