//go:build live

package postgres

import (
	"strings"
	"testing"
)

func TestErrorsAreCountedByTheirCode(t *testing.T) {
	cluster := startCluster(t, Options{})
	conn := connect(t, cluster.DSN("postgres"))
	for want := range int64(4) {
		got, err := cluster.CountErrors(t.Context(), conn, "22012")
		check(t, err)
		if got != want {
			t.Errorf("%d divisions by zero are counted as %d", want, got)
		}
		if _, err := conn.Exec(t.Context(), `SELECT 1 / 0 /* ERROR: `+strings.Repeat("x", 100000)+` */`); err == nil {
			t.Error("it can divide by zero")
		}
	}
}
