//go:build live

package fault

import (
	"strings"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

func TestAReadOnlyRedisRefusesWritesAndAnswersReads(t *testing.T) {
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: openRedis(t).Addr(), Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	client := goredis.NewClient(&goredis.Options{Addr: proxy.Addr(), Protocol: 2, MaxRetries: -1})
	defer client.Close()
	spec, system := Spec{Kind: "redis-errors", On: Redis, Code: "READONLY"}, System{Paths: []Path{{Target: Redis, Replica: 1, Route: &store.Route{Path: redisstore.At("").PathOf(proxy)}}}}
	healed := struck(t, spec, system, func() {
		if err := client.Set(t.Context(), "lock", 1, 0).Err(); err == nil || !strings.HasPrefix(err.Error(), "READONLY") {
			t.Errorf("a write got %v", err)
		}
		if n, err := client.Exists(t.Context(), "lock").Result(); err != nil || n != 0 {
			t.Errorf("a read got %d, %v", n, err)
		}
	})
	if err := client.Set(t.Context(), "lock", 1, 0).Err(); err != nil || healed.Hits != 1 {
		t.Errorf("after %d hits and the heal, a write got %v", healed.Hits, err)
	}
}
