//go:build live

package evidence

import (
	"context"
	"crypto/rand"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
)

const accounts = `CREATE TABLE accounts (id int PRIMARY KEY, cents int, "order" numeric(10, 2), customer_id int)`

func TestTotalsShowWhatMovesBetweenRows(t *testing.T) {
	server, err := mysql.StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "mysql.log"), mysql.Name)
	if err != nil {
		t.Fatal(err)
	}
	defer server.Stop()
	dsn := database(t, accounts, `CREATE SCHEMA other`, `CREATE TABLE other.accounts (cents double precision)`, `CREATE TABLE rates (rate double precision)`, `INSERT INTO rates VALUES ('NaN')`,
		`CREATE TABLE "Odd ""Name" (id serial PRIMARY KEY, n real)`)
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if err := server.Execute(t.Context(), "SET sql_mode = 'ANSI_QUOTES'; "+accounts); err != nil {
		t.Fatal(err)
	}
	cents, moved := Sum{Table: "accounts", Column: "cents"}, Sum{Table: "accounts", Column: "cents", Moved: true}
	for name, c := range map[string]struct {
		dsn  string
		exec func(context.Context, string) error
	}{
		"PostgreSQL": {dsn, func(ctx context.Context, sql string) error { _, err := conn.Exec(ctx, sql); return err }},
		"MariaDB":    {MySQL + server.DSN(server.Addr()), server.Execute},
	} {
		t.Run(name, func(t *testing.T) {
			var all []Totals
			for _, sql := range []string{
				"INSERT INTO accounts VALUES (1, -2000000000, 1.25, 7), (2, 2000000500, 2, 8)", "UPDATE accounts SET cents = cents + CASE id WHEN 1 THEN -100 ELSE 100 END",
			} {
				if err := c.exec(t.Context(), sql); err != nil {
					t.Fatal(err)
				}
				totals, err := Stores{SQL: c.dsn}.ReadTotals(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				all = append(all, totals)
			}
			for _, totals := range all {
				if totals[Sum{Table: "accounts"}] != 2 || totals[cents] != 500 || totals[Sum{Table: "accounts", Column: "order"}] != 3.25 {
					t.Errorf("%v", totals)
				}
				if _, found := totals[Sum{Table: "accounts", Column: "customer_id"}]; found {
					t.Error("an id is no amount")
				}
			}
			if all[0][moved] == all[1][moved] {
				t.Error("nothing shows that 100 went from one row to the other")
			}
		})
	}
}

// A service that runs already may let the harness read some of its tables only.
func TestTotalsLeaveOutWhatMayNotBeRead(t *testing.T) {
	reader := "reader" + strings.ToLower(rand.Text())
	dsn := database(t, `CREATE TABLE payments (id bigint PRIMARY KEY, cents int)`, `INSERT INTO payments VALUES (1, 250)`, `CREATE TABLE secrets (code int)`,
		`CREATE SCHEMA hidden`, `CREATE TABLE hidden.payments (cents int)`, `GRANT SELECT ON hidden.payments TO PUBLIC`,
		`CREATE ROLE `+reader+` LOGIN PASSWORD 'secret'`, `GRANT SELECT ON payments TO `+reader)
	address, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	address.User = url.UserPassword(reader, "secret")
	totals, err := Stores{SQL: address.String()}.ReadTotals(t.Context())
	if _, found := totals[Sum{Table: "secrets"}]; err != nil || found || totals[Sum{Table: "payments"}] != 1 || totals[Sum{Table: "payments", Column: "cents"}] != 250 {
		t.Errorf("%v, %v", totals, err)
	}
}

func TestTotalsOfAServerNameTheOtherDatabases(t *testing.T) {
	other := database(t, `CREATE TABLE debits (cents int, done bool)`, `INSERT INTO debits VALUES (7, true), (8, true), (9, false)`)
	address, err := url.Parse(other)
	if err != nil {
		t.Fatal(err)
	}
	totals, err := Stores{SQL: database(t), Server: true}.ReadTotals(t.Context())
	table := strings.TrimPrefix(address.Path, "/") + ".debits"
	if err != nil || totals[Sum{Table: table, Column: "cents"}] != 24 || totals[Sum{Table: table, Column: "done", Flag: true}] != 2 {
		t.Errorf("%v, %v", totals, err)
	}
}
