//go:build live

package evidence

import "testing"

func TestAKeptConnectionIsUsedAgainUnlessItIsBroken(t *testing.T) {
	dsn := database(t)
	session := func(sql string) uint32 {
		conn, err := Connect(t.Context(), dsn)
		if err != nil {
			t.Fatal(err)
		}
		defer Release(t.Context(), conn)
		_, _ = conn.Exec(t.Context(), sql) // it may end its own session
		return conn.PgConn().PID()
	}
	stop := KeepConnections(dsn)
	first, ended, second := session(""), session("SELECT pg_terminate_backend(pg_backend_pid())"), session("")
	stop(t.Context())
	if third := session(""); first != ended || second == first || third == second || session("") == third {
		t.Errorf("sessions %d, %d, %d, %d: only the first two must be the same", first, ended, second, third)
	}
}
