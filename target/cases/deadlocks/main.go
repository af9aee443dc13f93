// Command deadlocks ends a lease on MySQL, and tries again after a deadlock. With BROKEN, it repeats only the statement
// that has failed, although the database has undone the whole transaction.
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"net/http"
	"net/url"
	"os"

	"github.com/go-sql-driver/mysql"
)

var isBroken = os.Getenv("BROKEN") != ""

func main() {
	address, err := url.Parse(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	db, err := sql.Open("mysql", address.User.String()+"@tcp("+address.Host+")"+address.Path+"?interpolateParams=true")
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /leases/{id}/end", func(w http.ResponseWriter, r *http.Request) {
		err := againAfterDeadlock(func() error { return endLease(r.Context(), db, r.PathValue("id")) })
		if err != nil {
			http.Error(w, "try again", http.StatusServiceUnavailable)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func againAfterDeadlock(work func() error) error {
	const deadlock = 1213
	err := work()
	if errors.Is(err, &mysql.MySQLError{Number: deadlock}) {
		return work()
	}
	return err
}

func endLease(ctx context.Context, db *sql.DB, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // it fails after the commit
	var state string
	err = tx.QueryRowContext(ctx, "SELECT state FROM leases WHERE id = ? FOR UPDATE", id).Scan(&state)
	if err != nil || state == "ended" {
		return err
	}
	for _, statement := range []string{
		"UPDATE leases SET state = 'ended' WHERE id = ?",
		"INSERT INTO returned_deposits (lease, cents) VALUES (?, 9000)",
	} {
		write := func() error {
			_, err := tx.ExecContext(ctx, statement, id)
			return err
		}
		if isBroken {
			err = againAfterDeadlock(write)
		} else {
			err = write()
		}
		if err != nil {
			return err
		}
	}
	return tx.Commit()
}
