//go:build live

package explore_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

const ordersSchema = `CREATE TABLE orders (id bigserial PRIMARY KEY, key text)`

const keyedSchema = ordersSchema + `; CREATE TABLE keys (key text PRIMARY KEY, status text)`

var everyOrder = explore.Options{Preemptions: schedule.Unbounded, KeepGoing: true}

// reads sends k statements that change nothing.
func reads(k int) handler {
	return func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		for range k {
			if _, err := pool.Exec(ctx, `SELECT count(*) FROM orders WHERE key = $1`, key); err != nil {
				return http.StatusInternalServerError
			}
		}
		return http.StatusCreated
	}
}

func binomial(n, k int) int {
	out := 1
	for i := 1; i <= k; i++ {
		out = out * (n - k + i) / i
	}
	return out
}

func TestOneStatementTransactionsAreExploredInEveryOrder(t *testing.T) {
	for k := 1; k <= 4; k++ {
		r := open(t, ordersSchema, explore.StageOptions{}, false, reads(k), reads(k))
		got := r.search("", everyOrder)
		if want := binomial(2*k, k); got.Schedules != want || !got.Complete {
			t.Errorf("%d statements each: %d schedules, want C(%d,%d) = %d: %q", k, got.Schedules, 2*k, k, want, got.Open)
		}
	}
}

func TestReadsCommute(t *testing.T) {
	r := open(t, ordersSchema, explore.StageOptions{}, false, reads(4), reads(4))
	o := everyOrder
	o.Reduce = true
	if got := r.search("", o); got.Schedules != 1 {
		t.Errorf("%d schedules, want 1", got.Schedules)
	}
}

const insertWhereNotExists = `INSERT INTO orders (key) SELECT $1 WHERE NOT EXISTS (SELECT 1 FROM orders WHERE key = $1)`

func oneStatement(ctx context.Context, pool *pgxpool.Pool, key string) int {
	tag, err := pool.Exec(ctx, insertWhereNotExists, key)
	switch {
	case err != nil:
		return http.StatusInternalServerError
	case tag.RowsAffected() == 0:
		return http.StatusConflict
	}
	return http.StatusCreated
}

func TestARaceInsideOneAutocommittedStatementIsFound(t *testing.T) {
	r := open(t, ordersSchema, explore.StageOptions{}, false, oneStatement, oneStatement)
	got := r.search("same", explore.Options{Preemptions: schedule.Unbounded, Reduce: true, Symmetry: true})
	if got.Violating != 1 || got.Schedule.Preemptions != 1 || len(got.Schedule.Steps) != 4 {
		t.Fatalf("got %+v", got)
	}
	again, err := explore.Replay(t.Context(), r.stage.System(r.scenario("same")), got.Schedule)
	must(t, err)
	if again.Outcome.Fingerprint() != got.Schedule.Outcome.Fingerprint() {
		t.Errorf("replayed to %q", again.Outcome.Fingerprint())
	}
}

// claimed inserts a key first, and the order in a transaction of its own.
func claimed(ctx context.Context, pool *pgxpool.Pool, key string) int {
	tag, err := pool.Exec(ctx, `INSERT INTO keys (key, status) VALUES ($1, 'in_flight') ON CONFLICT DO NOTHING`, key)
	if err != nil {
		return http.StatusInternalServerError
	}
	if tag.RowsAffected() == 0 {
		return http.StatusConflict
	}
	return inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`, `UPDATE keys SET status = 'completed' WHERE key = $1`)
}

func inTransaction(ctx context.Context, pool *pgxpool.Pool, key string, statements ...string) int {
	status := http.StatusCreated
	err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		for _, sql := range statements {
			tag, err := tx.Exec(ctx, sql, key)
			if err != nil {
				return err
			}
			if tag.RowsAffected() == 0 {
				status = http.StatusConflict
				return pgx.ErrTxClosed
			}
		}
		return nil
	})
	if err != nil && status == http.StatusCreated {
		return http.StatusInternalServerError
	}
	return status
}

// claimedInside holds the key's row for as long as the transaction lasts, so that a duplicate waits in the database.
func claimedInside(ctx context.Context, pool *pgxpool.Pool, key string) int {
	return inTransaction(ctx, pool, key, `INSERT INTO keys (key) VALUES ($1) ON CONFLICT DO NOTHING`, `INSERT INTO orders (key) VALUES ($1)`)
}

// raced reads before it writes.
func raced(ctx context.Context, pool *pgxpool.Pool, key string) int {
	var n int
	if err := pool.QueryRow(ctx, `SELECT count(*) FROM keys WHERE key = $1`, key).Scan(&n); err != nil {
		return http.StatusInternalServerError
	}
	if n > 0 {
		return http.StatusConflict
	}
	return inTransaction(ctx, pool, key, `INSERT INTO keys (key) VALUES ($1) ON CONFLICT DO NOTHING`, `INSERT INTO orders (key) VALUES ($1)`)
}

// racedUnconstrained does the same without a unique constraint.
func racedUnconstrained(ctx context.Context, pool *pgxpool.Pool, key string) int {
	var n int
	if err := pool.QueryRow(ctx, `SELECT count(*) FROM orders WHERE key = $1`, key).Scan(&n); err != nil {
		return http.StatusInternalServerError
	}
	if n > 0 {
		return http.StatusConflict
	}
	return inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`)
}

func outcomes(r schedule.Result) (out []string) {
	for _, c := range r.Outcomes {
		answers := slices.Sorted(slices.Values(c.Outcome.Answers))
		c.Outcome.Answers = answers
		if s := c.Outcome.Fingerprint(); !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	slices.Sort(out)
	return out
}

func TestReductionReachesTheSameOutcomesOfAServer(t *testing.T) {
	for name, h := range map[string]handler{"claimed": claimed, "claimed inside": claimedInside, "raced": raced, "raced unconstrained": racedUnconstrained} {
		t.Run(name, func(t *testing.T) {
			r := open(t, keyedSchema, explore.StageOptions{}, false, h, h)
			all := r.search("same", everyOrder)
			o := everyOrder
			o.Reduce, o.Symmetry = true, true
			reduced := r.search("same", o)
			if !all.Complete || !reduced.Complete || !slices.Equal(outcomes(all), outcomes(reduced)) {
				t.Errorf("all %d: %q %q\nreduced %d: %q %q", all.Schedules, outcomes(all), all.Open, reduced.Schedules, outcomes(reduced), reduced.Open)
			}
			t.Logf("%d schedules, %d reduced", all.Schedules, reduced.Schedules)
		})
	}
}

func TestADuplicateThatWaitsInTheDatabaseIsSeenAsBlocked(t *testing.T) {
	r := open(t, keyedSchema, explore.StageOptions{}, false, claimedInside, claimedInside)
	r.warm()
	waited := false
	system := watched{r.stage.System(r.scenario("same")), func(m explore.Moment) {
		for _, b := range m.Blocked {
			waited = waited || slices.Equal(b.On, []int{1 - b.Step.Actor})
		}
	}}
	got, err := explore.Search(t.Context(), system, everyOrder)
	must(t, err)
	if !waited || got.Violating > 0 || !got.Complete {
		t.Errorf("waited %v, result %+v", waited, got)
	}
}

// watched shows every moment of a system.
type watched struct {
	explore.System
	see func(explore.Moment)
}

func (w watched) Begin(ctx context.Context) (explore.Run, error) {
	run, err := w.System.Begin(ctx)
	return watchedRun{run, w.see}, err
}

type watchedRun struct {
	explore.Run
	see func(explore.Moment)
}

func (w watchedRun) Settle(ctx context.Context) (explore.Moment, error) {
	m, err := w.Run.Settle(ctx)
	w.see(m)
	return m, err
}

func TestRequestsOfOneProcessAreToldApart(t *testing.T) {
	r := open(t, keyedSchema, explore.StageOptions{}, true, raced, raced)
	got := r.search("same", everyOrder)
	if !got.Complete || got.Violating > 0 {
		t.Errorf("a claim behind a constraint is right: %+v", got)
	}
	r = open(t, keyedSchema, explore.StageOptions{}, true, racedUnconstrained, racedUnconstrained)
	if got := r.search("same", everyOrder); !got.Complete || got.Violating == 0 {
		t.Errorf("a claim without one is not: %+v", got)
	}
}

func leftOpen(r schedule.Result, part string) bool {
	return r.Exit() != 0 && slices.ContainsFunc(r.Open, func(why string) bool { return strings.Contains(why, part) })
}

func TestAServerThatSleepsWeakensTheClaim(t *testing.T) {
	sleeps := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		if status := reads(1)(ctx, pool, key); status != http.StatusCreated {
			return status
		}
		select {
		case <-time.After(150 * time.Millisecond): // it is this pause that is tested
		case <-ctx.Done():
		}
		return reads(1)(ctx, pool, key)
	}
	r := open(t, ordersSchema, explore.StageOptions{Quiet: 30 * time.Millisecond}, false, sleeps, reads(1))
	if got := r.search("", everyOrder); !leftOpen(got, "sent no statement for") || !explore.HasInnerWaits(r.stage) {
		t.Errorf("exit %d, open %q", got.Exit(), got.Open)
	}
}

func TestASlowRequestKeepsItsPlaceUntilAWaitIsProved(t *testing.T) {
	slow := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		time.Sleep(100 * time.Millisecond) // it is this pause that is tested
		return reads(1)(ctx, pool, key)
	}
	r := open(t, ordersSchema, explore.StageOptions{Quiet: time.Millisecond}, false, reads(1), slow)
	explore.ProveInnerWaits(r.stage, time.Hour)
	got := r.search("", everyOrder)
	if !got.Complete || got.Schedules != 2 || explore.HasInnerWaits(r.stage) {
		t.Errorf("%d schedules, open %q", got.Schedules, got.Open)
	}
}

// What decided an answer without a statement was not explored, so the result is inconclusive. Violations are still found.
func TestAnAnswerWithoutAStatementIsNotCalledClean(t *testing.T) {
	for name, executes := range map[string]int{"right": 1, "wrong": 2} {
		t.Run(name, func(t *testing.T) {
			var claims sync.Map
			claimed := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
				if _, taken := claims.LoadOrStore(key, true); taken {
					return http.StatusConflict
				}
				for range executes {
					if status := inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`); status != http.StatusCreated {
						return status
					}
				}
				return http.StatusCreated
			}
			r := open(t, ordersSchema, explore.StageOptions{}, false, claimed, claimed)
			got := r.search("same", explore.Options{Preemptions: schedule.Unbounded, Reduce: true, Symmetry: true})
			want := map[int]int{1: 5, 2: 1}[executes]
			if got.Exit() != want || got.Schedules == 0 || len(got.Unseen) == 0 || got.Unseen[0].Status != http.StatusConflict {
				t.Errorf("exit %d, want %d: %s, unseen %+v, open %q", got.Exit(), want, got.Claim(), got.Unseen, got.Open)
			}
		})
	}
}

// A client that prepares each statement separately gets its snapshot at that moment, even if the statement then waits for a lock.
func TestASnapshotIsTakenWhenAStatementIsPrepared(t *testing.T) {
	locked := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		err := pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(tx pgx.Tx) error {
			for _, sql := range []string{`SELECT pg_advisory_xact_lock(hashtext($1))`, `INSERT INTO orders (key) SELECT $1 WHERE NOT EXISTS (SELECT 1 FROM orders WHERE key = $1)`} {
				if _, err := tx.Exec(ctx, sql, pgx.QueryExecModeDescribeExec, key); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
	o := everyOrder
	o.Reduce = true
	got := open(t, ordersSchema, explore.StageOptions{}, false, locked, locked).search("same", o)
	if got.Violating == 0 || got.Violating == got.Schedules || !got.Complete {
		t.Errorf("%d of %d schedules execute twice, want some; open %q", got.Violating, got.Schedules, got.Open)
	}
}

// Some clients close a connection as soon as a statement fails, before they have read the end of the answer. Prisma does.
func TestAClientMayCloseItsConnectionAfterAnError(t *testing.T) {
	insert := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		conn, err := pool.Acquire(ctx)
		if err != nil {
			return http.StatusInternalServerError
		}
		defer conn.Release()
		server := conn.Conn().PgConn()
		f := server.Frontend()
		f.SendParse(&pgproto3.Parse{Query: `INSERT INTO keys (key) VALUES ($1)`})
		f.SendBind(&pgproto3.Bind{Parameters: [][]byte{[]byte(key)}})
		f.SendExecute(&pgproto3.Execute{})
		f.SendSync(&pgproto3.Sync{})
		if err := f.Flush(); err != nil {
			return http.StatusInternalServerError
		}
		for {
			switch m, err := f.Receive(); m.(type) {
			case *pgproto3.ErrorResponse:
				_ = server.Conn().Close()
				_ = conn.Conn().Close(ctx) // tells the pool
				return http.StatusConflict
			case *pgproto3.ReadyForQuery:
				return http.StatusCreated
			default:
				if err != nil {
					return http.StatusInternalServerError
				}
			}
		}
	}
	r := open(t, keyedSchema, explore.StageOptions{}, false, insert, insert)
	if got := r.search("same", everyOrder); !got.Complete || got.Schedules < 2 {
		t.Errorf("%d schedules; open %q", got.Schedules, got.Open)
	}
}

func TestTheOrdersOfTwoConnectionsAtOnceAreListedAsNotChecked(t *testing.T) {
	both := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		var wg sync.WaitGroup
		for range 2 { // each runs long enough for the other to arrive beside it
			wg.Go(func() { _, _ = pool.Exec(ctx, `SELECT pg_sleep(0.5)`) })
		}
		wg.Wait()
		return http.StatusCreated
	}
	r := open(t, ordersSchema, explore.StageOptions{}, false, both)
	if got := r.search("", everyOrder); len(got.Open) > 0 || !strings.Contains(strings.Join(got.NotChecked, ""), "sends at the same time") {
		t.Errorf("open %q, not checked %q", got.Open, got.NotChecked)
	}
}

func TestAServerThatDoesOtherThingsEachTimeIsReported(t *testing.T) {
	var requests atomic.Int64
	moody := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		if requests.Add(1)%3 == 0 {
			return inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`)
		}
		return reads(2)(ctx, pool, key)
	}
	r := open(t, ordersSchema, explore.StageOptions{}, false, moody, moody)
	if got := r.search("", everyOrder); !leftOpen(got, "sent other statements") {
		t.Errorf("exit %d, open %q", got.Exit(), got.Open)
	}
}

func TestADeadlockOfTheServersEndsASchedule(t *testing.T) {
	locks := func(first, second string) handler {
		return func(ctx context.Context, pool *pgxpool.Pool, key string) int {
			return inTransaction(ctx, pool, key, `UPDATE keys SET status = $1 WHERE key = '`+first+`'`, `UPDATE keys SET status = $1 WHERE key = '`+second+`'`)
		}
	}
	schema := keyedSchema + `; INSERT INTO keys VALUES ('a'), ('b')`
	r := open(t, schema, explore.StageOptions{}, false, locks("a", "b"), locks("b", "a"))
	o := everyOrder
	o.Preemptions = 1 // each deadlock costs a second
	got := r.search("", o)
	if !got.Complete || !slices.ContainsFunc(outcomes(got), func(s string) bool { return strings.Contains(s, "failed, fresh") }) {
		t.Errorf("complete %v, outcomes %q, open %q", got.Complete, outcomes(got), got.Open)
	}
}

// asksAgain claims a key and places an order. A duplicate asks for the answer of the first request again and again; at last it places the order itself if it is impatient.
func asksAgain(impatient bool) handler {
	return func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		place := func() int {
			err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, "INSERT INTO orders (key) VALUES ($1)", key)
				if err == nil {
					_, err = tx.Exec(ctx, "UPDATE keys SET status = 'done' WHERE key = $1", key)
				}
				return err
			})
			if err != nil {
				return http.StatusInternalServerError
			}
			return http.StatusCreated
		}
		claimed, err := pool.Exec(ctx, "INSERT INTO keys (key, status) VALUES ($1, 'new') ON CONFLICT DO NOTHING", key)
		if err != nil {
			return http.StatusInternalServerError
		}
		if claimed.RowsAffected() == 1 {
			return place()
		}
		for range 50 {
			status := ""
			if err := pool.QueryRow(ctx, "SELECT status FROM keys WHERE key = $1", key).Scan(&status); err != nil {
				return http.StatusInternalServerError
			}
			if status == "done" {
				return http.StatusCreated
			}
			time.Sleep(time.Millisecond) // as such a service does
		}
		if impatient {
			return place()
		}
		return http.StatusConflict
	}
}

// A duplicate that asks again and again is held until there may be something new. At the end it gets the time to give up.
func TestADuplicateThatAsksForTheFirstAnswerIsExploredToTheEnd(t *testing.T) {
	for _, impatient := range []bool{false, true} {
		r := open(t, keyedSchema, explore.StageOptions{}, false, asksAgain(impatient), asksAgain(impatient))
		got := r.search("", explore.Options{Preemptions: schedule.Unbounded, Reduce: true, KeepGoing: true})
		if !got.Complete || got.Schedules > 100 || (got.Violating > 0) != impatient {
			t.Errorf("impatient %v: complete %v after %d schedules, outcomes %q, open %q", impatient, got.Complete, got.Schedules, outcomes(got), got.Open)
		}
	}
}

// A duplicate may also give up when its statement has waited too long for a lock.
func TestADuplicateThatIgnoresItsLockTimeoutIsConvicted(t *testing.T) {
	place := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, "SET LOCAL lock_timeout = '100ms'; SAVEPOINT lock")
			if err != nil {
				return err
			}
			if _, err := tx.Exec(ctx, "SELECT pg_advisory_xact_lock(hashtext($1))", key); err != nil {
				_, _ = tx.Exec(ctx, "ROLLBACK TO SAVEPOINT lock")
			}
			if err := tx.QueryRow(ctx, "SELECT FROM orders WHERE key = $1", key).Scan(); err == nil {
				return nil
			}
			_, err = tx.Exec(ctx, "INSERT INTO orders (key) VALUES ($1)", key)
			return err
		})
		if err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
	got := open(t, ordersSchema, explore.StageOptions{}, false, place, place).search("", explore.Options{Preemptions: schedule.Unbounded, Reduce: true})
	if got.Schedule == nil || !got.Schedule.Outcome.Breaks("at-most-once") {
		t.Errorf("%s: %q", got.Sentence(), got.Open)
	}
}

// A driver that numbers its savepoints sends another text each time. That is no other statement. The result shows the text that was sent.
func TestAServerThatNumbersItsSavepointsIsExploredToTheEnd(t *testing.T) {
	var savepoints atomic.Int64
	place := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			name := fmt.Sprintf("s139741273600064_x%d", savepoints.Add(1))
			for _, sql := range []string{"SAVEPOINT " + name, "INSERT INTO orders (key) VALUES ('" + key + "')", "RELEASE SAVEPOINT " + name} {
				if _, err := tx.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
	r := open(t, ordersSchema, explore.StageOptions{}, false, place, place)
	got := r.search("", everyOrder)
	if want := binomial(10, 5); got.Schedules != want || !got.Complete {
		t.Errorf("%d schedules, want %d; open %q", got.Schedules, want, got.Open)
	}
	if got.Schedule == nil || !slices.ContainsFunc(got.Schedule.Steps, func(s schedule.Taken) bool {
		return strings.HasPrefix(s.Step.SQL, "SAVEPOINT s139741273600064_x")
	}) {
		t.Errorf("the savepoint's name is not shown: %+v", got.Schedule)
	}
}

// A migration asks whether its table is there, and then creates it. The question is a step, although it reads only system tables.
func TestARaceForTheFirstTableOfATenantIsFound(t *testing.T) {
	first := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		var tables int
		if err := pool.QueryRow(ctx, `SELECT count(*) FROM information_schema.tables WHERE table_name = $1`, "seen_"+key).Scan(&tables); err != nil {
			return http.StatusInternalServerError
		}
		if tables > 0 {
			return http.StatusConflict
		}
		if _, err := pool.Exec(ctx, `INSERT INTO orders (key) VALUES ($1)`, key); err != nil {
			return http.StatusInternalServerError
		}
		if _, err := pool.Exec(ctx, fmt.Sprintf(`CREATE TABLE IF NOT EXISTS "seen_%s" ()`, key), pgx.QueryExecModeExec); err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
	r := open(t, ordersSchema, explore.StageOptions{}, false, first, first)
	got := r.search("same", explore.Options{Preemptions: schedule.Unbounded, Reduce: true, Symmetry: true, KeepGoing: true})
	if found := outcomes(got); !got.Complete || len(found) < 2 || got.Violating == 0 || got.Violating == got.Schedules {
		t.Errorf("complete %v, %d of %d schedules violate: %q, open %q", got.Complete, got.Violating, got.Schedules, found, got.Open)
	}
}
