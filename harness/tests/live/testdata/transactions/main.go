// Command transactions runs the SQL of each request in a transaction on MySQL or MariaDB, and answers with what it has read.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/go-sql-driver/mysql"
)

type transaction struct {
	Isolation string
	SQL       []string
	Rollback  bool
}

func main() {
	config := mysql.NewConfig()
	config.Net, config.Addr = "tcp", net.JoinHostPort(os.Getenv("DB_HOST"), os.Getenv("DB_PORT"))
	config.User, config.Passwd, config.DBName = os.Getenv("DB_USER"), os.Getenv("DB_PASSWORD"), os.Getenv("DB_NAME")
	db, err := sql.Open("mysql", config.FormatDSN())
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /run", func(w http.ResponseWriter, r *http.Request) {
		var t transaction
		if err := json.NewDecoder(r.Body).Decode(&t); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		read, err := t.run(r.Context(), db)
		if err != nil { // a deadlock, as a rule
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"read": read})
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

func (t transaction) run(ctx context.Context, db *sql.DB) (read [][]string, err error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if _, err := conn.ExecContext(ctx, "SET SESSION TRANSACTION ISOLATION LEVEL "+t.Isolation); err != nil {
		return nil, err
	}
	tx, err := conn.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	for _, statement := range t.SQL {
		rows, err := tx.QueryContext(ctx, statement)
		if err != nil {
			return nil, err
		}
		found := []string{}
		for rows.Next() {
			var row string
			if err := rows.Scan(&row); err != nil {
				return nil, err
			}
			found = append(found, row)
		}
		if err := rows.Err(); err != nil {
			return nil, err
		}
		read = append(read, found)
	}
	if t.Rollback {
		return read, tx.Rollback()
	}
	return read, tx.Commit()
}
