package capture_test

import (
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
