package sqlite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store"
)

// open returns a captured folder, and a connection to a database in it that fails at once if it meets a lock.
func open(t *testing.T, journal string) (store.Embedded, func(string)) {
	t.Helper()
	dir := t.TempDir()
	s, err := Driver.Start(t.Context(), store.Spec{Folder: dir})
	if err != nil {
		t.Fatal(err)
	}
	db, err := sqlite3.Open(filepath.Join(dir, "shop.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = db.Close(), s.Close(t.Context()) })
	exec := func(sql string) {
		if err := db.Exec(sql); err != nil {
			t.Errorf("%s: %v", sql, err)
		}
	}
	exec("PRAGMA synchronous = off; PRAGMA journal_mode = " + journal)
	if err := os.WriteFile(filepath.Join(dir, "notes.txt"), []byte("this file is no database"), 0o600); err != nil {
		t.Fatal(err)
	}
	return s.(store.Embedded), exec
}

func expect(t *testing.T, s store.Logger, want ...string) {
	t.Helper()
	changes, err := s.Changes(t.Context())
	var got []string
	for _, c := range changes {
		got = append(got, fmt.Sprintf("%s %s: %s > %s", c.Table, c.Row, string(c.Old), string(c.New)))
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("changes: %v\n%s\nwant\n%s", err, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

var journals = []string{"wal", "delete", "persist"}

func TestOnlyCommittedWritesAreChanges(t *testing.T) {
	for _, journal := range journals {
		t.Run(journal, func(t *testing.T) {
			s, exec := open(t, journal)
			exec(`CREATE TABLE accounts (name text PRIMARY KEY, cents int) WITHOUT ROWID; CREATE TABLE "a log" (data);
				INSERT INTO accounts VALUES ('ada', 9007199254740993); INSERT INTO "a log" VALUES (x'ff00')`)
			expect(t, s, `a log 1:  > {"_rowid_":1,"data":"ff00"}`, `accounts ada:  > {"cents":9007199254740993,"name":"ada"}`)

			// A small cache makes the open transaction write its pages to the files.
			exec(`PRAGMA cache_size = 1; BEGIN; UPDATE accounts SET cents = 0;
				INSERT INTO "a log" WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 200) SELECT randomblob(2000) FROM n`)
			expect(t, s)
			exec(`ROLLBACK; UPDATE accounts SET cents = 1.5; DELETE FROM "a log"`)
			expect(t, s, `a log 1: {"_rowid_":1,"data":"ff00"} > `,
				`accounts ada: {"cents":9007199254740993,"name":"ada"} > {"cents":1.5,"name":"ada"}`)
			expect(t, s)
			if files := s.Files(); len(files) != 4 || filepath.Base(files[0]) != "shop.db" {
				t.Errorf("files: %v", files)
			}
		})
	}
}

func TestAReadBesideAWriterTakesNoLockAndSeesWholeTransactions(t *testing.T) {
	const transfers = 300
	for _, journal := range journals {
		t.Run(journal, func(t *testing.T) {
			s, exec := open(t, journal)
			exec(`PRAGMA wal_autocheckpoint = 10; CREATE TABLE debit (n); CREATE TABLE credit (n);
				INSERT INTO debit VALUES (0); INSERT INTO credit VALUES (0)`)
			var writer sync.WaitGroup
			defer writer.Wait()
			writer.Go(func() {
				for range transfers {
					exec("BEGIN; UPDATE debit SET n = n + 1; UPDATE credit SET n = n + 1; COMMIT")
				}
			})
			for seen := map[string]int64{}; seen["debit"] < transfers && !t.Failed(); {
				changes, err := s.Changes(t.Context())
				for _, c := range changes {
					seen[c.Table] = gjson.GetBytes(c.New, "n").Int()
				}
				if err != nil || seen["debit"] != seen["credit"] {
					t.Errorf("half of a transaction: %v, %v", seen, err)
				}
			}
		})
	}
}

func TestAVirtualTableIsNamedAsUnseenAndHidesNoTableOfTheUser(t *testing.T) {
	s, exec := open(t, "delete")
	exec(`CREATE TABLE search_data (id, block); INSERT INTO search_data VALUES (1, 1);
		CREATE TABLE search_content (id, text); INSERT INTO search_content VALUES (1, 'a');
		CREATE TABLE search_parent (nodeno, parentnode); INSERT INTO search_parent VALUES (1, 2); PRAGMA writable_schema = on;
		INSERT INTO sqlite_schema VALUES ('table', 'search', 'search', 0,
			'CREATE VIRTUAL TABLE search USING fts5(text, content = search_content)')`)
	expect(t, s, `search_content 1:  > {"_rowid_":1,"id":1,"text":"a"}`, `search_parent 1:  > {"_rowid_":1,"nodeno":1,"parentnode":2}`)
	if unseen := s.Unseen(); !slices.Equal(unseen, []string{"changes in the virtual table search"}) {
		t.Errorf("unseen: %v", unseen)
	}
}
