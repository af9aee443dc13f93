//go:build live

package fault

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
)

func openRedis(t *testing.T) *redis.Server {
	t.Helper()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "redis.log"))
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Kill() })
	return server
}

// The replica has what was written before its lag, and not what was acknowledged in it.
func TestRedisLosesWhatTheFaultSays(t *testing.T) {
	for _, c := range []struct {
		spec  Spec
		keeps bool
	}{
		{Spec{Kind: "redis-restart"}, false},
		{Spec{Kind: "redis-failover", Lag: 300 * time.Millisecond}, true},
	} {
		server := openRedis(t)
		speak(t, server, "SET old v")
		client := goredis.NewClient(&goredis.Options{Addr: server.Addr(), MaxRetries: -1})
		counting, counted := make(chan struct{}), make(chan int64)
		go func() {
			for last := int64(0); ; last++ {
				if _, err := client.Incr(context.Background(), "count").Result(); err != nil {
					counted <- last
					return
				}
				if last == 0 {
					close(counting)
				}
			}
		}()
		<-counting
		acknowledged := int64(0)
		struck(t, c.spec, System{Redis: server}, func() { acknowledged = <-counted })
		old, err := client.Exists(t.Context(), "old").Result()
		if err != nil || (old == 1) != c.keeps {
			t.Errorf("%s: the old key exists %d times (%v)", c.spec.Kind, old, err)
		}
		if now, _ := client.Get(t.Context(), "count").Int64(); now >= acknowledged {
			t.Errorf("%s: %d were counted, %d are left", c.spec.Kind, acknowledged, now)
		}
		client.Close()
	}
}

func TestRedisForgetsAShareOfItsKeysOrItsLocks(t *testing.T) {
	server := openRedis(t)
	for i := range 100 {
		speak(t, server, fmt.Sprintf("SET answer%d v EX 86400", i))
		speak(t, server, fmt.Sprintf("SET lock%d v PX 30000", i))
		speak(t, server, fmt.Sprintf("SET row%d v", i))
	}
	expired := struck(t, Spec{Kind: "redis-expire", By: time.Minute}, System{Redis: server}, func() {})
	if left := speak(t, server, "DBSIZE"); expired.Hits != 100 || left != ":200\r\n" {
		t.Errorf("%d locks expired, left %q", expired.Hits, left)
	}
	evicted := struck(t, Spec{Kind: "redis-evict", Share: 0.5}, System{Redis: server}, func() {})
	if left := speak(t, server, "DBSIZE"); evicted.Hits < 100 || left != fmt.Sprintf(":%d\r\n", 200-evicted.Hits) {
		t.Errorf("%d evicted, left %q", evicted.Hits, left)
	}
}

func TestOnlyAnEvictionOfAllKeysStrikesAnEmptyRedis(t *testing.T) {
	server := openRedis(t)
	for share, want := range map[float64]int64{0: 1, 0.5: 0} {
		evict, err := newEvictJob(Spec{Share: share}, System{Redis: server})
		if err != nil {
			t.Fatal(err)
		}
		if hits, err := evict.(*jobInjector).do(t.Context()); err != nil || hits != want {
			t.Errorf("share %v: %d hits, want %d (%v)", share, hits, want, err)
		}
	}
}

// speak sends one inline command and gives the first piece of the answer.
func speak(t *testing.T, server *redis.Server, command string) string {
	t.Helper()
	conn, err := net.Dial("tcp", server.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Write([]byte(command + "\r\n")); err != nil {
		t.Fatal(err)
	}
	answer := make([]byte, 256)
	n, err := conn.Read(answer)
	if err != nil {
		t.Fatal(err)
	}
	return string(answer[:n])
}

func TestPostgresIsStruckAndComesBack(t *testing.T) {
	own, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := own.Stop(); err != nil {
			t.Error(err)
		}
	}()
	for _, kind := range []string{"postgres-kill", "postgres-pause", "postgres-restart", "postgres-stop-immediate"} {
		healed := struck(t, Spec{Kind: kind}, System{Postgres: own}, func() {
			ctx, cancel := context.WithTimeout(t.Context(), soon)
			defer cancel()
			if once(ctx, own.DSN("postgres")) == nil {
				t.Errorf("%s: it answers", kind)
			}
		})
		if err := once(t.Context(), own.DSN("postgres")); err != nil {
			t.Errorf("%s: after healing: %v", kind, err)
		}
		if !healed.Total || healed.On != "postgres" {
			t.Errorf("%s: total %t, on %q", kind, healed.Total, healed.On)
		}
	}
}
