package sqlite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

const shop = `CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT NOT NULL UNIQUE, role TEXT NOT NULL CHECK (role IN ('buyer', 'seller')));
	CREATE TABLE accounts (id INTEGER PRIMARY KEY, owner INTEGER NOT NULL REFERENCES users, balance INTEGER DEFAULT 0);
	CREATE TABLE products (sku TEXT PRIMARY KEY, made DATETIME NOT NULL);
	CREATE TABLE transfers (id INTEGER PRIMARY KEY, source_id REFERENCES accounts (id), amount INTEGER);`

func TestTheRowsThatARequestNamesAreDraftedAndRun(t *testing.T) {
	type fields = map[string]string
	for name, c := range map[string]struct {
		path   string
		fields fields
		before string
		want   string // among the statements; "" for no draft
	}{
		"an id":         {fields: fields{"toAccountId": "7", "amount": "5"}, want: `"accounts" ("id", "owner", "balance") VALUES (7, 1, 500000000)`},
		"a foreign key": {fields: fields{"source": "3"}, want: `"users" ("id", "email", "role") VALUES (1, 'test1@example.com', 'buyer')`},
		"a natural key": {fields: fields{"sku": "B-1"}, want: `VALUES ('B-1', '2037-`},
		"the path":      {path: "/api/v1/accounts/4/withdraw", want: `VALUES (4, 1, `},
		"no funds":      {fields: fields{"account_id": "1"}, before: "PRAGMA foreign_keys = off; INSERT INTO accounts VALUES (1, 1, 0)", want: `SET "balance" = 500000000`},
		"no row":        {fields: fields{"id": "1", "note": "a", "user": "ann"}},
	} {
		s, exec := open(t, "wal")
		exec(shop + c.before)
		r := store.Refused{Path: c.path, Fields: c.fields, NamesKey: func(string) bool { return false }}
		sql := strings.Join(s.(store.Drafter).MissingRow(t.Context(), r).Statements, "\n")
		if !strings.Contains(sql, c.want) || (sql == "") != (c.want == "") {
			t.Errorf("%s: want %s, got %s", name, c.want, sql)
		}
		if err := s.(store.Executor).Execute(t.Context(), sql); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if again := s.(store.Drafter).MissingRow(t.Context(), r); len(again.Statements) > 0 {
			t.Errorf("%s: still missing: %v", name, again)
		}
	}
}

func TestASeedWritesToNoOtherFile(t *testing.T) {
	s, exec := open(t, "delete")
	exec(shop)
	other := filepath.Join(t.TempDir(), "other.db")
	for _, sql := range []string{"ATTACH '" + other + "' AS o; CREATE TABLE o.t (a)", "VACUUM INTO '" + other + "'"} {
		err := s.(store.Executor).Execute(t.Context(), sql)
		if _, missing := os.Stat(other); err == nil || missing == nil {
			t.Errorf("%s was run: %v", sql, err)
		}
	}
}
