//go:build live

package capture_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
)

const postgresSchema = `
CREATE SCHEMA "Money";
CREATE TYPE "Money".mood AS ENUM ('good', 'bad');
CREATE TABLE accounts (id serial PRIMARY KEY, owner text UNIQUE, cents bigint, twice bigint GENERATED ALWAYS AS (cents * 2) STORED);
CREATE TABLE "Money"."Odd Name" (
    id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, account int NOT NULL REFERENCES accounts ON DELETE CASCADE, gone int,
    mood "Money".mood, rate float8, raw bytea, doc json, tags text[], at timestamptz DEFAULT now()
);
ALTER TABLE "Money"."Odd Name" DROP COLUMN gone;
CREATE TABLE no_key (word text);
CREATE TABLE large AS SELECT g AS id, 'row ' || g AS text FROM generate_series(1, 600) g;
CREATE TABLE parts (id int, region text, PRIMARY KEY (id, region)) PARTITION BY LIST (region);
CREATE TABLE parts_a PARTITION OF parts FOR VALUES IN ('a');
CREATE TABLE parts_b PARTITION OF parts FOR VALUES IN ('b');
CREATE VIEW rich AS SELECT * FROM accounts WHERE cents > 100;
INSERT INTO accounts (owner, cents) VALUES ('ann', 100), ('ben', 200), ('eve', 300);
INSERT INTO "Money"."Odd Name" (account, mood, rate, raw, doc, tags) VALUES (1, 'good', 0.1, '\x00ff', '{"b":  1, "a": null}', '{"x, y",NULL}'), (2, NULL, 'NaN', NULL, NULL, '{}');
INSERT INTO no_key VALUES ('twin'), ('twin'), (NULL);
INSERT INTO parts VALUES (1, 'a'), (2, 'b');`

// contents are all rows as text, in their physical order. Rows of large tables may change places.
func contents(t *testing.T, conn *pgx.Conn) (out []string) {
	t.Helper()
	for _, query := range []string{
		`TABLE accounts`, `TABLE "Money"."Odd Name"`, `TABLE no_key`, `TABLE parts`, `SELECT * FROM large ORDER BY id`,
	} {
		rows, err := conn.Query(t.Context(), `SELECT t::text FROM (`+query+`) AS t`)
		if err != nil {
			t.Fatal(err)
		}
		list, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, query)
		out = append(out, list...)
	}
	return out
}

func TestEveryChangeIsToldAndUndone(t *testing.T) {
	ctx := t.Context()
	dsn := newPostgres(t)
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, postgresSchema); err != nil {
		t.Fatal(err)
	}
	s := checkpointOf(t, pgstore.At(pgstore.Options{DSN: dsn}))

	before := contents(t, conn)
	for name, c := range map[string]struct {
		sql  string
		want []string
	}{
		"nothing":   {`SELECT 1`, nil},
		"rolled":    {`BEGIN; DELETE FROM accounts; ROLLBACK`, nil},
		"and back":  {`INSERT INTO no_key VALUES ('new'); DELETE FROM no_key WHERE word = 'new'`, nil},
		"update":    {`UPDATE accounts SET cents = 50 WHERE id = 1`, []string{`+accounts "cents": 50`, `-accounts "cents": 100`}},
		"twice":     {`UPDATE accounts SET cents = 50 WHERE id = 1; UPDATE accounts SET cents = 0 WHERE id = 1`, []string{`+accounts "cents": 0`, `-accounts "cents": 100`}},
		"cascade":   {`DELETE FROM accounts WHERE id = 1`, []string{`-"Money"."Odd Name" "rate": 0.1`, `-accounts "cents": 100`}},
		"twins":     {`DELETE FROM no_key WHERE ctid = (SELECT min(ctid) FROM no_key WHERE word = 'twin')`, []string{`-no_key "word": "twin"`}},
		"large":     {`UPDATE large SET text = 'x' WHERE id = 7; INSERT INTO large VALUES (0, 'y')`, []string{`+large "text": "x"`, `+large "text": "y"`, `-large "text": "row 7"`}},
		"partition": {`UPDATE parts SET region = 'b' WHERE id = 1`, []string{`+parts "region": "b"`, `-parts "region": "a"`}},
		"truncate":  {`TRUNCATE no_key`, []string{`-no_key "word": "twin"`, `-no_key "word": "twin"`, `-no_key "word": null`}},
		"odd dates": {`SET datestyle = 'SQL, DMY'; SET search_path = "Money"; UPDATE "Odd Name" SET rate = 0.3 WHERE id = 1; RESET ALL`, []string{`+"Money"."Odd Name" "rate": 0.3`, `-"Money"."Odd Name" "rate": 0.1`}},
	} {
		for range 3 { // the first time a table is copied, and later it is restored from its copy
			if _, err := conn.Exec(ctx, c.sql); err != nil {
				t.Fatal(name, err)
			}
			changes, err := s.Rewind(ctx)
			if err != nil {
				t.Fatal(name, err)
			}
			var got []string
			for _, change := range changes {
				sign := "-"
				if change.Added {
					sign = "+"
				}
				for _, want := range c.want {
					if _, pair, _ := strings.Cut(want[1:], ` "`); strings.HasPrefix(want, sign+change.Table) && strings.Contains(string(change.Row), `"`+pair) {
						got = append(got, want)
						break
					}
				}
			}
			slices.Sort(got)
			if diff := cmp.Diff(c.want, got); diff != "" || len(changes) != len(c.want) {
				t.Errorf("%s: %d changes: %s", name, len(changes), diff)
			}
			after := contents(t, conn)
			slices.Sort(before)
			slices.Sort(after)
			if diff := cmp.Diff(before, after); diff != "" {
				t.Fatalf("%s: the rows are not as before:\n%s", name, diff)
			}
		}
	}
}

// A service that takes any free row, or the first of equal ones, takes the same row in each schedule.
func TestASmallTableKeepsItsOrder(t *testing.T) {
	ctx := t.Context()
	dsn := newPostgres(t)
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, `CREATE TABLE few (id int PRIMARY KEY, n int); INSERT INTO few VALUES (1, 0), (2, 0);
		CREATE TABLE more (id int PRIMARY KEY, n int, filler text); INSERT INTO more SELECT g, 0, repeat('x', 100) FROM generate_series(1, 150) g`); err != nil {
		t.Fatal(err)
	}
	s := checkpointOf(t, pgstore.At(pgstore.Options{DSN: dsn}))
	var first string
	for n := range 300 {
		if _, err := conn.Exec(ctx, fmt.Sprintf(`UPDATE few SET n = n + 1 WHERE id <> %d; UPDATE more SET n = n + 1 WHERE id %% 20 = %[1]d`, n%4)); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Rewind(ctx); err != nil {
			t.Fatal(err)
		}
		var order string
		if err := conn.QueryRow(ctx, `SELECT (SELECT string_agg(id::text, ' ') FROM few) || (SELECT string_agg(id::text, ' ') FROM more)`).Scan(&order); err != nil {
			t.Fatal(err)
		}
		if n == 0 {
			first = order
		} else if order != first {
			t.Fatalf("after %d schedules: %s\nnot %s", n, order, first)
		}
	}
}

// checkpointOf saves the present rows of a store. The end of the test closes both.
func checkpointOf(t *testing.T, s store.Store) store.Checkpoint {
	t.Helper()
	t.Cleanup(func() { check(t, s.Close(context.Background())) })
	saved, err := s.(store.Rewinder).Checkpoint(t.Context())
	check(t, err)
	t.Cleanup(func() { check(t, saved.Close(context.Background())) })
	return saved
}
