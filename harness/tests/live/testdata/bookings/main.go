// Command bookings is a service on MySQL or MariaDB. HOW says how it looks for an earlier request with the same key.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/go-sql-driver/mysql"
)

func main() {
	config := mysql.NewConfig()
	config.Net, config.Addr = "tcp", net.JoinHostPort(os.Getenv("DB_HOST"), os.Getenv("DB_PORT"))
	config.User, config.Passwd, config.DBName = os.Getenv("DB_USER"), os.Getenv("DB_PASSWORD"), os.Getenv("DB_NAME")
	db, err := sql.Open("mysql", config.FormatDSN())
	if err != nil {
		log.Fatal(err)
	}
	book := map[string]func(ctx context.Context, db *sql.DB, key string) (int64, error){
		"look-then-insert": lookThenInsert, "in-transaction": inTransaction, "unique": unique, "locked": locked, "routine": routine, "never-finds": neverFinds,
	}[os.Getenv("HOW")]
	http.HandleFunc("POST /bookings", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		id, err := book(r.Context(), db, r.Header.Get("Idempotency-Key"))
		w.Header().Set("Content-Type", "application/json")
		if err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusInternalServerError)
			_, _ = io.WriteString(w, `{"error": "sorry"}`)
			return
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"booking": %d}`, id)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

const (
	find   = "SELECT id FROM bookings WHERE name = ?"
	insert = "INSERT INTO bookings (name) VALUES (?)"
)

type connection interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

func findOrInsert(ctx context.Context, c connection, find, key string) (id int64, err error) {
	err = c.QueryRowContext(ctx, find, key).Scan(&id)
	if !errors.Is(err, sql.ErrNoRows) {
		return id, err
	}
	result, err := c.ExecContext(ctx, insert, key)
	if err != nil {
		return 0, err
	}
	return result.LastInsertId()
}

func lookThenInsert(ctx context.Context, db *sql.DB, key string) (int64, error) {
	return findOrInsert(ctx, db, find, key)
}

// neverFinds looks in the wrong column, so each retry books again.
func neverFinds(ctx context.Context, db *sql.DB, key string) (int64, error) {
	return findOrInsert(ctx, db, "SELECT id FROM bookings WHERE once = ?", key)
}

// inTransaction is lookThenInsert in a transaction, which changes nothing.
func inTransaction(ctx context.Context, db *sql.DB, key string) (int64, error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return 0, err
	}
	defer func() { _ = tx.Rollback() }()
	id, err := findOrInsert(ctx, tx, find, key)
	if err != nil {
		return 0, err
	}
	return id, tx.Commit()
}

// unique lets the index of the table decide.
func unique(ctx context.Context, db *sql.DB, key string) (int64, error) {
	result, err := db.ExecContext(ctx, "INSERT INTO bookings (name, once) VALUES (?, ?) ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)", key, key)
	if err != nil {
		return 0, err
	}
	return result.LastInsertId()
}

// locked lets one request after the other look, by a lock of the server.
func locked(ctx context.Context, db *sql.DB, key string) (int64, error) {
	c, err := db.Conn(ctx)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	var taken int
	if err := c.QueryRowContext(ctx, "SELECT GET_LOCK(?, 30)", key).Scan(&taken); err != nil || taken != 1 {
		return 0, fmt.Errorf("no lock: %w", err)
	}
	defer func() { _, _ = c.ExecContext(ctx, "DO RELEASE_LOCK(?)", key) }()
	return findOrInsert(ctx, c, find, key)
}

// routine leaves the work to a stored function.
func routine(ctx context.Context, db *sql.DB, key string) (id int64, err error) {
	err = db.QueryRowContext(ctx, "SELECT book(?)", key).Scan(&id)
	return id, err
}
