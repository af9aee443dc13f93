//go:build live

package explore_test

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// request is what an actor sends; it returns what it has seen.
type request func(ctx context.Context, key string) string

// ends searches all orders of requests, and returns what they have seen in the end. fresh puts the data back before each schedule.
func ends(t *testing.T, stage *explore.Stage, o explore.Options, fresh func(context.Context) error, requests ...request) (list []string, result schedule.Result) {
	t.Helper()
	found := map[string]bool{}
	s := explore.Scenario{Name: "stores"}
	for i, act := range requests {
		actor := explore.Time()
		if act != nil {
			actor = explore.Actor{Name: fmt.Sprint("request ", i+1), Act: func(ctx context.Context, c explore.Case) explore.Play {
				return explore.Play{Answer: schedule.Answer{Class: act(ctx, c.Key)}}
			}}
		}
		s.Actors = append(s.Actors, actor)
	}
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		return explore.Case{Key: uuid.NewString()}, fresh(ctx)
	}
	s.Judge = func(_ context.Context, _ explore.Case, plays []explore.Play) (out schedule.Outcome, err error) {
		for _, p := range plays {
			out.Answers = append(out.Answers, p.Answer.Class)
		}
		found[strings.Join(out.Answers, " | ")] = true
		return out, nil
	}
	o.Preemptions, o.KeepGoing, o.Classes = schedule.Unbounded, true, s.Classes()
	result, err := explore.Search(t.Context(), stage.System(s), o)
	must(t, err)
	return slices.Sorted(maps.Keys(found)), result
}

// sameEnds checks that a search with the reduction sees what one without it sees.
func sameEnds(t *testing.T, stage *explore.Stage, fresh func(context.Context) error, requests ...request) {
	t.Helper()
	all, unreduced := ends(t, stage, explore.Options{Hurried: true}, fresh, requests...)
	few, reduced := ends(t, stage, explore.Options{Hurried: true, Reduce: true}, fresh, requests...)
	if !slices.Equal(all, few) || len(all) < 2 || !unreduced.Complete || !reduced.Complete {
		t.Errorf("%d schedules end in %q, and %d reduced ones in %q; open %q %q", unreduced.Schedules, all, reduced.Schedules, few, unreduced.Open, reduced.Open)
	}
}

func TestTheReductionHidesNoOutcomeOfMySQL(t *testing.T) {
	server, err := mysql.StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "log"), mysql.Name)
	must(t, err)
	defer server.Stop()
	admin, err := sql.Open("mysql", server.DSN(server.Addr()))
	must(t, err)
	defer admin.Close()
	must(t, server.Execute(t.Context(), `CREATE TABLE u (id int PRIMARY KEY, v int); CREATE TABLE k (id int PRIMARY KEY, v int); CREATE VIEW kv AS SELECT * FROM k;
CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES parent (id));
CREATE FUNCTION readk() RETURNS int READS SQL DATA RETURN (SELECT v FROM k WHERE id = 1);`))
	fresh := func(ctx context.Context) error {
		_, err := admin.ExecContext(ctx, "DELETE FROM u; DELETE FROM k; DELETE FROM child; DELETE FROM parent; INSERT INTO u VALUES (1, 0); INSERT INTO k VALUES (1, 0); INSERT INTO parent VALUES (1)")
		return err
	}
	mysql := mysqlstore.At(server.DSN(server.Addr()))
	stage, err := explore.NewStage(t.Context(), explore.StageOptions{Stores: setOf(t, mysql)})
	must(t, err)
	defer stage.Close(t.Context())
	var clients []*sql.DB
	for actor := range 2 {
		proxy, err := mysqlwire.Listen(mysqlwire.Options{Upstream: server.Addr(), Follow: true})
		must(t, err)
		defer proxy.Close()
		must(t, proxy.SetController(mysql.Translate(stage.Process("", "", actor).Controller())))
		db, err := sql.Open("mysql", server.DSN(proxy.Addr()))
		must(t, err)
		defer db.Close()
		db.SetMaxOpenConns(1)
		clients = append(clients, db)
	}
	send := func(db *sql.DB, statements string) request {
		return func(ctx context.Context, _ string) string {
			var seen []string
			for statement := range strings.SplitSeq(statements, " / ") {
				if !strings.HasPrefix(statement, "SELECT") {
					if _, err := db.ExecContext(ctx, statement); err != nil {
						seen = append(seen, err.Error()[:12])
					}
					continue
				}
				value := "none"
				if err := db.QueryRowContext(ctx, statement).Scan(&value); err != nil {
					value = err.Error()
				}
				seen = append(seen, value)
			}
			return strings.Join(seen, ", ")
		}
	}
	const update = "UPDATE k SET v = 1 WHERE id = 1"
	for name, both := range map[string][2]string{
		"the first read fixes what a transaction sees": {"SET autocommit=0 / SELECT v FROM u / SELECT v FROM k / COMMIT / SET autocommit=1", update},
		"later reads of a transaction": {
			"BEGIN / SELECT v FROM u LIMIT 0 / SELECT v FROM u / SELECT v FROM k / COMMIT / BEGIN / SELECT v FROM k / SELECT v FROM u / COMMIT",
			update + " / UPDATE u SET v = 2",
		},
		"reads of committed rows": {"SET TRANSACTION ISOLATION LEVEL READ COMMITTED / BEGIN / SELECT v FROM k / SELECT v FROM k / COMMIT", update},
		"a join by a comma":       {"SELECT k.v FROM u, k WHERE u.id = k.id", update},
		"a view":                  {"SELECT v FROM kv", update},
		"a foreign key":           {"INSERT INTO child VALUES (1, 1)", "DELETE FROM parent WHERE id = 1"},
		"a binary value":          {"BEGIN / UPDATE k SET v = v + 1 WHERE _binary'\xf7\xa0' <> '' / COMMIT / SELECT v FROM k", "BEGIN / UPDATE k SET v = v + 1 WHERE _binary'\xf7\xa0' <> '' / COMMIT / SELECT v FROM k"},
		"a function":              {"SELECT v FROM u / SELECT readk()", update},
		"a sign in a literal":     {"SELECT v FROM u / SELECT v FROM k WHERE '#' <> ''", update},
		"a comment":               {"SELECT v FROM u / SELECT v -- what isn't there\nFROM k", update},
		"statements in one":       {"SELECT v FROM u / SET @x = 1; UPDATE k SET v = v + 1 WHERE id = 1", "SELECT v FROM k"},
		"a lock before a commit":  {"BEGIN / SELECT GET_LOCK('a', 100) / UPDATE u SET v = 5 / SELECT RELEASE_LOCK('a') / COMMIT", "SELECT GET_LOCK('a', 100) / SELECT v FROM u / SELECT RELEASE_LOCK('a')"},
		"two that read and write": {"BEGIN / SELECT v FROM k / UPDATE k SET v = v + 1 / COMMIT / SELECT v FROM k", "BEGIN / SELECT v FROM k / UPDATE k SET v = v + 1 / COMMIT"},
	} {
		t.Run(name, func(t *testing.T) {
			sameEnds(t, stage, fresh, send(clients[0], both[0]), send(clients[1], both[1]))
		})
	}
}

// inRedis opens a stage on an empty Redis server, and a client for each of two actors.
func inRedis(t *testing.T, expires time.Duration, db int) (*explore.Stage, *goredis.Client, []*goredis.Client) {
	t.Helper()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "redis.log"))
	must(t, err)
	must(t, server.Start(t.Context()))
	t.Cleanup(func() { _ = server.Kill() })
	keys := redisstore.At(server.Addr())
	stage, err := explore.NewStage(t.Context(), explore.StageOptions{Stores: setOf(t, keys), Expires: expires})
	must(t, err)
	t.Cleanup(func() { _ = stage.Close(context.Background()) })
	connect := func(addr string) *goredis.Client {
		c := goredis.NewClient(&goredis.Options{Addr: addr, DB: db, MaxRetries: -1, PoolSize: 1})
		t.Cleanup(func() { _ = c.Close() })
		must(t, c.Ping(t.Context()).Err())
		return c
	}
	var clients []*goredis.Client
	for actor := range 2 {
		proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: true})
		must(t, err)
		t.Cleanup(func() { _ = proxy.Close() })
		must(t, proxy.SetController(keys.Translate(stage.Process("", "", actor).Controller())))
		clients = append(clients, connect(proxy.Addr()))
	}
	return stage, connect(server.Addr()), clients
}

func TestTheReductionHidesNoOutcomeOfRedis(t *testing.T) {
	stage, admin, clients := inRedis(t, 0, 0)
	fresh := func(ctx context.Context) error {
		return admin.Eval(ctx, `redis.call("FLUSHALL"); redis.call("RPUSH", "l", 1, 2); return redis.call("MSET", "x", 1, "w_1", 1, "w_2", 2)`, nil).Err()
	}
	send := func(c *goredis.Client, commands string) request {
		return func(ctx context.Context, _ string) string {
			conn := c.Conn()
			defer conn.Close()
			var seen []string
			for command := range strings.SplitSeq(commands, " / ") {
				var args []any
				for word := range strings.FieldsSeq(command) {
					args = append(args, strings.ReplaceAll(word, "_", " "))
				}
				reply, err := conn.Do(ctx, args...).Result()
				if list, ok := reply.([]any); ok && args[0] == "KEYS" { // Redis lists them in any order
					slices.SortFunc(list, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
				}
				seen = append(seen, fmt.Sprintf("%v %v", reply, err != nil && err != goredis.Nil))
			}
			return strings.Join(seen, ", ")
		}
	}
	const claim = "GET a / GET a / GET a / GET a / EXISTS paid / SET paid 1"
	for name, both := range map[string][2]string{
		"the same question many times is no waiting": {claim, claim},
		"a watched key":                      {"WATCH x / GET x / MULTI / SET y 1 / EXEC", "SET x 5"},
		"keys by a pattern":                  {"KEYS *", "SET new 9"},
		"a script that declares no key":      {"EVAL return_redis.call('INCR',ARGV[1]) 1 other n", "INCR n"},
		"a command that changes two keys":    {"RENAME x z", "GET z"},
		"a command that sorts by other keys": {"SORT l BY x*", "SET x1 9 / SORT l BY x*"},
	} {
		t.Run(name, func(t *testing.T) { sameEnds(t, stage, fresh, send(clients[0], both[0]), send(clients[1], both[1])) })
	}
}

// A lock may expire in whichever database it is, and no lock outlives one that lives longer.
func TestLocksExpireInTheOrderOfTheirLives(t *testing.T) {
	for _, db := range []int{0, 1} {
		stage, _, clients := inRedis(t, 10*time.Minute, db)
		nothing := func(context.Context) error { return nil }
		lock := func(c *goredis.Client) request {
			return func(ctx context.Context, key string) string {
				return fmt.Sprint(c.SetNX(ctx, key, 1, 30*time.Second).Val())
			}
		}
		if got, _ := ends(t, stage, explore.Options{Reduce: true}, nothing, lock(clients[0]), lock(clients[1]), nil); !slices.Contains(got, "true | true | ") {
			t.Errorf("in database %d, the lock never expires: %q", db, got)
		}
		got, _ := ends(t, stage, explore.Options{Reduce: true}, nothing, func(ctx context.Context, key string) string {
			clients[0].Set(ctx, "short"+key, 1, 5*time.Second)
			clients[0].Set(ctx, "long"+key, 1, time.Minute)
			return fmt.Sprintf("long %d, short %d", clients[0].Exists(ctx, "long"+key).Val(), clients[0].Exists(ctx, "short"+key).Val())
		}, nil)
		if slices.Contains(got, "long 0, short 1 | ") || len(got) < 3 {
			t.Errorf("in database %d: %q", db, got)
		}
	}
}
