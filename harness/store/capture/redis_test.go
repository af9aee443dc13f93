//go:build live

package capture_test

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
)

func newRedis(t testing.TB) (*redis.Server, *goredis.Client, setup) {
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "redis.log"))
	check(t, err)
	check(t, server.Start(t.Context()))
	t.Cleanup(func() { check(t, server.Kill()) })
	client := goredis.NewClient(&goredis.Options{Addr: server.Addr(), PoolSize: 1, ReadTimeout: -1})
	t.Cleanup(func() { check(t, client.Close()) })
	return server, client, setup{Stores: evidence.Stores{Redis: server.Addr()}}
}

// send runs commands that are separated by semicolons.
func send(t testing.TB, client *goredis.Client, commands string) {
	t.Helper()
	for command := range strings.SplitSeq(commands, ";") {
		var args []any
		for word := range strings.FieldsSeq(command) {
			args = append(args, word)
		}
		check(t, client.Do(t.Context(), args...).Err())
	}
}

func TestRedisConforms(t *testing.T) {
	_, client, o := newRedis(t)
	conform(t, subject{
		options: o, kind: effect.Redis, table: "Redis",
		create: func(id int) error { return client.Set(t.Context(), strconv.Itoa(id), 0, 0).Err() },
		add:    func(id int) error { return client.Incr(t.Context(), strconv.Itoa(id)).Err() },
		remove: func(id int) error { return client.Del(t.Context(), strconv.Itoa(id)).Err() },
	})
}

func TestRedisCapturesEveryTypeInEveryDatabase(t *testing.T) {
	_, client, o := newRedis(t)
	r := record(t, o)
	send(t, client, "SET \xff \xfe; HSET h a 1; SADD s a b; RPUSH l a; XADD x * a 1; ZADD z 0.1 a inf b; SET 3/h 1;"+
		"SELECT 3; SET h 2")
	r.expect(`Redis[0/3/h] > {"value":"1"}`, `Redis[3/h] > {"value":"2"}`, `Redis[ff] > {"value":"fe"}`,
		`Redis[h] > {"a":"1"}`, `Redis[l] > {"items":1}`, `Redis[s] > {"members":2}`,
		`Redis[z] > {"members":2,"scores":{"a":0.1,"b":"+Inf"}}`, `XADD x[] > {"payload":{"a":"1"}}`)
	send(t, client, "SELECT 0; SREM s a; SADD s c; LSET l 0 a; SELECT 3")
	r.expect(`Redis[s] {"members":2,"elements":"a"} > {"members":2,"elements":"c"}`)
	send(t, client, "SELECT 0; LPUSH l b; LTRIM l 0 0; SELECT 3")
	r.expect(`Redis[l] {"items":1,"elements":"a"} > {"items":1,"elements":"b"}`)
	send(t, client, "EXPIRE h 9999")
	r.expect()
	send(t, client, "RENAME h invalidate")
	r.expect(`Redis[3/h] {"value":"2"} > expires`, `Redis[3/invalidate] > {"value":"2"} expires`)
}

func TestRedisIsScannedOnlyWhenItCannotNameTheKeys(t *testing.T) {
	server, client, o := newRedis(t)
	r := record(t, o)
	send(t, client, "SET a 1")
	r.expect(`Redis[a] > {"value":"1"}`)
	if stats, err := client.Info(t.Context(), "commandstats").Result(); err != nil || strings.Contains(stats, "_scan:") {
		t.Errorf("the keys were scanned: %s %v", stats, err)
	}
	send(t, client, "SWAPDB 0 1")
	r.expect(`Redis[1/a] > {"value":"1"}`, `Redis[a] {"value":"1"} >`)
	send(t, client, "FLUSHALL")
	r.expect(`Redis[1/a] {"value":"1"} >`)
	send(t, client, "CLIENT KILL TYPE normal; SET b 1")
	r.expect(`Redis[b] > {"value":"1"}`)
	check(t, server.Kill())
	check(t, server.Start(t.Context()))
	r.expect(`Redis[b] {"value":"1"} >`)
}

func TestAFailingStoreLosesNoChangeOfAnother(t *testing.T) {
	server, _, o := newRedis(t)
	o.Stores.SQL = newPostgres(t)
	r := record(t, o)
	connect(t, o.Stores.SQL).do(`CREATE TABLE a AS SELECT 1 AS n`)
	check(t, server.Kill())
	r.expectError("Redis")
	check(t, server.Start(t.Context()))
	r.expect(`a[] > {"n":1}`)
}

func TestRedisShowsTheValuesThatWereReplacedBetweenTwoReads(t *testing.T) {
	_, client, o := newRedis(t)
	r := record(t, o)
	const both = `[{"value":"x"} {"value":"y"}]`
	for commands, want := range map[string]string{
		"SET a x; SETEX a 99 y":                              both,
		"SET b x nx; MSET b y":                               both,
		"SET c x; EVAL redis.call('set','c','y')return(1) 0": both,
		"HSET d f x g 1; HSETNX d f z; HMSET d f y":          `[{"f":"x","g":"1"} {"f":"y"}]`,
		"SET e x; SET e x":                                   "[]",
		"SETNX f x; SETNX f y":                               "[]",
		"SET g x NX; DEL g; SET g y NX":                      "[]",
		"HSET h f x; HSET h g y":                             "[]",
	} {
		send(t, client, commands)
		changes := r.read()
		if len(changes) != 1 || fmt.Sprintf("%s", changes[0].Writes) != want {
			t.Errorf("%s: got %+v, want the writes %s", commands, changes, want)
		}
	}
}
