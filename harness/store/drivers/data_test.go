//go:build live

package drivers

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// newStoreWithURL starts a store, and opens a path to it.
func newStoreWithURL(t *testing.T, d store.Driver) (store.Store, *url.URL) {
	t.Helper()
	s, err := d.Start(t.Context(), store.Spec{Name: d.Name, Dir: t.TempDir(), Unread: true})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close(context.Background())) })
	path, err := s.Connect(t.Context(), 0)
	check(t, err)
	address, err := url.Parse(path.URL())
	check(t, err)
	return s, address
}

// copyOf fills a new store from an origin.
func copyOf(t *testing.T, d store.Driver, o store.Origin) store.Store {
	t.Helper()
	if o.URL == nil && !d.Data.IsDump(o.Dump) {
		t.Fatalf("%.20q is not taken for a dump", o.Dump)
	}
	data, err := d.Data.Export(t.Context(), o)
	check(t, err)
	to, _ := newStoreWithURL(t, d)
	check(t, data.Fill(t.Context(), to, store.Filling{Contained: true}))
	return to
}

func TestDataOfPostgreSQLAreCopiedWithoutTheRightToWrite(t *testing.T) {
	t.Parallel()
	from, address := newStoreWithURL(t, pgstore.Driver)
	check(t, from.(store.Executor).Execute(t.Context(), `CREATE ROLE owner; CREATE SCHEMA shop;
		CREATE TABLE shop.notes (id serial PRIMARY KEY, body text); INSERT INTO shop.notes (body) VALUES (E'it''s;\n-- é');
		ALTER TABLE shop.notes OWNER TO owner; GRANT USAGE ON SCHEMA shop TO owner;
		ALTER DATABASE idemstorm SET search_path = shop; ALTER DATABASE idemstorm SET default_transaction_read_only = on`))
	bin, err := postgres.FindBinDir("")
	check(t, err)
	archive, err := exec.Command(filepath.Join(bin, "pg_dump"), "--format=custom", address.String()).Output()
	check(t, err)
	address.RawQuery += "&schema=shop" // as Prisma has it
	for table, o := range map[string]store.Origin{"notes": {URL: address, BinDir: bin}, "shop.notes": {Dump: archive, BinDir: bin}} {
		again := fmt.Sprintf("INSERT INTO %s (body) SELECT body FROM %[1]s RETURNING *", table)
		rows, err := copyOf(t, pgstore.Driver, o).(joblib.Scripter).RunScript(t.Context(), again, "")
		if got := fmt.Sprint(rows); err != nil || got != "[[2 it's;\n-- é]]" {
			t.Errorf("%s: %q, %v", table, got, err)
		}
	}
}

func TestDataOfMySQLAreCopiedWithoutTheRightToWrite(t *testing.T) {
	t.Parallel()
	from, address := newStoreWithURL(t, mysqlstore.Driver)
	check(t, from.(store.Executor).Execute(t.Context(), `CREATE TABLE notes (id int AUTO_INCREMENT PRIMARY KEY, body blob);
		INSERT INTO notes (body) VALUES (0xff0027); CREATE VIEW bodies AS SELECT hex(body) AS body FROM notes;
		CREATE USER reader IDENTIFIED BY 'a@b'; GRANT SELECT, SHOW VIEW ON *.* TO reader`))
	address.User, address.Host = url.UserPassword("reader", "a@b"), from.(*mysqlstore.Store).Server.Addr()
	db, err := sql.Open("mysql", copyOf(t, mysqlstore.Driver, store.Origin{URL: address}).(*mysqlstore.Store).DSN())
	check(t, err)
	defer db.Close()
	var body string
	if check(t, db.QueryRow("SELECT body FROM bodies").Scan(&body)); body != "FF0027" {
		t.Errorf("the copy has %s", body)
	}
}

func TestDataOfRedisAreCopiedWithoutTheRightToWrite(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clientOf := func(s store.Store) *goredis.Client {
		c := goredis.NewClient(&goredis.Options{Addr: s.(*redisstore.Store).Addr(), DB: 3})
		t.Cleanup(func() { c.Close() })
		return c
	}
	from, address := newStoreWithURL(t, redisstore.Driver)
	own := clientOf(from)
	for line := range strings.Lines(`SET session ann EX 9000
		ACL SETUSER reader on >secret ~* +@read +@connection +info
		HSET bull:mail:meta opts.maxLenEvents 1
		HSET bull:mail:1 name old
		LPUSH bull:mail:wait 1
		SADD queues mail
		LPUSH queue:mail {"jid":"1","class":"Mail"}
		SADD asynq:queues mail
		LPUSH asynq:{mail}:pending 1
		SADD _kombu.binding.celery ` + "celery\x06\x16\x06\x16celery" + `
		LPUSH celery {}
		SAVE`) {
		var words []any
		for word := range strings.FieldsSeq(line) {
			words = append(words, word)
		}
		check(t, own.Do(ctx, words...).Err())
	}
	saved := own.ConfigGet(ctx, "d*").Val()
	rdb, err := os.ReadFile(filepath.Join(saved["dir"], saved["dbfilename"]))
	check(t, err)
	address.User = url.UserPassword("reader", "secret")
	for _, o := range []store.Origin{{URL: address}, {Dump: rdb}} {
		to := copyOf(t, redisstore.Driver, o)
		cleared, err := joblib.Clear(ctx, joblib.Bundled(), redisstore.Driver.Name, to.(joblib.Scripter))
		copied := clientOf(to)
		left := copied.Exists(ctx, "bull:mail:1", "bull:mail:wait", "queue:mail", "asynq:{mail}:pending", "celery").Val()
		if err != nil || len(cleared) != 4 || left != 0 {
			t.Errorf("cleared %v, and %d keys of jobs are left: %v", cleared, left, err)
		}
		if copied.Get(ctx, "session").Val() != "ann" || copied.TTL(ctx, "session").Val() <= 0 {
			t.Error("the copy lacks the session, or its time to live")
		}
	}
	_, err = redisstore.Driver.Data.Export(ctx, store.Origin{Dump: append([]byte("REDIS0079"), rdb[9:]...)})
	if !strings.Contains(fmt.Sprint(err), "too new") {
		t.Errorf("a file of a later version: %v", err)
	}
}
