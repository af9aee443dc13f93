//go:build live

package mysql

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// Servers that start at the same time do not meet, and leave nothing.
func TestManyServersStartAtOnceAndLeaveNothing(t *testing.T) {
	for range 6 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			s, err := StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "log"), Name)
			if err != nil {
				t.Fatal(err)
			}
			if err := s.Execute(t.Context(), "CREATE TABLE t (id int); INSERT INTO t VALUES (1)"); err != nil {
				t.Error(err)
			}
			if err := s.Stop(); err != nil {
				t.Error(err)
			}
			if _, err := os.Stat(s.folder.Path); !os.IsNotExist(err) {
				t.Errorf("%s is left: %v", s.folder.Path, err)
			}
		})
	}
}

func TestTheStartOfAServerCountsAsNoConnectionOfTheService(t *testing.T) {
	defer confine.Add(confine.Judge{
		Passes:  func(string) bool { return false },
		Refused: func(addr string) { t.Errorf("a connection to %s was refused", addr) },
	})()
	s, err := StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "log"), Name)
	if err = errors.Join(err, s.Stop()); err != nil {
		t.Fatal(err)
	}
}

func TestTablesTakeEveryCharacterAndTimeZonesHaveNames(t *testing.T) {
	s, err := StartFrom(t.Context(), "", filepath.Join(t.TempDir(), "log"), Name)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop()
	if err := s.Execute(t.Context(), "CREATE TABLE t (city text); INSERT INTO t VALUES ('Łódź 🚋')"); err != nil {
		t.Error(err)
	}
	db, err := sql.Open("mysql", s.DSN(s.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, c := range [][3]string{
		{"2024-03-31 00:59:59", "Europe/Berlin", "2024-03-31 01:59:59"},
		{"2024-03-31 01:00:00", "Europe/Berlin", "2024-03-31 03:00:00"},
		{"2025-01-15 12:00:00", "America/New_York", "2025-01-15 07:00:00"},
		{"2025-01-15 12:00:00", "Asia/Kolkata", "2025-01-15 17:30:00"},
	} {
		var got string
		if err := db.QueryRow("SELECT CAST(CONVERT_TZ(?, 'UTC', ?) AS DATETIME)", c[0], c[1]).Scan(&got); err != nil || got != c[2] {
			t.Errorf("%v: %s, %v", c, got, err)
		}
	}
}
