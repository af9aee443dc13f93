package mysql

import (
	"context"
	"os"
	"path/filepath"
)

// settingsFile lies among the data, so a Copy has it too.
func (s *Server) settingsFile() string { return filepath.Join(s.data(), "settings.sql") }

// Set changes a global variable of a server, and of those that are restored from it. value is SQL on one line.
func Set(ctx context.Context, s *Server, name, value string) error {
	statement := "SET GLOBAL " + name + " = " + value + ";\n"
	if err := s.Execute(ctx, statement); err != nil {
		return err
	}
	kept, _ := os.ReadFile(s.settingsFile()) // none before the first
	return os.WriteFile(s.settingsFile(), append(kept, statement...), 0o600)
}

// BinDir is the folder of a server's program.
func BinDir(s *Server) string { return filepath.Dir(s.program) }
