//go:build live

package checkpoint_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/ncruces/go-sqlite3"
)

func TestFilesInTheViewAreRewound(t *testing.T) {
	project, own := t.TempDir(), &fstest.MapFile{Data: []byte("mine\n")}
	files := fstest.MapFS{"changed": own, "early": own, "gone": own, "inbox/a": own}
	check(t, os.CopyFS(project, files))
	bed, run := prepare(t, project, "version: 6")
	run(`echo started >early; rm gone`)
	c := take(t, bed)
	log, err := os.OpenFile(bed.Guard().Locate(filepath.Join(project, "log")), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(t, err)
	defer log.Close()
	for range 2 {
		_, err := log.WriteString("line\n")
		check(t, err)
		run(`test "$(cat log)" = line; echo more >>changed; echo x >new; mv new early; touch gone new; rm -r inbox`)
		check(t, c.Rewind(t.Context()))
		run(`test "$(cat changed early inbox/a log | xargs)" = "mine started mine"; test ! -e gone; test ! -e new`)
	}
	for name := range files {
		if text, _ := os.ReadFile(filepath.Join(project, name)); string(text) != "mine\n" {
			t.Errorf("the real file %s has %q", name, text)
		}
	}
}

func TestADatabaseInTheDataDirIsLeftToItsDriver(t *testing.T) {
	bed, _ := prepare(t, t.TempDir(), "version: 6")
	c := take(t, bed)
	db, err := sqlite3.Open(filepath.Join(bed.Folders()[0].Path, "shop.db"))
	check(t, err)
	defer db.Close()
	check(t, db.Exec("PRAGMA journal_mode = wal; CREATE TABLE orders (n UNIQUE)"))
	for range 3 {
		check(t, db.Exec("INSERT INTO orders VALUES (1)"))
		check(t, c.Rewind(t.Context()))
	}
}
