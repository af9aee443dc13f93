// Command outside is a service with one order for each key and user. CALL says how it calls another service for an order.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	how := os.Getenv("CALL")
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		key, user := r.Header.Get("Idempotency-Key"), r.Header.Get("Authorization")
		receipt, err := user+key, error(nil) // an order is unique by it
		switch how {
		case "with-key":
			receipt, err = call(user+":"+key, "")
		case "without-user":
			_, err = call(key, "")
		case "without-key":
			_, err = call("", key)
		case "with-changing-body":
			_, err = call(user+":"+key, rand.Text())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		added, err := db.Exec(r.Context(), "INSERT INTO orders VALUES ($1, $2, $3) ON CONFLICT DO NOTHING", key, user, receipt)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		for range added.RowsAffected() * map[string]int64{"late": 1, "late-twice": 2}[how] {
			time.AfterFunc(400*time.Millisecond, func() { _, _ = call("", "") })
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, "%q", receipt)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

func call(key, operation string) (answer string, err error) {
	body := fmt.Sprintf(`{"amount_cents": 500, "operation_id": %q}`, operation)
	r, err := http.NewRequest(http.MethodPost, os.Getenv("BANK_URL")+"/v1/charges", strings.NewReader(body))
	if err != nil {
		return "", err
	}
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	r.GetBody = nil // it is sent once
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusCreated {
		return "", fmt.Errorf("the bank answered %d", resp.StatusCode)
	}
	text, err := io.ReadAll(resp.Body)
	return string(text), err
}
