//go:build live

package explore_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// A ledger as teams write them: in a schema of its own, with foreign keys, a trigger, and many statements for each payment.
const ledgerSchema = `
CREATE SCHEMA ledger;
CREATE TABLE orders (id bigserial PRIMARY KEY, key text);
CREATE TABLE ledger.accounts (id integer PRIMARY KEY, balance bigint NOT NULL, version integer NOT NULL DEFAULT 0, updated_at timestamptz);
CREATE TABLE ledger.keys (key text PRIMARY KEY, status text NOT NULL, answer text, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE ledger.payments (id bigserial PRIMARY KEY, key text NOT NULL REFERENCES ledger.keys, account_id integer NOT NULL REFERENCES ledger.accounts, status text);
CREATE TABLE ledger.entries (id bigserial PRIMARY KEY, payment_id bigint NOT NULL REFERENCES ledger.payments, account_id integer NOT NULL REFERENCES ledger.accounts, cents bigint);
CREATE TABLE ledger.outbox (id bigserial PRIMARY KEY, event text, payment_id bigint);
CREATE FUNCTION ledger.touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at = now(); RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE UPDATE ON ledger.accounts FOR EACH ROW EXECUTE FUNCTION ledger.touch();
INSERT INTO ledger.accounts VALUES (1, 1000000), (2, 0);`

// pays makes a payment of twenty statements. The key is claimed first, in a transaction of its own, unless it is only looked up.
func pays(claims bool) handler {
	return func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		if claims {
			tag, err := pool.Exec(ctx, `INSERT INTO ledger.keys (key, status) VALUES ($1, 'running') ON CONFLICT DO NOTHING`, key)
			if err != nil {
				return http.StatusInternalServerError
			}
			if tag.RowsAffected() == 0 {
				return http.StatusConflict
			}
		} else {
			var found int
			err := pool.QueryRow(ctx, `SELECT count(*) FROM ledger.payments WHERE key = $1`, key).Scan(&found)
			if err != nil || found > 0 {
				return http.StatusConflict
			}
		}
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			run := func(sql string, args ...any) (n int64, err error) {
				err = tx.QueryRow(ctx, sql, args...).Scan(&n)
				return n, err
			}
			if _, err := tx.Exec(ctx, `INSERT INTO ledger.keys (key, status) VALUES ($1, 'running') ON CONFLICT DO NOTHING`, key); err != nil {
				return err
			}
			for _, account := range []int{1, 2} {
				if _, err := run(`SELECT balance FROM ledger.accounts WHERE id = $1`, account); err != nil {
					return err
				}
			}
			payment, err := run(`INSERT INTO ledger.payments (key, account_id, status) VALUES ($1, 1, 'new') RETURNING id`, key)
			if err != nil {
				return err
			}
			for _, sql := range []string{
				`SELECT count(*) FROM ledger.entries WHERE payment_id = $1`,
				`INSERT INTO ledger.entries (payment_id, account_id, cents) VALUES ($1, 1, -5) RETURNING id`,
				`INSERT INTO ledger.entries (payment_id, account_id, cents) VALUES ($1, 2, 5) RETURNING id`,
				`UPDATE ledger.accounts SET balance = balance - 5, version = version + 1 WHERE id = 1 AND $1 > 0 RETURNING version`,
				`UPDATE ledger.accounts SET balance = balance + 5, version = version + 1 WHERE id = 2 AND $1 > 0 RETURNING version`,
				`SELECT sum(cents)::bigint FROM ledger.entries WHERE payment_id = $1`,
				`INSERT INTO ledger.outbox (event, payment_id) VALUES ('paid', $1) RETURNING id`,
				`INSERT INTO ledger.outbox (event, payment_id) VALUES ('mail', $1) RETURNING id`,
				`UPDATE ledger.payments SET status = 'paid' WHERE id = $1 RETURNING id`,
				`SELECT count(*) FROM ledger.payments WHERE id = $1`,
			} {
				if _, err := run(sql, payment); err != nil {
					return err
				}
			}
			if _, err := tx.Exec(ctx, `INSERT INTO orders (key) VALUES ($1)`, key); err != nil {
				return err
			}
			_, err = tx.Exec(ctx, `UPDATE ledger.keys SET status = 'done', answer = 'paid' WHERE key = $1`, key)
			return err
		})
		if err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
}

// Without the independence of rows and of uncommitted changes, there are thousands of orders.
func TestAPaymentOfTwentyStatementsIsExploredCompletely(t *testing.T) {
	r := open(t, ledgerSchema, explore.StageOptions{}, false, pays(true), pays(true))
	got := r.search("same", explore.Options{Preemptions: explore.Rising, Reduce: true, Symmetry: true})
	if got.Exit() != 0 || got.Preemptions != schedule.Unbounded || got.Steps < 20 || got.Schedules > 100 {
		t.Errorf("%s: %s; %d steps, open %q, outcomes %+v", got.Sentence(), got.Claim(), got.Steps, got.Open, got.Outcomes)
	}
	t.Logf("%s, %v", got.Claim(), got.Took)

	r = open(t, ledgerSchema, explore.StageOptions{}, false, pays(false), pays(false))
	got = r.search("same", explore.Options{Preemptions: explore.Rising, Reduce: true, Symmetry: true})
	if got.Exit() != 1 || got.First > 20 {
		t.Errorf("%s: %s, open %q, outcomes %+v", got.Sentence(), got.Claim(), got.Open, got.Outcomes)
	}
	t.Logf("%s, %v", got.Sentence(), got.Took)
}
