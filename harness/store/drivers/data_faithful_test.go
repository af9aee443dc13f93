//go:build live

package drivers

import (
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const tenantsSQL = `CREATE ROLE clerk LOGIN PASSWORD 'secret'; CREATE ROLE staff ROLE clerk;
	CREATE TABLE notes (id serial PRIMARY KEY, body text); CREATE TABLE drafts AS SELECT 1; CREATE TABLE shared AS SELECT 1;
	CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.body := NEW.body || ''!''; RETURN NEW; END';
	CREATE TRIGGER mark BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION mark();
	INSERT INTO notes (body) VALUES ('mine'), ('other'); SELECT setval('notes_id_seq', 40);
	GRANT ALL ON notes, notes_id_seq, shared TO clerk; ALTER TABLE drafts OWNER TO clerk;
	ALTER TABLE notes ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON notes USING (body LIKE 'm%');
	ALTER TABLE drafts ENABLE ROW LEVEL SECURITY;
	ALTER TABLE shared ENABLE ROW LEVEL SECURITY; CREATE POLICY team ON shared TO staff USING (true);
	ALTER DATABASE idemstorm SET default_transaction_isolation = serializable; ALTER DATABASE idemstorm SET app.shop = 'none';
	ALTER ROLE clerk IN DATABASE idemstorm SET app.shop = 'Ann''s, b'; ALTER ROLE clerk SET lock_timeout = '7s'`

// seenByClerk logs in as the proxy does for a service with that user.
func seenByClerk(t *testing.T, s *pgstore.Store) (seen string) {
	t.Helper()
	reception, err := s.Expect(t.Context(), store.Guests{Server: store.Shared})
	check(t, err)
	login, err := reception.Names(1).Admit(t.Context(), wire.Login{User: "clerk", Database: "shop"}, wire.Login{})
	check(t, err)
	conn, err := pgx.Connect(t.Context(), s.DSN()+"&role="+login.Role)
	check(t, err)
	defer conn.Close(t.Context())
	check(t, conn.QueryRow(t.Context(), `INSERT INTO notes (body) VALUES ('more') RETURNING concat_ws(' ', id, body,
		(SELECT string_agg(body, '') FROM notes), (SELECT 'owner' FROM drafts), (SELECT 'member' FROM shared),
		current_setting('transaction_isolation'), current_setting('app.shop', true), current_setting('lock_timeout'))`).Scan(&seen))
	return seen
}

func TestACopyOfPostgreSQLKeepsWhatItsFormHasOfRolesAndSettings(t *testing.T) {
	t.Parallel()
	ctx, exporter := t.Context(), pgstore.Driver.Data
	from, address := newStoreWithURL(t, pgstore.Driver)
	check(t, from.(store.Executor).Execute(ctx, tenantsSQL))
	bin, err := postgres.FindBinDir("")
	check(t, err)
	run := func(program string, args ...string) []byte {
		cmd := exec.CommandContext(ctx, filepath.Join(bin, program), append(args, "--dbname="+address.String())...)
		password, _ := address.User.Password()
		cmd.Env = append(os.Environ(), "PGPASSWORD="+password) // pg_dumpall does not pass on that of the URL
		out, err := store.RunExport(cmd)
		check(t, err)
		return out
	}
	run("psql", "-c", "CREATE DATABASE other", "-c", `\c other`, "-c", "CREATE TABLE notes AS SELECT 1")
	folder, files := t.TempDir(), map[string][]byte{}
	run("pg_dump", "--format=directory", "--file="+folder)
	entries, err := os.ReadDir(folder)
	check(t, err)
	for _, e := range entries {
		files["backup/"+e.Name()], err = os.ReadFile(filepath.Join(folder, e.Name()))
		check(t, err)
	}
	archive := run("pg_dump", "--format=custom")
	for name, c := range map[string]struct {
		origin store.Origin
		want   string
	}{
		"server":    {store.Origin{URL: address}, "member serializable Ann's, b 7s"},
		"cluster":   {store.Origin{Dump: run("pg_dumpall", "--clean"), Wanted: "idemstorm"}, "member serializable Ann's, b 7s"},
		"custom":    {store.Origin{Dump: archive}, "serializable Ann's, b 0"},
		"directory": {store.Origin{Files: files}, "serializable Ann's, b 0"},
		"clean":     {store.Origin{Dump: run("pg_dump", "--clean", "--quote-all-identifiers")}, "read committed 0"},
	} {
		t.Run(name, func(t *testing.T) {
			c.origin.BinDir = bin
			if got := exporter.Version(ctx, c.origin); got != install.PostgreSQL.VersionOf(ctx, filepath.Join(bin, "postgres")) {
				t.Errorf("its version is %q", got)
			}
			data, err := exporter.Export(ctx, c.origin)
			check(t, err)
			to, _ := newStoreWithURL(t, pgstore.Driver)
			check(t, data.Fill(ctx, to, store.Filling{Contained: true, User: "clerk"}))
			got := fmt.Sprint(data.Content, ": ", seenByClerk(t, to.(*pgstore.Store)))
			if want := "2 policies, 3 tables, 1 trigger: 41 more! mine! owner " + c.want; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
	for _, size := range []int{len(archive) / 2, len(archive) - 9} {
		if _, err := exporter.Export(ctx, store.Origin{Dump: archive[:size], BinDir: bin}); !errors.Is(err, store.ErrCutShort) {
			t.Errorf("%d bytes of an archive: %v", size, err)
		}
	}
	address.User = url.UserPassword("clerk", "secret")
	if _, err := exporter.Export(ctx, store.Origin{URL: address, BinDir: bin}); !strings.Contains(fmt.Sprint(err), "URL of a superuser") {
		t.Errorf("a user whom a policy binds: %v", err)
	}
}

func TestACopyOfMySQLKeepsCollationsTriggersAndSettings(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	dump := "-- MySQL dump 10.13\nCREATE DATABASE `other`;\nUSE `other`;\nCREATE TABLE notes (n int);\n" +
		"CREATE DATABASE `shop`;\nUSE `shop`;\n" +
		"CREATE TABLE notes (id serial, body varchar(40) UNIQUE) AUTO_INCREMENT=40 COLLATE=utf8mb4_0900_ai_ci;\n" +
		"INSERT INTO notes VALUES (1, 'e'), (2, 'e '), (3, 'utf8mb4_0900_bin');\n-- Dump completed\n"
	from := copyOf(t, mysqlstore.Driver, store.Origin{Dump: []byte(dump), Wanted: "shop"}).(*mysqlstore.Store)
	check(t, from.Execute(ctx, `SET GLOBAL TRANSACTION ISOLATION LEVEL SERIALIZABLE; SET GLOBAL time_zone = '+02:00';
		CREATE TRIGGER mark BEFORE INSERT ON notes FOR EACH ROW SET NEW.body = upper(NEW.body)`))
	address, err := url.Parse(from.Server.URL(from.Server.Addr()))
	check(t, err)
	to := copyOf(t, mysqlstore.Driver, store.Origin{URL: address}).(*mysqlstore.Store)
	files, err := to.Dump(ctx)
	check(t, err)
	check(t, to.Load(ctx, files)) // as a later testbed does after a seed
	check(t, to.Execute(ctx, "INSERT IGNORE INTO notes (body) VALUES ('new'), ('é')"))
	db, err := sql.Open("mysql", to.DSN())
	check(t, err)
	defer db.Close()
	var rows, zone, name, level string
	check(t, db.QueryRow("SELECT group_concat(id, body ORDER BY id), @@time_zone FROM notes").Scan(&rows, &zone))
	check(t, db.QueryRow("SHOW VARIABLES LIKE 't%isolation'").Scan(&name, &level))
	if rows != "1e,2e ,3utf8mb4_0900_bin,40NEW" || zone != "+02:00" || level != "SERIALIZABLE" {
		t.Errorf("the copy has %s in %s, with %s", rows, zone, level)
	}
}

func TestANewerRedisIsCopiedByItsValues(t *testing.T) {
	t.Parallel()
	answers := func(s store.Store, commands string) (all []any) {
		client := goredis.NewClient(&goredis.Options{Addr: s.(*redisstore.Store).Addr(), Protocol: 2})
		defer client.Close()
		for command := range strings.SplitSeq(commands, ";") {
			var words []any
			for word := range strings.FieldsSeq(command) {
				words = append(words, word)
			}
			answer, err := client.Do(t.Context(), words...).Result()
			check(t, err)
			all = append(all, answer)
		}
		return all
	}
	from, address := newStoreWithURL(t, redisstore.Driver)
	answers(from, "SET text \xff\x00 EX 9000;"+`RPUSH list b a b; SADD set 1 2; ZADD ranks 0.1 a inf b; HSET hash a 1 b 2;
		XGROUP CREATE empty g 0 MKSTREAM; XADD log 1-1 b 1 a 2; XADD log 2-1 c 3; XGROUP CREATE log g 0;
		XREADGROUP GROUP g ann COUNT 1 STREAMS log >`)
	to := copyOf(t, redisstore.Driver, store.Origin{URL: address, Unfit: true})
	const reads = `GET text; PERSIST text; PERSIST list; LRANGE list 0 -1; SMEMBERS set; ZRANGE ranks 0 -1 WITHSCORES; HGETALL hash;
		XPENDING empty g; XRANGE log - +; XPENDING log g; XREADGROUP GROUP g bob STREAMS log >`
	if got, want := fmt.Sprint(answers(to, reads)), fmt.Sprint(answers(from, reads)); got != want {
		t.Errorf("the copy answers\n%q, and its source\n%q", got, want)
	}
}

func TestACopyOfMySQLNamesTheFunctionThatItsUserMayNotRead(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	from, _ := newStoreWithURL(t, mysqlstore.Driver)
	server := from.(*mysqlstore.Store).Server
	check(t, server.Execute(ctx, `CREATE USER clerk IDENTIFIED BY 'secret'; GRANT ALL ON idemstorm.* TO clerk;
		CREATE FUNCTION fee() RETURNS int DETERMINISTIC RETURN 1;
		CREATE DEFINER = clerk FUNCTION tax() RETURNS int DETERMINISTIC BEGIN RETURN 2; END;
		CREATE VIEW taxes AS SELECT tax() AS n`))
	address := &url.URL{Host: server.Addr(), User: url.UserPassword("clerk", "secret"), Path: "/idemstorm"}
	data, err := mysqlstore.Driver.Data.Export(ctx, store.Origin{URL: address})
	check(t, err)
	to, _ := newStoreWithURL(t, mysqlstore.Driver)
	check(t, data.Fill(ctx, to, store.Filling{Contained: true}))
	check(t, to.(store.Executor).Execute(ctx, "SELECT n FROM taxes"))
	if !strings.HasPrefix(data.Lacks, "the copy lacks the function fee, which") {
		t.Errorf("the user is told %q", data.Lacks)
	}
}
