// A checkout that knows nothing of Idemstorm. With BROKEN=1, it does not pass its client's key on to Stripe.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stripe/stripe-go/v87"
)

type order struct {
	ID      int64  `json:"id"`
	Payment string `json:"payment"`
}

type shop struct {
	db     *pgxpool.Pool
	stripe *stripe.Client
}

func (s shop) find(ctx context.Context, key string) (o order, err error) {
	err = s.db.QueryRow(ctx, "SELECT id, payment FROM orders WHERE key = $1", key).Scan(&o.ID, &o.Payment)
	return o, err
}

func (s shop) checkout(ctx context.Context, key string, amount int64) (order, error) {
	if known, err := s.find(ctx, key); !errors.Is(err, pgx.ErrNoRows) {
		return known, err
	}
	params := &stripe.PaymentIntentCreateParams{
		Amount: &amount, Currency: new("eur"), PaymentMethod: new("pm_card_visa"), Confirm: new(true),
	}
	if os.Getenv("BROKEN") == "" {
		params.SetIdempotencyKey(key)
	}
	payment, err := s.stripe.V1PaymentIntents.Create(ctx, params)
	if err != nil {
		return order{}, err
	}
	const insert = "INSERT INTO orders (key, payment) VALUES ($1, $2) ON CONFLICT (key) DO NOTHING"
	if _, err := s.db.Exec(ctx, insert, key, payment.ID); err != nil {
		return order{}, err
	}
	return s.find(ctx, key)
}

func (s shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var cart struct{ Amount int64 }
	key := r.Header.Get("Idempotency-Key")
	if json.NewDecoder(r.Body).Decode(&cart) != nil || key == "" {
		http.Error(w, "no cart, or no Idempotency-Key", http.StatusBadRequest)
		return
	}
	o, err := s.checkout(r.Context(), key, cart.Amount)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusCreated)
	_ = json.NewEncoder(w).Encode(o) // fails only when the client is gone
}

func serve() error {
	var config struct {
		Port      int
		Database  string
		StripeKey string `json:"stripe_key"`
	}
	text, err := os.ReadFile("config.json")
	if err := errors.Join(err, json.Unmarshal(text, &config)); err != nil {
		return err
	}
	db, err := pgxpool.New(context.Background(), config.Database)
	if err != nil {
		return err
	}
	const table = "CREATE TABLE IF NOT EXISTS orders (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE, payment text NOT NULL)"
	if _, err := db.Exec(context.Background(), table); err != nil {
		return err
	}
	return http.ListenAndServe(fmt.Sprintf(":%d", config.Port), shop{db, stripe.NewClient(config.StripeKey)})
}

func main() { log.Fatal(serve()) }
