//go:build live

package statement_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/statement"
)

var cluster *postgres.Cluster

func TestMain(m *testing.M) {
	var err error
	if cluster, err = postgres.Start(context.Background(), postgres.Options{Fast: true}); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	if err := cluster.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// What frameworks and teams put into a database: several schemas, a view, triggers, functions, partitions, row security.
const schemaSQL = `
CREATE TABLE users (id bigserial PRIMARY KEY, name text);
CREATE TABLE accounts (id integer PRIMARY KEY, user_id bigint NOT NULL REFERENCES users ON DELETE CASCADE, cash numeric NOT NULL DEFAULT 0);
CREATE TABLE keys (idem_key text NOT NULL, user_id bigint NOT NULL, status text, PRIMARY KEY (user_id, idem_key));
CREATE TABLE orders (id bigserial PRIMARY KEY, ref uuid UNIQUE, account_id integer REFERENCES accounts, cents bigint, created_at timestamptz DEFAULT now());
CREATE TABLE audit (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders, note text);
CREATE VIEW open_orders AS SELECT o.* FROM orders o JOIN accounts a ON a.id = o.account_id;
CREATE SCHEMA ledger;
CREATE TABLE ledger.entries (id bigserial PRIMARY KEY, account text, cents bigint);
CREATE TABLE ledger.orders (id bigint PRIMARY KEY);
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.note = upper(NEW.note); RETURN NEW; END $$;
CREATE TABLE stamped (id bigserial PRIMARY KEY, note text);
CREATE TRIGGER t BEFORE UPDATE ON stamped FOR EACH ROW EXECUTE FUNCTION touch();
CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit (note) VALUES ('x'); RETURN NEW; END $$;
CREATE TABLE logged (id integer PRIMARY KEY, note text);
CREATE TRIGGER t AFTER INSERT ON logged FOR EACH ROW EXECUTE FUNCTION log();
CREATE FUNCTION balance(a integer) RETURNS numeric LANGUAGE sql AS $$ SELECT cash FROM accounts WHERE id = a $$;
CREATE FUNCTION dynamic() RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'DELETE FROM ' || 'orders'; END $$;
CREATE TABLE events (id bigint, at date NOT NULL) PARTITION BY RANGE (at);
CREATE TABLE events_2026 PARTITION OF events FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
`

func catalog(t *testing.T) statement.Catalog {
	t.Helper()
	name := fmt.Sprintf("t%d_%s", os.Getpid(), strings.ToLower(t.Name()))
	if err := cluster.CreateDatabase(t.Context(), name); err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), cluster.DSN(name))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	if _, err := conn.Exec(t.Context(), schemaSQL); err != nil {
		t.Fatal(err)
	}
	c, err := statement.ReadCatalog(t.Context(), conn)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFootprints(t *testing.T) {
	c := catalog(t)
	for _, test := range []struct{ sql, want string }{
		{"begin", "nothing"},
		{"SELECT 1", "nothing"},
		{"SELECT t.oid FROM pg_type t WHERE t.typname = 'x'", "nothing"},
		{"SELECT cash FROM accounts WHERE id = $1", "public.accounts[id=7]: sees"},
		{"SELECT cash FROM accounts a WHERE a.id = $1 FOR UPDATE", "public.accounts[id=7]: sees locks deletes"},
		{"SELECT * FROM orders", "ledger.orders: sees; public.orders: sees"},
		{"SELECT * FROM orders ORDER BY id DESC LIMIT 1", "ledger.orders: sees; public.orders: sees orders"},
		{"SELECT * FROM open_orders", "ledger.orders: sees; public.accounts: sees; public.orders: sees"},
		{"UPDATE accounts SET cash = cash - 5 WHERE id = 7", "public.accounts[id=7]: sees locks"},
		{"INSERT INTO keys (idem_key, user_id) VALUES ($2, $1) ON CONFLICT DO NOTHING", "public.keys[idem_key=k user_id=7]: inserts; public.keys (user_id, idem_key)[idem_key=k user_id=7]: claims"},
		{"INSERT INTO audit (note) VALUES ('x')", "public.audit[note=x]: inserts numbers"},
		{"INSERT INTO orders (ref, account_id) VALUES ($3, $1) RETURNING id", "ledger.orders: inserts; ledger.orders (id): claims; public.accounts: refers; public.orders[account_id=7 ref=30313233343536373839414243444546]: inserts numbers; public.orders (ref)[ref=30313233343536373839414243444546]: claims"},
		{"INSERT INTO stamped (note) VALUES ('x')", "public.stamped[note=x]: inserts numbers"},
		{"INSERT INTO logged VALUES (1, 'x')", "public.audit: sees orders inserts numbers locks deletes; public.audit (id): claims; public.logged: inserts; public.logged (id): claims; public.orders: refers"},
		{"SELECT balance(1)", "public.accounts: sees"},
		{"SELECT dynamic()", "anything"},
		{"SELECT unknown()", "anything"},
		{"SELECT * FROM unknown", "anything"},
		{"INSERT INTO ledger.entries (account, cents) VALUES ('a', 1)", "ledger.entries[account=a cents=1]: inserts numbers"},
		{"INSERT INTO events_2026 VALUES (1, '2026-02-02')", "public.events: inserts"},
		{"DELETE FROM users WHERE id = $1", "public.accounts: sees refers locks deletes; public.orders: sees refers; public.users[id=7]: sees locks deletes; public.users (id)[id=7]: claims"},
		{"CREATE TABLE IF NOT EXISTS stamped (id bigint PRIMARY KEY, note text)", "all tables: inserts; definition of public.stamped: deletes"},
		{"CREATE TABLE unknown (id bigint)", "anything"},
		{"CREATE TABLE audit (order_id bigint REFERENCES orders)", "anything"},
		{"CREATE TABLE audit (LIKE orders)", "anything"},
		{"TRUNCATE ledger.entries", "definition of ledger.entries: deletes; ledger.entries: sees locks deletes; ledger.entries (id): claims"},
		{"TRUNCATE accounts, orders CASCADE", "anything"},
		{"ALTER TABLE audit ADD at date", "anything"},
		{"WITH orders AS (SELECT id FROM orders WHERE id = 3) SELECT * FROM orders", "ledger.orders[id=3]: sees; public.orders[id=3]: sees"},
	} {
		text := statement.Parse(test.sql)
		f := schedule.Footprint{}
		for at := range text.Statements {
			f = f.Union(c.Footprint(text, at, []statement.Param{{Value: []byte("7")}, {Value: []byte("k")}, {Value: []byte("0123456789ABCDEF"), Binary: true}}))
		}
		if got := f.String(); got != test.want {
			t.Errorf("%s\n got  %s\n want %s", test.sql, got, test.want)
		}
	}
}

// Whoever uses a table waits for a TRUNCATE, and fails before the table is there, so the order matters even if no row is the same.
func TestTheOrderOfAStatementAndItsTablesDefinitionMatters(t *testing.T) {
	c := catalog(t)
	of := func(sql string) schedule.Footprint {
		return statement.WithSchemaAccess(c.Footprint(statement.Parse(sql), 0, nil))
	}
	for _, test := range []struct {
		a, b string
		want bool
	}{
		{"TRUNCATE logged", "SELECT note FROM logged", false},
		{"TRUNCATE logged", "INSERT INTO stamped (note) VALUES ('x')", true},
		{"TRUNCATE audit", "INSERT INTO logged VALUES (1, 'x')", false}, // by a trigger
		{"CREATE TABLE stamped (id bigint)", "INSERT INTO stamped (note) VALUES ('x')", false},
		{"CREATE TABLE stamped (id bigint)", "CREATE TABLE IF NOT EXISTS stamped (id bigint)", false},
		{"CREATE TABLE stamped (id bigint)", "CREATE TABLE keys (id bigint)", true},
		{"SELECT note FROM logged", "SELECT note FROM logged", true},
	} {
		if got := schedule.Independent(of(test.a), of(test.b)); got != test.want {
			t.Errorf("%s; %s: independent %v, want %v", test.a, test.b, got, test.want)
		}
	}
	if a, b := of("TRUNCATE logged"), of("SELECT note FROM logged").End(); schedule.Independent(a, b) {
		t.Error("a TRUNCATE waits for the end of a transaction that has read the table")
	}
}
