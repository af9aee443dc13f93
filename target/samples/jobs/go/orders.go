// Command orders takes orders, and pays them in jobs: orders asynq|river [web] [worker].
// MISTAKE is call, apart or empty; see ../cases.yaml.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const saveOrder = `INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING`

// accept saves an order, and queues its job.
type accept func(ctx context.Context, key string, amount int) error

var pool *pgxpool.Pool

func main() {
	var err error
	if pool, err = pgxpool.New(context.Background(), os.Getenv("DATABASE_URL")); err != nil {
		log.Fatal(err)
	}
	start := startAsynq
	if slices.Contains(os.Args, "river") {
		start = startRiver
	}
	accept, err := start(slices.Contains(os.Args, "worker"))
	if err != nil {
		log.Fatal(err)
	}
	if !slices.Contains(os.Args, "web") {
		select {}
	}
	http.Handle("POST /orders", accept)
	log.Fatal(http.ListenAndServe("localhost:"+cmp.Or(os.Getenv("PORT"), "3000"), nil))
}

func (accept accept) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var asked, saved struct {
		Amount int `json:"amount"`
	}
	key := r.Header.Get("Idempotency-Key")
	if json.NewDecoder(r.Body).Decode(&asked) != nil || key == "" {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	err := accept(r.Context(), key, asked.Amount)
	if err == nil {
		err = pool.QueryRow(r.Context(), `SELECT amount FROM orders WHERE key = $1`, key).Scan(&saved.Amount)
	}
	switch {
	case err != nil:
		log.Print(err)
		w.WriteHeader(http.StatusServiceUnavailable)
	case saved != asked:
		w.WriteHeader(http.StatusUnprocessableEntity)
	default:
		w.WriteHeader(http.StatusAccepted)
		fmt.Fprintf(w, `{"key": %q, "amount": %d}`, key, saved.Amount)
	}
}

// pay is the work of a job: it charges the card, and credits the account.
func pay(ctx context.Context, key string) error {
	var amount int
	var paid bool
	if err := pool.QueryRow(ctx, `SELECT amount, paid FROM orders WHERE key = $1`, key).Scan(&amount, &paid); err != nil || paid {
		return err
	}
	if err := charge(ctx, key, amount); err != nil {
		return err
	}
	if os.Getenv("MISTAKE") == "apart" {
		_, err := pool.Exec(ctx, `UPDATE accounts SET balance = balance + $1 WHERE id = 1`, amount)
		if err == nil {
			_, err = pool.Exec(ctx, `UPDATE orders SET paid = true WHERE key = $1`, key)
		}
		return err
	}
	_, err := pool.Exec(ctx, `WITH paid AS (UPDATE orders SET paid = true WHERE key = $1 AND NOT paid RETURNING amount)
		UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1`, key)
	return err
}

func charge(ctx context.Context, key string, amount int) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	body := strings.NewReader(fmt.Sprintf("amount=%d&currency=usd", amount))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://api.stripe.com/v1/payment_intents", body)
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer sk_test_example")
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if os.Getenv("MISTAKE") != "call" {
		req.Header.Set("Idempotency-Key", key)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("charge %s: %s", key, answer.Status)
	}
	return nil
}
