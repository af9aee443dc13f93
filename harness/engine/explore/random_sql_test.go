//go:build live

package explore_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

var randomPrograms = flag.Int("random-programs", 6, "how many random SQL programs are explored with and without reduction")

const randomSchema = `
CREATE TABLE orders (id bigserial PRIMARY KEY, key text);
CREATE TABLE accounts (id integer PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE keys (k text PRIMARY KEY);
CREATE TABLE notes (id bigserial PRIMARY KEY, who text NOT NULL, account integer REFERENCES accounts);
CREATE TABLE extra (id integer);
CREATE TABLE logs (id integer);
CREATE FUNCTION noted() RETURNS text LANGUAGE sql AS $$ SELECT count(*)::text FROM notes $$;
CREATE VIEW rich AS SELECT id FROM accounts WHERE balance > 10`

// Statements that lock nothing, and those that lock accounts, keys and notes. A program takes them in this order, so that no deadlock ends it.
var randomStatements = [][]string{
	{
		`SELECT sum(balance)::text FROM accounts`, `SELECT balance::text FROM accounts WHERE id = 1`, `SELECT balance::text FROM accounts WHERE id = 2`,
		`SELECT count(*)::text FROM keys`, `SELECT k FROM keys WHERE k = 'a'`, `SELECT noted()`, `SELECT count(*)::text FROM rich`,
		`SELECT coalesce(string_agg(who, ',' ORDER BY id), 'none') FROM notes`, `SELECT who FROM notes ORDER BY id DESC LIMIT 1`,
	},
	{
		`UPDATE accounts SET balance = balance + 1 WHERE id = 1 RETURNING balance::text`, `UPDATE accounts SET balance = balance * 2 WHERE id = 1 RETURNING balance::text`,
		`SELECT balance::text FROM accounts WHERE id = 1 FOR UPDATE`, `SELECT balance::text FROM accounts WHERE id = 1 FOR SHARE`,
		`UPDATE accounts SET balance = (SELECT count(*) FROM notes) WHERE id = 1 RETURNING balance::text`,
		`UPDATE accounts SET balance = balance + 1 WHERE id = 1 AND EXISTS (SELECT 1 FROM keys WHERE k = 'a') RETURNING balance::text`,
	},
	{
		`INSERT INTO keys VALUES ('a') ON CONFLICT DO NOTHING RETURNING k`, `INSERT INTO keys VALUES ('a') RETURNING k`, `DELETE FROM keys WHERE k = 'a' RETURNING k`,
		`INSERT INTO keys VALUES ('a') ON CONFLICT (k) DO UPDATE SET k = 'a' RETURNING k`, `INSERT INTO keys VALUES ('b') ON CONFLICT DO NOTHING RETURNING k`,
	},
	{
		`INSERT INTO notes (who) VALUES ('$me') RETURNING who`, `INSERT INTO notes (who, account) VALUES ('$me', 2) RETURNING who`,
		`INSERT INTO notes (who) SELECT '$me' WHERE NOT EXISTS (SELECT 1 FROM notes) RETURNING who`,
	},
	{
		`CREATE TABLE extra (id integer)`, `CREATE TABLE IF NOT EXISTS extra (id integer)`, `SELECT count(*)::text FROM extra`, `INSERT INTO extra VALUES (1) RETURNING id::text`,
		`SELECT count(*)::text FROM pg_tables WHERE tablename = 'extra'`, `TRUNCATE logs`, `SELECT count(*)::text FROM logs`, `INSERT INTO logs VALUES (1) RETURNING id::text`,
		`SELECT pg_advisory_xact_lock(1)::text`,
	},
}

// definitions is the class of statements that need or change the definition of a table. Two of them in a transaction could end in a deadlock.
const definitions = 4

// randomProgram is two or three statements of one actor, in a transaction or not.
func randomProgram(random *rand.Rand, me string) (statements []string, inTransaction bool) {
	for range 2 + random.IntN(2) {
		class := random.IntN(len(randomStatements))
		statements = append(statements, fmt.Sprint(class)+randomStatements[class][random.IntN(len(randomStatements[class]))])
	}
	defining := 0
	for _, sql := range statements {
		if sql[0] == '0'+definitions {
			defining++
		}
	}
	inTransaction = random.IntN(3) > 0 && defining < 2
	if inTransaction {
		slices.SortStableFunc(statements, func(a, b string) int { return int(a[0]) - int(b[0]) })
	}
	for i, sql := range statements {
		statements[i] = strings.ReplaceAll(sql[1:], "$me", me)
	}
	return statements, inTransaction
}

// What commutes is decided by rules about PostgreSQL. Real statements hold them to it.
func TestReductionReachesTheSameOutcomesOfRandomSQL(t *testing.T) {
	var mu sync.Mutex
	var programs, seen [2][]string
	var inTransaction [2]bool
	var handlers []handler
	for me := range 2 {
		handlers = append(handlers, func(ctx context.Context, pool *pgxpool.Pool, _ string) int {
			run := func(query func(context.Context, string, ...any) pgx.Row) error {
				for _, sql := range programs[me] {
					var got string
					err := query(ctx, sql, pgx.QueryExecModeExec).Scan(&got) // one message, so that a table may be missing until the statement runs
					var failed *pgconn.PgError
					switch {
					case errors.As(err, &failed):
						got = failed.Code
					case err != nil:
						got = "no row"
					}
					mu.Lock()
					seen[me] = append(seen[me], got)
					mu.Unlock()
					if failed != nil {
						return err
					}
				}
				return nil
			}
			if inTransaction[me] {
				_ = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return run(tx.QueryRow) })
			} else {
				_ = run(pool.QueryRow)
			}
			return http.StatusCreated
		})
	}
	r := open(t, randomSchema, explore.StageOptions{}, false, handlers...)
	r.warm()
	scenario := r.scenario("")
	scenario.Fresh = func(ctx context.Context) (explore.Case, error) {
		mu.Lock()
		seen = [2][]string{}
		mu.Unlock()
		_, err := r.admin.Exec(ctx, `DROP TABLE IF EXISTS extra; TRUNCATE accounts, keys, notes, logs; INSERT INTO logs VALUES (1); INSERT INTO accounts VALUES (1, 10), (2, 20); INSERT INTO keys VALUES ('c')`)
		return explore.Case{Key: uuid.NewString()}, err
	}
	scenario.Judge = func(ctx context.Context, _ explore.Case, _ []explore.Play) (o schedule.Outcome, err error) {
		err = r.admin.QueryRow(ctx, `SELECT concat((SELECT string_agg(a::text, ' ' ORDER BY a) FROM accounts a), (SELECT string_agg(k, ' ' ORDER BY k) FROM keys),
			(SELECT string_agg(who, ' ' ORDER BY who) FROM notes), (SELECT count(*) FROM logs), to_regclass('extra'))`).Scan(&o.Record)
		mu.Lock()
		defer mu.Unlock()
		o.Answers = []string{strings.Join(seen[0], ";"), strings.Join(seen[1], ";")}
		return o, err
	}
	search := func(reduce bool) (list []string, result schedule.Result) {
		result, err := explore.Search(t.Context(), r.stage.System(scenario), explore.Options{Preemptions: schedule.Unbounded, Reduce: reduce, KeepGoing: true, Classes: []string{"", ""}})
		must(t, err)
		for _, c := range result.Outcomes {
			list = append(list, c.Outcome.Fingerprint())
		}
		slices.Sort(list)
		return list, result
	}
	for seed := range uint64(*randomPrograms) {
		random := rand.New(rand.NewPCG(seed, 1))
		for me := range programs {
			programs[me], inTransaction[me] = randomProgram(random, fmt.Sprint("actor", me))
		}
		all, full := search(false)
		some, reduced := search(true)
		if !full.Complete || !reduced.Complete || !slices.Equal(all, some) {
			t.Errorf("program %d: %q, transactions %v\nall %d: %q %q\nreduced %d: %q %q", seed, programs, inTransaction,
				full.Schedules, all, full.Open, reduced.Schedules, some, reduced.Open)
		}
		t.Logf("program %d: %d schedules, %d reduced, %d outcomes", seed, full.Schedules, reduced.Schedules, len(all))
	}
}
