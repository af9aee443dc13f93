package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// handlePaymentWithMutex is BUG=mutex: a mutex protects the search for the key, and no unique key protects the table. A second process has a mutex of its own.
func handlePaymentWithMutex(pool *pgxpool.Pool) http.HandlerFunc {
	if _, err := pool.Exec(context.Background(), `ALTER TABLE payments DROP CONSTRAINT IF EXISTS payments_idempotency_key_key`); err != nil {
		log.Fatal(err)
	}
	var mu sync.Mutex
	return func(w http.ResponseWriter, r *http.Request) {
		key := r.Header.Get("Idempotency-Key")
		var p payment
		if err := json.NewDecoder(r.Body).Decode(&p); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		err := pool.QueryRow(r.Context(), `SELECT id, cents FROM payments WHERE idempotency_key = $1`, key).Scan(&p.ID, &p.Cents)
		if errors.Is(err, pgx.ErrNoRows) {
			err = pool.QueryRow(r.Context(), `INSERT INTO payments (idempotency_key, cents) VALUES ($1, $2) RETURNING id`, key, p.Cents).Scan(&p.ID)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusCreated)
		_ = json.NewEncoder(w).Encode(p)
	}
}
