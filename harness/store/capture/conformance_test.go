//go:build live

package capture_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/tidwall/gjson"
	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// store keeps a number "value" for each id, which is 0 at first.
type subject struct {
	options             setup
	kind                effect.Store
	table               string
	eachWrite           bool // and not only net changes
	create, add, remove func(id int) error
}

// conform checks what holds for every backend.
func conform(t *testing.T, s subject) {
	check(t, errors.Join(s.create(1), s.create(2), s.create(3)))
	r := record(t, s.options)
	expect := func(want ...string) {
		t.Helper()
		var got []string
		for _, c := range r.read() {
			if c.Store != s.kind || c.Table != s.table || (c.Tx != "") != s.eachWrite {
				t.Errorf("wrong store, table or transaction in %+v", c)
			}
			got = append(got, fmt.Sprintf("%s:%s>%s", c.Row, gjson.GetBytes(c.Old, "value"), gjson.GetBytes(c.New, "value")))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("changes are %q, want %q", got, want)
		}
	}
	expect()
	check(t, errors.Join(s.add(1), s.remove(2), s.create(4)))
	expect("1:0>1", "2:0>", "4:>0")
	expect()

	check(t, errors.Join(s.add(1), s.add(1), s.create(5), s.remove(5)))
	past, cancel := context.WithDeadline(t.Context(), time.Unix(1, 0))
	defer cancel()
	if _, err := r.Read(past); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Read past its deadline returned %v", err)
	}
	if s.eachWrite {
		expect("1:1>2", "1:2>3", "5:0>", "5:>0")
	} else {
		expect("1:1>3")
	}
	readBesideWriters(t, r, s, 3)

	check(t, errors.Join(r.Close(t.Context()), s.add(4)))
	r = record(t, s.options)
	check(t, s.add(4))
	expect("4:1>2")

	check(t, errors.Join(r.Remove(t.Context()), s.add(4)))
	r.expectError("has ended")
	r = record(t, s.options)
	check(t, s.add(4))
	expect("4:3>4")
}

// readBesideWriters checks that each change of a row starts where the last one ended, also when reads are interrupted.
func readBesideWriters(t *testing.T, r recorder, s subject, id int) {
	const writers, writes = 3, 60
	var group errgroup.Group
	for range writers {
		group.Go(func() (err error) {
			for range writes {
				err = errors.Join(err, s.add(id))
			}
			return err
		})
	}
	var changes []effect.Change
	for i := range 10 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i)*200*time.Microsecond)
		found, _ := r.Read(ctx) // a read that fails must lose nothing
		cancel()
		changes = slices.Concat(changes, found, r.read())
	}
	check(t, group.Wait())
	value := "0"
	for _, c := range append(changes, r.read()...) {
		if gjson.GetBytes(c.Old, "value").String() != value {
			t.Fatalf("after the value %s comes a change from %s", value, c.Old)
		}
		value = gjson.GetBytes(c.New, "value").String()
	}
	if value != strconv.Itoa(writers*writes) {
		t.Errorf("the changes end at %s, want %d", value, writers*writes)
	}
}

// inSQL runs a test in each kind of SQL database, with a log and read-only.
func inSQL(t *testing.T, test func(*testing.T, session, setup, effect.Store)) {
	for _, readOnly := range []bool{false, true} {
		run := func(name string, kind effect.Store, create func(testing.TB) string) {
			t.Run(fmt.Sprintf("%s,ReadOnly=%t", name, readOnly), func(t *testing.T) {
				db := connect(t, create(t))
				test(t, db, setup{Stores: evidence.Stores{SQL: db.dsn}, ReadOnly: readOnly}, kind)
			})
		}
		run("PostgreSQL", effect.Postgres, newPostgres)
		run("MySQL", effect.MySQL, newMySQL)
	}
}

func TestSQLDatabasesConform(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, kind effect.Store) {
		db.do(`CREATE TABLE accounts (id int PRIMARY KEY, value int)`)
		pool := make(chan session, 3)
		for range cap(pool) {
			pool <- connect(t, db.dsn)
		}
		write := func(sql string) func(int) error {
			return func(id int) error {
				s := <-pool
				_, err := s.conn.ExecContext(t.Context(), fmt.Sprintf(sql, id))
				pool <- s
				return err
			}
		}
		conform(t, subject{
			options: o, kind: kind, table: "accounts", eachWrite: !o.ReadOnly,
			create: write(`INSERT INTO accounts VALUES (%d, 0)`),
			add:    write(`UPDATE accounts SET value = value + 1 WHERE id = %d`),
			remove: write(`DELETE FROM accounts WHERE id = %d`),
		})
	})
}

func TestRowsAreKnownByTheirPrimaryKey(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE pairs (a int, b varchar(9), PRIMARY KEY (a, b)); CREATE TABLE bag (t decimal(30, 2));
			INSERT INTO pairs VALUES (1, 'x'); INSERT INTO bag VALUES (1), (1)`)
		r := record(t, o)
		db.do(`UPDATE pairs SET a = 2; UPDATE bag SET t = t; INSERT INTO bag VALUES (1), (12345678901234567890123.45)`)
		r.expect(`bag[] > {"t":1.00}`, `bag[] > {"t":12345678901234567890123.45}`,
			`pairs[[1,"x"]] {"a":1,"b":"x"} >`, `pairs[[2,"x"]] > {"a":2,"b":"x"}`)
	})
}

func TestOpenTransactionsAreNeitherReadNorAwaited(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE a (id int PRIMARY KEY)`)
		r := record(t, o)
		slow := connect(t, db.dsn).do(`BEGIN; INSERT INTO a VALUES (1)`)
		db.do(`INSERT INTO a VALUES (2), (3)`).do(`BEGIN; INSERT INTO a VALUES (9); ROLLBACK`)
		slow.do(`INSERT INTO a VALUES (4); SAVEPOINT s; INSERT INTO a VALUES (8); ROLLBACK TO s`)
		r.expect(`a[2] > {"id":2}`, `a[3] > {"id":3}`)
		r.expect()
		slow.do(`COMMIT`)
		r.expect(`a[1] > {"id":1}`, `a[4] > {"id":4}`)
	})
}

func TestNewAndAlteredTablesAreFollowed(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		r := record(t, o)
		db.do(`CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1); CREATE TABLE b AS SELECT 7 AS n`)
		r.expect(`a[1] > {"id":1}`, `b[] > {"n":7}`)
		db.do(`DELETE FROM a; ALTER TABLE a ADD n int`)
		r.expect(`a[1] {"id":1} >`)
		db.do(`ALTER TABLE a RENAME TO c`)
		r.expect()
		db.do(`INSERT INTO c VALUES (2, NULL)`)
		r.expect(`c[2] > {"id":2,"n":null}`)
	})
}

func TestOnlySkipIDsChangesGeneratedNumbers(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, kind effect.Store) {
		last := map[effect.Store]string{effect.Postgres: "SELECT lastval()", effect.MySQL: "SELECT last_insert_id()"}[kind]
		db.do(`CREATE TABLE a (id serial PRIMARY KEY, n int NOT NULL); CREATE TABLE b (id serial PRIMARY KEY, n int)`)
		r, id := record(t, o), 0
		for _, other := range []string{`SELECT 1`, `BEGIN; SELECT * FROM a`} {
			connect(t, db.dsn).do(other)
			check(t, r.SkipIDs(t.Context(), []string{"a", "unknown", "Redis"}))
			next := db.do(`INSERT INTO a (n) VALUES (0)`).number(last)
			if skipped := next > id+1; skipped == o.ReadOnly || next > id+20 {
				t.Errorf("beside %q, the id after %d is %d", other, id, next)
			}
			id = next
			r.expect(fmt.Sprintf(`a[%d] > {"id":%[1]d,"n":0}`, id))
		}
		if id := db.do(`INSERT INTO b (n) VALUES (0)`).number(last); id != 1 {
			t.Errorf("the first id of another table is %d", id)
		}
	})
}

func TestTablesOfLooksThroughViews(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE a (id int PRIMARY KEY, c int); CREATE TABLE b (id int); CREATE TABLE c (id int);
			CREATE VIEW v AS SELECT a.id FROM a JOIN b ON a.id = b.id; CREATE VIEW w AS SELECT * FROM v`)
		r := record(t, o)
		for sql, want := range map[string][]string{
			`SELECT id, c, 'FROM b' FROM /* c */ a AS b WHERE id = 1 ORDER BY id, c;`: {"a"},
			`SELECT * FROM w`:                                   {"a", "b"},
			`SELECT * FROM (SELECT id, c FROM a) x, b`:          {"a", "b"},
			`SELECT (SELECT max(id) FROM c), id FROM b LIMIT 1`: {"b", "c"},
			`SELECT 1`: nil,
		} {
			if got, err := r.TablesOf(t.Context(), r.sql, sql); err != nil || !slices.Equal(got, want) {
				t.Errorf("%s reads %q (%v), want %q", sql, got, err, want)
			}
		}
		if _, err := r.TablesOf(t.Context(), r.sql, `SELECT * FROM missing`); err == nil {
			t.Error("a query of a missing table gave no error")
		}
		r.expect()
	})
}
