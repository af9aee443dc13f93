//go:build live

package capture_test

import (
	"database/sql"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
)

const mysqlSchema = "CREATE TABLE accounts (id int PRIMARY KEY AUTO_INCREMENT, owner varchar(20) UNIQUE, cents bigint, twice bigint AS (cents * 2), raw blob, at timestamp(6) DEFAULT now(6));" +
	"CREATE TABLE `Odd Name` (id int PRIMARY KEY, account int NOT NULL, FOREIGN KEY (account) REFERENCES accounts (id) ON DELETE CASCADE);" +
	"CREATE TABLE no_key (word text); CREATE TABLE log (id int PRIMARY KEY AUTO_INCREMENT, what text);" +
	"CREATE TRIGGER noted AFTER INSERT ON accounts FOR EACH ROW INSERT INTO log (what) VALUES (NEW.owner);" +
	"INSERT INTO accounts (owner, cents, raw) VALUES ('ann', 100, x'00ff'), ('ben', 200, NULL);" +
	"INSERT INTO `Odd Name` VALUES (1, 1), (2, 2); INSERT INTO no_key VALUES ('twin'), ('twin'), (NULL); DELETE FROM log"

// A foreign key deletes rows, and triggers write some, also when rows are put back.
func TestEveryChangeInMariaDBIsToldAndUndone(t *testing.T) {
	server, err := mysql.StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "mysql.log"), mysql.Name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Stop() })
	if err := server.Execute(t.Context(), mysqlSchema); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("mysql", server.DSN(server.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s := checkpointOf(t, mysqlstore.At(server.DSN(server.Addr())))
	contents := func() (out string) {
		for _, query := range []string{
			"SELECT group_concat(concat_ws(' ', id, owner, cents, twice, hex(raw), at) ORDER BY id) FROM accounts", "SELECT group_concat(concat_ws(' ', id, account) ORDER BY id) FROM `Odd Name`",
			"SELECT concat(count(*), group_concat(word)) FROM no_key", "SELECT count(*) FROM log",
		} {
			var text string
			if err := db.QueryRow(query).Scan(&text); err != nil {
				t.Fatal(err)
			}
			out += text + "\n"
		}
		return out
	}
	before := contents()
	for name, c := range map[string]struct {
		sql  string
		want []string
	}{
		"nothing": {"SELECT 1", nil},
		"rolled":  {"START TRANSACTION; DELETE FROM accounts; ROLLBACK", nil},
		"update":  {"UPDATE accounts SET cents = 50 WHERE id = 1", []string{"+accounts", "-accounts"}},
		"insert":  {"INSERT INTO accounts (owner, cents) VALUES ('eve', 1)", []string{"+accounts", "+log"}},
		"cascade": {"DELETE FROM accounts WHERE owner = 'ann'", []string{"-Odd Name", "-accounts"}},
		"twins":   {"DELETE FROM no_key WHERE word = 'twin' LIMIT 1", []string{"-no_key"}},
	} {
		for range 2 {
			if _, err := db.Exec(c.sql); err != nil {
				t.Fatal(name, err)
			}
			changes, err := s.Rewind(t.Context())
			if err != nil {
				t.Fatal(name, err)
			}
			var got []string
			for _, change := range changes {
				sign := "-"
				if change.Added {
					sign = "+"
				}
				got = append(got, sign+change.Table)
			}
			slices.Sort(got)
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("%s: %s", name, diff)
			}
			if after := contents(); after != before {
				t.Fatalf("%s: before\n%s\nafter\n%s", name, strings.TrimSpace(before), after)
			}
		}
	}
}
