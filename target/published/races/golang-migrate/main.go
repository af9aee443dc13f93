// Command golang-migrate runs the migrations of a tenant when it is asked to. Each tenant has a version table of its own.
package main

import (
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/golang-migrate/migrate/v4"
	"github.com/golang-migrate/migrate/v4/database/postgres"
	bindata "github.com/golang-migrate/migrate/v4/source/go_bindata"
)

func main() {
	http.HandleFunc("POST /migrations", func(w http.ResponseWriter, r *http.Request) {
		if err := up(r.Header.Get("Idempotency-Key")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

// up applies the only migration, unless it was applied.
func up(tenant string) error {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close()
	driver, err := postgres.WithInstance(db, &postgres.Config{MigrationsTable: "migrations_" + tenant})
	if err != nil {
		return err
	}
	defer driver.Close()
	source, err := bindata.WithInstance(bindata.Resource([]string{"1_tenant.up.sql"}, func(string) ([]byte, error) {
		return fmt.Appendf(nil, "INSERT INTO tenants (name) VALUES ('%s')", tenant), nil
	}))
	if err != nil {
		return err
	}
	migrations, err := migrate.NewWithInstance("go-bindata", source, "postgres", driver)
	if err != nil {
		return err
	}
	if err := migrations.Up(); !errors.Is(err, migrate.ErrNoChange) {
		return err
	}
	return nil
}
