// Command charges is a service that takes money through a payment provider. ORDER says whether it writes down what it is about to do, and passes its key on.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

type service struct {
	db       *pgxpool.Pool
	provider string
}

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := service{db, os.Getenv("PROVIDER_URL")}
	pay := map[string]func(ctx context.Context, key string) (charge string, err error){
		"intent-first": s.intentFirst, "intent-first-and-wait": s.intentFirst, "charge-first": s.chargeFirst, "charge-unnamed": s.chargeFirst,
	}[os.Getenv("ORDER")]
	http.HandleFunc("POST /payments", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		charge, err := pay(r.Context(), r.Header.Get("Idempotency-Key"))
		w.Header().Set("Content-Type", "application/json")
		if err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = io.WriteString(w, `{"error": "try again"}`)
			return
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"charge": %q}`, charge)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

// intentFirst can be repeated from any point: the provider knows the key.
func (s service) intentFirst(ctx context.Context, key string) (charge string, err error) {
	if _, err = s.db.Exec(ctx, "INSERT INTO payments (key) VALUES ($1) ON CONFLICT DO NOTHING", key); err != nil {
		return "", err
	}
	if charge, err = s.charge(ctx, key); err != nil {
		return "", err
	}
	_, err = s.db.Exec(ctx, "UPDATE payments SET charge = $2 WHERE key = $1", key, charge)
	return charge, err
}

// chargeFirst takes the money again if its row was not written.
func (s service) chargeFirst(ctx context.Context, key string) (charge string, err error) {
	_ = s.db.QueryRow(ctx, "SELECT charge FROM payments WHERE key = $1", key).Scan(&charge) // no row: it was not paid yet
	if charge != "" {
		return charge, nil
	}
	attempt := key + " " + rand.Text() // another key for each attempt
	if os.Getenv("ORDER") == "charge-unnamed" {
		attempt = rand.Text()
	}
	if charge, err = s.charge(ctx, attempt); err != nil {
		return "", err
	}
	_, err = s.db.Exec(ctx, "INSERT INTO payments (key, charge) VALUES ($1, $2)", key, charge)
	return charge, err
}

func (s service) charge(ctx context.Context, key string) (id string, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.provider+"/v1/charges", strings.NewReader(`{"amount_cents": 500, "plan": "pro", "user_id": 1}`))
	if err != nil {
		return "", err
	}
	r.Header.Set("Idempotency-Key", key)
	r.GetBody = nil // it is sent once
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	var made struct{ ID string }
	if resp.StatusCode != http.StatusCreated {
		return "", fmt.Errorf("the provider answered %d", resp.StatusCode)
	}
	if err := json.NewDecoder(resp.Body).Decode(&made); err != nil || os.Getenv("ORDER") != "intent-first-and-wait" {
		return made.ID, err
	}
	for range 1 + mathrand.IntN(4) { // as if it asked until the charge is settled
		settled, err := http.Get(s.provider + "/v1/charges")
		if err != nil {
			return "", err
		}
		settled.Body.Close()
	}
	return made.ID, nil
}
