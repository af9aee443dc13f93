package mysqlstore

import (
	"errors"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestTheRowsOfAFolderComeBeforeItsTriggersAndViews(t *testing.T) {
	dump := func(sql string) []byte { return []byte("-- MySQL dump 10.13\n" + sql + "\n-- Dump completed\n") }
	o := store.Origin{Files: map[string][]byte{
		"all.sql":   dump("CREATE VIEW v;"),
		"notes.sql": dump("CREATE TABLE `notes` (a text, b text); CREATE TRIGGER t;"),
		"notes.txt": []byte("it's\\\n\\\t\t\\N\n\\\\N\t\xff\n"),
	}}
	sql, err := sqlOf(o)
	for _, next := range []string{"CREATE TABLE", "('it''s\\n\\\t',NULL)", "('\\\\N','\xff')", "TRIGGER", "VIEW"} {
		at := strings.Index(sql, next)
		if at < 0 {
			t.Fatalf("%q is not in %q: %v", next, sql, err)
		}
		sql = sql[at:]
	}
	o.Files["notes.txt"] = []byte("a\tb\nc")
	if _, err := sqlOf(o); !errors.Is(err, store.ErrCutShort) {
		t.Errorf("half a row: %v", err)
	}
}

func TestMariaDBBehavesLikeTheMySQLThatItCopies(t *testing.T) {
	got := asInMySQL(map[string]string{"sql_mode": "ONLY_FULL_GROUP_BY,NO_ZERO_DATE"})
	if got["sql_mode"] != "NO_ZERO_DATE" || got[snapshotIsolation] != "OFF" {
		t.Error(got)
	}
}
