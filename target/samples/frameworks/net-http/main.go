// Command net-http is a payment endpoint on net/http and pgx.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
)

type payment struct {
	ID    int `json:"id"`
	Cents int `json:"cents"`
}

func main() {
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	pay := handlePayment(pool)
	if os.Getenv("BUG") == "mutex" {
		pay = handlePaymentWithMutex(pool)
	}
	http.HandleFunc("POST /payments", pay)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func handlePayment(pool *pgxpool.Pool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		key := r.Header.Get("Idempotency-Key")
		var asked, paid payment
		if err := json.NewDecoder(r.Body).Decode(&asked); err != nil || key == "" {
			http.Error(w, "a payment needs JSON and an Idempotency-Key", http.StatusBadRequest)
			return
		}

		// The unique key lets one request insert the row. A duplicate waits until that request has committed, and then inserts nothing.
		_, err := pool.Exec(r.Context(), `INSERT INTO payments (idempotency_key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING`, key, asked.Cents)
		if err == nil {
			err = pool.QueryRow(r.Context(), `SELECT id, cents FROM payments WHERE idempotency_key = $1`, key).Scan(&paid.ID, &paid.Cents)
		}
		switch {
		case err != nil:
			log.Print(err)
			http.Error(w, "the payment failed; try again", http.StatusServiceUnavailable)
		case paid.Cents != asked.Cents:
			http.Error(w, "this key belongs to another payment", http.StatusUnprocessableEntity)
		default:
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusCreated)
			_ = json.NewEncoder(w).Encode(paid)
		}
	}
}
