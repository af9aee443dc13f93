//go:build live

package capture_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store/notify"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

func sent(table, payload string) string { return fmt.Sprintf(`%s[] > {"payload":%q}`, table, payload) }

func (r recorder) expectUnseen(parts ...string) {
	r.t.Helper()
	if got := r.Unseen(); !slices.EqualFunc(got, parts, strings.Contains) {
		r.t.Errorf("unseen: %q, want %q", got, parts)
	}
}

type texts struct{ *notify.Uses }

func (t texts) ReadSQL(_, sql string) { t.Uses.ReadSQL(sql) }

// throughProxy connects as a service does, and returns what sees its statements.
func throughProxy(t *testing.T, dsn string) (session, setup) {
	o := setup{Stores: evidence.Stores{SQL: dsn}, Notifies: new(notify.Uses)}
	proxy, err := pgwire.Listen(pgwire.Options{Upstream: cluster.Addr(), Texts: texts{o.Notifies}})
	check(t, err)
	t.Cleanup(func() { check(t, proxy.Close()) })
	dsn, err = postgres.ProxyDSN(dsn, proxy.Addr())
	check(t, err)
	return connect(t, dsn), o
}

func TestEachCommittedNotificationIsOneChange(t *testing.T) {
	dsn := newPostgres(t)
	connect(t, dsn).do(`CREATE TABLE a (n int);
		CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			PERFORM pg_notify('row_' || NEW.n, 'x'); NOTIFY stored; RETURN NULL; END $$;
		CREATE TRIGGER f AFTER INSERT ON a FOR EACH ROW EXECUTE FUNCTION f();
		CREATE VIEW v AS SELECT pg_notify('parsed', '')::text`)
	db, o := throughProxy(t, dsn)
	db.do(`PREPARE early AS SELECT pg_notify('early', 'x'); EXECUTE early`)
	r := record(t, o)
	listener, err := pgx.Connect(t.Context(), dsn)
	check(t, err)
	defer listener.Close(t.Context())
	_, err = listener.Exec(t.Context(), `LISTEN early`)
	check(t, err)

	db.do(`EXECUTE early`).do(`INSERT INTO a VALUES (1)`).do(`SELECT * FROM v`)
	c := r.expect(sent("NOTIFY early", "x"), sent("NOTIFY parsed", ""), sent("NOTIFY row_1", "x"), sent("NOTIFY stored", ""),
		`a[] > {"n":1}`)
	if len(c) == 5 && c[2].Tx != c[4].Tx {
		t.Errorf("the message and the row have different transactions: %+v", c)
	}
	if m, err := listener.WaitForNotification(t.Context()); err != nil || m.Payload != "x" {
		t.Errorf("the service heard %+v, %v", m, err)
	}

	db.do(`BEGIN; NOTIFY ship, 'a'; SELECT pg_notify('ship', 'b'), pg_notify('ship', 'b');
		SAVEPOINT s; NOTIFY undone; SELECT pg_notify('ship', 'undone'); ROLLBACK TO s`)
	r.expect()
	db.do(`COMMIT`).do(`NOTIFY ship, 'a'`).do(`BEGIN; NOTIFY ship; SELECT pg_notify('ship', 'c'); ROLLBACK`)
	r.expect(sent("NOTIFY ship", "b"), sent("NOTIFY ship", "a"), sent("NOTIFY ship", "a"))
	db.do(`BEGIN READ ONLY; SELECT pg_notify('sh' || 'ip', 'd'), pg_notify('other', NULL); COMMIT`)
	r.expect(sent("NOTIFY other", ""), sent("NOTIFY ship", "d"))
	r.expectUnseen()

	db.do(`DO $$ BEGIN EXECUTE 'NOTIFY ' || 'hidden'; END $$`)
	db.do(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`)
	db.do(`SELECT pg_notify('later', 'e')`)
	r.expect(sent("NOTIFY later", "e"))
	r.expectUnseen("computed", "ended its connections")
	check(t, r.Remove(t.Context()))
	if id := db.do(`EXECUTE early`).number(`SELECT 'pg_notify'::regproc::oid::int`); id >= 16384 {
		t.Errorf("after Remove, pg_notify is still the function %d", id)
	}
}

func TestWithoutASuperuserOnlyComputedChannelsAreUnseen(t *testing.T) {
	admin := connect(t, newPostgres(t))
	admin.do(`DO $$ BEGIN EXECUTE format('GRANT CREATE ON DATABASE %I TO public', current_database()); END $$`)
	_, dsn := newRole(admin)
	db, o := throughProxy(t, dsn)
	r := record(t, o)
	db.do(`SELECT pg_notify('ship', 'a')`).do(`NOTIFY ship, 'b'`)
	r.expect(sent("NOTIFY ship", "a"), sent("NOTIFY ship", "b"))
	r.expectUnseen()
	db.do(`SELECT pg_notify(lower('X'), '')`)
	r.expectUnseen("no superuser")
}

func TestRedisMessagesAreChangesAndFindNoSubscriber(t *testing.T) {
	_, client, o := newRedis(t)
	send(t, client, "XADD old 5-0 a 1")
	r := record(t, o)
	if n, err := client.Publish(t.Context(), "ship", "\"é\"\n").Result(); n != 0 || err != nil {
		t.Errorf("PUBLISH returned %d, %v", n, err)
	}
	send(t, client, "EVAL redis.call('publish','lua',7)return(1) 0; MULTI; PUBLISH no 1; DISCARD; MULTI; PUBLISH tx 1; EXEC")
	r.expect(sent("PUBLISH lua", "7"), sent("PUBLISH ship", "\"é\"\n"), sent("PUBLISH tx", "1"))

	send(t, client, "XADD s MAXLEN 1 * n 1; XADD s MAXLEN ~ 1 LIMIT 9 * n 2; XTRIM s MAXLEN 0; XADD old 6 n 3")
	for _, refused := range [][]any{{"old", "5-0"}, {"old", "6"}, {"absent", "NOMKSTREAM", "*"}} {
		if err := client.Do(t.Context(), slices.Concat([]any{"XADD"}, refused, []any{"n", 0})...).Err(); err == nil {
			t.Errorf("XADD %v added an entry", refused)
		}
	}
	r.expect(`XADD old[] > {"payload":{"n":"3"}}`, `XADD s[] > {"payload":{"n":"1"}}`, `XADD s[] > {"payload":{"n":"2"}}`)
	send(t, client, "DEL old")
	r.expect()
	send(t, client, "XADD old 1 n 4")
	r.expect(`XADD old[] > {"payload":{"n":"4"}}`)
	r.expectUnseen()
	send(t, client, "CLIENT KILL TYPE normal; PUBLISH lost 1")
	r.expect()
	r.expectUnseen("ended its connections")
}
