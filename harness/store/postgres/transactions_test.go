//go:build live

package pgstore

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestTheServerShowsItsTablesItsSessionsAndAnOpenTransaction(t *testing.T) {
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	started, err := start(ctx, store.Spec{})
	must(err)
	s := started.(*Store)
	t.Cleanup(func() { must(s.Close(context.Background())) })
	if !s.LacksTables(ctx) {
		t.Error("a new database has tables")
	}
	if must(s.Execute(ctx, "CREATE TABLE items (id int)")); s.LacksTables(ctx) {
		t.Error("the table is not seen")
	}

	conn, err := pgx.Connect(ctx, s.DSN())
	must(err)
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, "SET application_name = 'orders'")
	must(err)
	if got := s.Sessions(ctx); got["orders"] != 1 {
		t.Errorf("the sessions are %v, want one of orders", got)
	}
	const write = "INSERT INTO items VALUES (1)"
	for _, c := range []struct {
		sql  string
		open []string
	}{{"BEGIN", nil}, {write, []string{write}}, {"COMMIT", nil}} {
		_, err := conn.Exec(ctx, c.sql)
		must(err)
		if open, err := s.LeftOpen(ctx, 0); err != nil || !slices.Equal(open, c.open) {
			t.Errorf("after %s, %q is left open: %v", c.sql, open, err)
		}
		if batch, err := s.HasOpenBatch(ctx, time.Hour); err != nil || batch {
			t.Errorf("after %s, a young transaction is a batch: %v", c.sql, err)
		}
	}
}
