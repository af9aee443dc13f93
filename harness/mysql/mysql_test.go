package mysql

import (
	"os"
	"path/filepath"
	"testing"
)

// Servers that start at the same time do not meet, and leave nothing.
func TestManyServersStartAtOnceAndLeaveNothing(t *testing.T) {
	for range 6 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			s, err := Start(t.Context(), filepath.Join(t.TempDir(), "log"))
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

func TestTablesTakeEveryCharacter(t *testing.T) {
	s, err := Start(t.Context(), filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop()
	if err := s.Execute(t.Context(), "CREATE TABLE t (city text); INSERT INTO t VALUES ('Łódź 🚋')"); err != nil {
		t.Error(err)
	}
}
