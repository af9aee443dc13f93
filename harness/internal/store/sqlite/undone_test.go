package sqlite

import (
	"fmt"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/store"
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
