// Command bank is a service whose endpoints each do one small thing with money or goods: POST /right/… as it should be, POST /wrong/… with a mistake that
// shows only when two requests run at the same time. ?isolation= sets the isolation level.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// refusal is an answer with 4xx. Nothing that its transaction did stays.
type refusal struct {
	status int
	text   string
}

func (r refusal) Error() string { return r.text }

var (
	insufficient = refusal{http.StatusPaymentRequired, "insufficient funds"}
	soldOut      = refusal{http.StatusUnprocessableEntity, "sold out"}
	taken        = refusal{http.StatusUnprocessableEntity, "taken"}
	notCaptured  = refusal{http.StatusUnprocessableEntity, "the payment is not captured"}
)

var served atomic.Int64

// b is the bank's side of one request.
type b struct {
	context.Context
	pool *pgxpool.Pool
	tx   pgx.Tx
	key  string
}

// run executes a statement and returns the number of rows.
func (b b) run(sql string, args ...any) int64 {
	tag, err := b.tx.Exec(b, sql, args...)
	if err != nil {
		panic(err)
	}
	return tag.RowsAffected()
}

// get reads one value.
func get[T any](b b, sql string, args ...any) (v T) {
	if err := b.tx.QueryRow(b, sql, args...).Scan(&v); err != nil && !errors.Is(err, pgx.ErrNoRows) {
		panic(err)
	}
	return v
}

func refuseIf(condition bool, r refusal) {
	if condition {
		panic(r)
	}
}

var endpoints = map[string]func(b b) any{
	"right/withdraw": func(b b) any {
		refuseIf(b.run(`UPDATE accounts SET balance = balance - 50 WHERE id = 1 AND balance >= 50`) == 0, insufficient)
		return "done"
	},
	"wrong/withdraw": func(b b) any { // lost update
		balance := get[int](b, `SELECT balance FROM accounts WHERE id = 1`)
		refuseIf(balance < 50, insufficient)
		b.run(`UPDATE accounts SET balance = $1 WHERE id = 1`, balance-50)
		return "done"
	},
	"right/deposit": func(b b) any {
		b.run(`UPDATE accounts SET balance = balance + 30 WHERE id = 1`)
		return "done"
	},
	"right/checking": func(b b) any { return overdraw(b, 1, ` FOR UPDATE`) },
	"right/savings":  func(b b) any { return overdraw(b, 2, ` FOR UPDATE`) },
	"wrong/checking": func(b b) any { return overdraw(b, 1, ``) }, // write skew: each takes from another account
	"wrong/savings":  func(b b) any { return overdraw(b, 2, ``) },
	"right/redeem": func(b b) any {
		refuseIf(b.run(`UPDATE vouchers SET used_at = now() WHERE code = 'SPRING' AND used_at IS NULL`) == 0, taken)
		b.run(`INSERT INTO payouts (voucher, amount) VALUES ('SPRING', 20)`)
		return "done"
	},
	"wrong/redeem": func(b b) any { // double spend
		refuseIf(get[bool](b, `SELECT used_at IS NOT NULL FROM vouchers WHERE code = 'SPRING'`), taken)
		b.run(`INSERT INTO payouts (voucher, amount) VALUES ('SPRING', 20)`)
		b.run(`UPDATE vouchers SET used_at = now() WHERE code = 'SPRING'`)
		return "done"
	},
	"right/book": func(b b) any {
		b.run(`SELECT FROM rooms WHERE id = 1 FOR UPDATE`)
		return book(b)
	},
	"wrong/book":   book, // phantom
	"right/signup": func(b b) any { return signup(b, `ON CONFLICT (name) DO NOTHING`, "users") },
	"wrong/signup": func(b b) any { // unique check by SELECT
		refuseIf(get[int](b, `SELECT count(*) FROM members WHERE name = 'ann'`) > 0, taken)
		return signup(b, ``, "members")
	},
	"right/buy": func(b b) any {
		refuseIf(b.run(`UPDATE goods SET stock = stock - 1 WHERE name = 'lamp' AND stock > 0`) == 0, soldOut)
		return "done"
	},
	"wrong/buy": func(b b) any { // stock below zero
		refuseIf(get[int](b, `SELECT stock FROM goods WHERE name = 'lamp'`) <= 0, soldOut)
		b.run(`UPDATE goods SET stock = stock - 1 WHERE name = 'lamp'`)
		return "done"
	},
	"right/void": func(b b) any {
		refuseIf(b.run(`UPDATE payments SET status = 'voided' WHERE id = 1 AND status = 'captured'`) == 0, notCaptured)
		return "done"
	},
	"right/refund": func(b b) any {
		refuseIf(b.run(`UPDATE payments SET status = 'refunded' WHERE id = 1 AND status = 'captured'`) == 0, notCaptured)
		b.run(`INSERT INTO refunds (payment, amount) VALUES (1, 70)`)
		return "done"
	},
	"wrong/refund": func(b b) any { // lost status transition
		refuseIf(get[string](b, `SELECT status FROM payments WHERE id = 1`) != "captured", notCaptured)
		b.run(`INSERT INTO refunds (payment, amount) VALUES (1, 70)`)
		b.run(`UPDATE payments SET status = 'refunded' WHERE id = 1`)
		return "done"
	},
	"right/invoice": func(b b) any {
		number := get[int](b, `UPDATE counters SET value = value + 1 WHERE name = 'invoice' RETURNING value`)
		b.run(`INSERT INTO invoices (number) VALUES ($1)`, number)
		return number
	},
	"wrong/invoice": func(b b) any { // counter by read-modify-write
		number := get[int](b, `SELECT coalesce(max(number), 0) + 1 FROM invoices`)
		b.run(`INSERT INTO invoices (number) VALUES ($1)`, number)
		return number
	},
	"right/there": func(b b) any { return transfer(b, 1, 2, true) },
	"right/back":  func(b b) any { return transfer(b, 2, 1, true) },
	"wrong/there": func(b b) any { return transfer(b, 1, 2, false) }, // partial effect
	"wrong/back":  func(b b) any { return transfer(b, 2, 1, false) },
	"right/price": func(b b) any {
		b.run(`UPDATE goods SET price = price + 40 WHERE name = 'lamp'`)
		return "done"
	},
	"right/order": func(b b) any {
		price := get[int](b, `SELECT price FROM goods WHERE name = 'lamp'`)
		refuseIf(price > 50, insufficient)
		b.run(`INSERT INTO payouts (voucher, amount) VALUES ('order', $1)`, price)
		return "done"
	},
	"wrong/order": func(b b) any { // decides by one price and charges another
		refuseIf(get[int](b, `SELECT price FROM goods WHERE name = 'lamp'`) > 50, insufficient)
		b.run(`INSERT INTO payouts (voucher, amount) SELECT 'order', price FROM goods WHERE name = 'lamp'`)
		return "done"
	},
	"right/timed": func(b b) any { // a short number that is never the same
		b.run(`INSERT INTO timings (took) VALUES ($1)`, time.Now().Nanosecond()%9973)
		return "done"
	},
	"wrong/cached": func(b b) any { // a state that no schedule can put back
		b.run(`UPDATE counters SET value = 0 WHERE name = 'invoice'`)
		refuseIf(served.Add(1)%3 == 0, soldOut)
		return "done"
	},
	"right/once": func(b b) any {
		if b.run(`INSERT INTO keys (key) VALUES ($1) ON CONFLICT DO NOTHING`, b.key) > 0 {
			b.run(`UPDATE accounts SET balance = balance - 10 WHERE id = 1`)
		}
		return "done"
	},
	"wrong/once": func(b b) any { // executes a duplicate
		if !get[bool](b, `SELECT EXISTS (SELECT FROM keys WHERE key = $1)`, b.key) {
			b.run(`UPDATE accounts SET balance = balance - 10 WHERE id = 1`)
			b.run(`INSERT INTO keys (key) VALUES ($1) ON CONFLICT DO NOTHING`, b.key)
		}
		return "done"
	},
}

// overdraw takes money from an account, as long as all accounts together cover it.
func overdraw(b b, account int, lock string) any {
	refuseIf(get[int](b, `SELECT sum(balance) FROM (SELECT balance FROM accounts ORDER BY id`+lock+`) AS a`) < 150, insufficient)
	b.run(`UPDATE accounts SET balance = balance - 150 WHERE id = $1`, account)
	return "done"
}

func book(b b) any {
	refuseIf(get[int](b, `SELECT count(*) FROM bookings WHERE room = 1`) >= 2, soldOut)
	b.run(`INSERT INTO bookings (room, token, at) VALUES (1, gen_random_uuid(), now())`)
	return "done"
}

func signup(b b, conflict, table string) any {
	id := get[int](b, fmt.Sprintf(`INSERT INTO %s (name) VALUES ('ann') %s RETURNING id`, table, conflict))
	refuseIf(id == 0, taken)
	b.run(`INSERT INTO mails (member, text) VALUES ($1, $2)`, id, fmt.Sprintf(`{"welcome": %d, "at": %q}`, id, time.Now()))
	return id
}

func transfer(b b, from, to int, whole bool) any {
	if whole {
		b.run(`SELECT FROM accounts WHERE id IN (1, 2) ORDER BY id FOR UPDATE`)
		b.run(`UPDATE accounts SET balance = balance - 20 WHERE id = $1`, from)
	} else if _, err := b.pool.Exec(b, `UPDATE accounts SET balance = balance - 20 WHERE id = $1`, from); err != nil {
		panic(err)
	}
	b.run(`SELECT FROM accounts WHERE id = $1 FOR UPDATE NOWAIT`, to)
	b.run(`UPDATE accounts SET balance = balance + 20 WHERE id = $1`, to)
	b.run(`SELECT FROM accounts WHERE id = $1 FOR UPDATE NOWAIT`, from)
	return "done"
}

func main() {
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /{kind}/{name}", func(w http.ResponseWriter, r *http.Request) {
		do := endpoints[r.PathValue("kind")+"/"+r.PathValue("name")]
		if do == nil {
			http.NotFound(w, r)
			return
		}
		level := pgx.TxIsoLevel(strings.ReplaceAll(r.URL.Query().Get("isolation"), "-", " "))
		var result any
		err := pgx.BeginTxFunc(r.Context(), pool, pgx.TxOptions{IsoLevel: level}, func(tx pgx.Tx) (err error) {
			defer func() {
				if problem, ok := recover().(error); ok {
					err = problem
				}
			}()
			result = do(b{r.Context(), pool, tx, r.Header.Get("Idempotency-Key")})
			return nil
		})
		status, refused, failed := http.StatusOK, refusal{}, &pgconn.PgError{}
		switch {
		case errors.As(err, &refused):
			status, result = refused.status, refused.text
		case errors.As(err, &failed):
			status, result = http.StatusServiceUnavailable, "try again"
		case err != nil:
			status, result = http.StatusInternalServerError, err.Error()
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(map[string]any{"result": result})
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
