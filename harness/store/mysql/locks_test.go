//go:build live

package mysqlstore

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAWaiterInMySQLIsStillKnownAfterItsRowHasGrown(t *testing.T) {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	started, err := start(ctx, store.Spec{Name: "mysql", Dir: t.TempDir()})
	must(started, err)
	defer started.Close(ctx)
	s := started.(*Store)
	db, err := s.db()
	must(db, err)
	must(db.Exec("CREATE TABLE notes (id int PRIMARY KEY, body varchar(20)); INSERT INTO notes VALUES (1, 'a')"))
	holder, err := db.Begin()
	must(holder, err)
	const lock = "SELECT body FROM notes WHERE id = 1 FOR UPDATE"
	must(holder.Exec(lock))
	var waiter errgroup.Group
	waiter.Go(func() error { return s.Execute(ctx, "BEGIN; "+lock) })
	var before []int32
	must(nil, process.Poll(ctx, nil, func() bool {
		before, err = s.waiting(ctx)
		return len(before) > 0 || err != nil
	}))
	must(holder.Exec("UPDATE notes SET body = 'longer' WHERE id = 1"))
	if after, err := s.waiting(ctx); err != nil || len(after) != 1 || !slices.Equal(after, before) {
		t.Errorf("%v has waited, and now %v: %v", before, after, err)
	}
	must(nil, errors.Join(holder.Commit(), waiter.Wait()))
}
