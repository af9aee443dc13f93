package sqlite

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestARewindTellsItsRows(t *testing.T) {
	s, exec := open(t, "wal")
	exec(`CREATE TABLE halls (id INTEGER PRIMARY KEY, free); INSERT INTO halls VALUES (1, 5), (2, 5)`)
	saved, err := s.(store.Rewinder).Checkpoint(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	exec(`UPDATE halls SET free = 4 WHERE id = 2; CREATE TABLE notes (text); INSERT INTO notes VALUES ('a')`)
	rows, err := saved.Rewind(t.Context())
	got := ""
	for _, r := range rows {
		got += fmt.Sprintf("%s %s %t %s;", r.Table, r.Key, r.Added, r.Row)
	}
	if err != nil || got != `halls [id] true {"free":4,"id":2};halls [id] false {"free":5,"id":2};notes [] true {"text":"a"};` {
		t.Error(got, err)
	}
	if len(s.Written()) != 1 {
		t.Error("the database does not count as written")
	}
}

func TestAPreviewTellsTheRowsOfARewindAndLeavesThem(t *testing.T) {
	s, exec := open(t, "wal")
	exec(`CREATE TABLE tasks (id INTEGER PRIMARY KEY)`)
	saved, err := s.(store.Rewinder).Checkpoint(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	preview := saved.(store.Previewer).Preview
	exec(`INSERT INTO tasks VALUES (1), (2)`)
	if rows, err := preview(t.Context()); err != nil || len(rows) != 2 {
		t.Error(rows, err)
	}
	exec(`DELETE FROM tasks WHERE id = 1`)
	seen, err := preview(t.Context())
	undone, failed := saved.Rewind(t.Context())
	if err != nil || failed != nil || len(seen) != 1 || !reflect.DeepEqual(seen, undone) {
		t.Error(seen, undone, err, failed)
	}
}
