// Command inventory is two services with a database each. "orders" repeats its call to "stock" after an error. STOCK
// says how that one tells a repeated call.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	ctx := context.Background()
	tables, handle, port := "orders (key text PRIMARY KEY)", order, os.Getenv("PORT")
	if os.Args[1] == "stock" {
		tables, handle, port = "reservations (key text PRIMARY KEY); CREATE TABLE stock AS SELECT 1 id, 100000 available", reserve, "8081"
	}
	if os.Getenv("STOCK") == "in-memory" {
		reserveInMemory(port)
	}
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err == nil {
		_, err = db.Exec(ctx, "CREATE TABLE IF NOT EXISTS "+tables)
	}
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
		key, _ := io.ReadAll(r.Body)
		if err := handle(ctx, db, string(key)); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	log.Fatal(http.ListenAndServe(":"+port, nil))
}

func order(ctx context.Context, db *pgxpool.Pool, key string) error {
	var known bool
	if err := db.QueryRow(ctx, "SELECT count(*) > 0 FROM orders WHERE key = $1", key).Scan(&known); err != nil || known {
		return err
	}
	if err := call(key); err != nil && call(key) != nil {
		return err
	}
	_, err := db.Exec(ctx, "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING", key)
	return err
}

func call(key string) error {
	resp, err := http.Post(os.Getenv("STOCK_URL")+"/reservations", "text/plain", strings.NewReader(key))
	if err != nil {
		return err
	}
	if resp.Body.Close(); resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// reserveInMemory takes each call for a new one. It connects only to a collector of traces.
func reserveInMemory(port string) {
	http.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
		if resp, err := http.Post("http://traces.example:4318/v1/traces", "application/x-protobuf", nil); err == nil {
			resp.Body.Close()
		}
	})
	log.Fatal(http.ListenAndServe(":"+port, nil))
}

func reserve(ctx context.Context, db *pgxpool.Pool, key string) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		how := os.Getenv("STOCK")
		if how == "looks-first" {
			if found, err := tx.Exec(ctx, "SELECT FROM reservations WHERE key = $1", key); err != nil || found.RowsAffected() > 0 {
				return err
			}
		}
		added, err := tx.Exec(ctx, "INSERT INTO reservations VALUES ($1) ON CONFLICT DO NOTHING", key)
		if err == nil && (how != "claims" || added.RowsAffected() > 0) {
			_, err = tx.Exec(ctx, "UPDATE stock SET available = available - 2")
		}
		return err
	})
}
