package drivers

import (
	"bytes"
	"database/sql"
	"encoding/gob"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/sqlite"
)

func advance(t *testing.T, c store.Checkpoint) store.State {
	t.Helper()
	state, err := c.(store.Advancer).Advance(t.Context())
	check(t, err)
	return state
}

// restored starts a store with a state. That passes through bytes, which shows that it is plain data.
func restored(t *testing.T, d store.Driver, state store.State) *bed {
	t.Helper()
	var file bytes.Buffer
	var read store.State
	check(t, gob.NewEncoder(&file).Encode(state))
	check(t, gob.NewDecoder(&file).Decode(&read))
	c := clients[d.Name]
	c.prepare = nil
	return openWith(t, d, c, func(s store.Store) { check(t, s.(store.Restorer).Restore(t.Context(), read)) })
}

// rows returns the results of queries as texts.
func (s service) rows(queries ...string) (texts []string) {
	s.t.Helper()
	for _, query := range queries {
		rows, err := s.conn.QueryContext(s.t.Context(), query)
		check(s.t, err)
		columns, _ := rows.Columns()
		for rows.Next() {
			values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
			for i := range into {
				into[i] = &values[i]
			}
			check(s.t, rows.Scan(into...))
			texts = append(texts, fmt.Sprint(query, values))
		}
		check(s.t, rows.Err())
	}
	return texts
}

func TestSQLiteSavesItsTables(t *testing.T) { savesTables(t, sqlite.Driver) }

func savesTables(t *testing.T, d store.Driver) {
	t.Parallel()
	b, in := open(t, d, clients[d.Name]), dialects[d.Name]
	s := connectSQL(t, d.Name, b.routes[server].URL())
	saved := b.checkpoint(t)
	advance(t, saved)
	s.do("CREATE TABLE accounts (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED, name varchar(30) UNIQUE)",
		"CREATE TABLE cards (id varchar(9) PRIMARY KEY, t int, FOREIGN KEY (t) REFERENCES accounts (id) ON DELETE CASCADE)",
		"CREATE TABLE large (id int PRIMARY KEY, t text, doc json, at timestamp DEFAULT CURRENT_TIMESTAMP, raw "+in.bytes+")",
		"CREATE TABLE no_key (word text)", "CREATE TABLE entries (id "+in.serial+", n int)",
		"CREATE VIEW names AS SELECT name FROM accounts", "CREATE VIEW few AS SELECT count(*) AS n FROM names",
		"INSERT INTO accounts (id, name) VALUES (1, 'ann'), (2, ''), (3, NULL), (4, 'é \"a,\" \\\\ (\t\n')",
		"INSERT INTO cards VALUES ('a', 1), ('b', 2)", "INSERT INTO no_key VALUES ('twin'), ('twin'), (NULL)",
		"INSERT INTO large (id, t, doc) SELECT n, '"+strings.Repeat("x", 500)+`', '{"a": 1}' FROM `+thousand+" AS g",
		"INSERT INTO entries (n) VALUES (1), (2), (3)", "DELETE FROM entries WHERE n > 1")
	s.do(in.setup...)
	var sizes store.StateSizes
	ofOldSchema := advance(t, saved)
	sizes.Add(ofOldSchema)
	whole := sizes.Bytes

	s.do("DELETE FROM accounts WHERE id = 1", "UPDATE large SET t = 'y' WHERE id = 7", "INSERT INTO no_key VALUES ('twin')")
	sizes.Add(advance(t, saved))
	if added := sizes.Bytes - whole; added > whole/10 {
		t.Errorf("a few rows take %d bytes, and all take %d", added, whole)
	}

	s.do("ALTER TABLE cards ADD COLUMN cents int DEFAULT 5", "DROP TABLE orders", "DELETE FROM large WHERE id > 20")
	advance(t, saved)
	s.do("UPDATE cards SET cents = 6")
	all := []string{
		"SELECT * FROM accounts ORDER BY 1", "SELECT * FROM cards", "SELECT * FROM large", "SELECT * FROM no_key ORDER BY 1",
		"SELECT * FROM entries", "SELECT * FROM few",
	}
	want := s.rows(all...)
	s.do("BEGIN", "DELETE FROM no_key")
	state := advance(t, saved)
	s.do("COMMIT")
	advance(t, saved) // leaves the earlier state as it is
	s.do("INSERT INTO no_key VALUES ('late')")
	b.rewind(t, saved)
	if n := s.number("SELECT count(*) FROM no_key"); n != 0 {
		t.Errorf("after a rewind, %d rows; the checkpoint has not moved", n)
	}

	second := restored(t, d, state)
	other := connectSQL(t, d.Name, second.routes[server].URL())
	if diff := cmp.Diff(want, other.rows(all...)); diff != "" {
		t.Errorf("the rows differ:\n%s", diff)
	}
	other.do("CREATE TABLE orders (n int)", "INSERT INTO entries (n) VALUES (4)")
	if id := other.number("SELECT max(id) FROM entries"); id != 4 {
		t.Errorf("the next id is %d, want 4", id)
	}
	if _, err := other.conn.ExecContext(t.Context(), "DELETE FROM entries"); err == nil {
		t.Error("the trigger is lost")
	}

	reloader := second.store().(store.Reloader)
	other.do("DROP TABLE orders", "DELETE FROM accounts WHERE id = 2", "UPDATE large SET t = 'z' WHERE id = 3", "INSERT INTO no_key VALUES ('twin')")
	check(t, reloader.Reload(t.Context(), state, state))
	if diff := cmp.Diff(want, other.rows(all...)); diff != "" {
		t.Errorf("after a load, the rows differ:\n%s", diff)
	}
	other.do("INSERT INTO entries (n) VALUES (5)")
	if id := other.number("SELECT max(id) FROM entries"); id != 5 {
		t.Errorf("after a load, the next id is %d, want 5", id)
	}
	if err := reloader.Reload(t.Context(), state, ofOldSchema); !errors.Is(err, store.ErrOtherSchema) {
		t.Errorf("the load of another schema: %v", err)
	}
}
