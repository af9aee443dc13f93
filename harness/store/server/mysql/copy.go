package mysql

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Files are the contents of a server's data folder, by their paths in it. A folder has nil.
type Files map[string][]byte

// largestCopy bounds the files that are kept in memory, in bytes.
const largestCopy = 1 << 30

// Copy returns the files as a crash would leave them now, with all commits. Nobody may use the server meanwhile.
func (s *Server) Copy(ctx context.Context) (files Files, err error) {
	// While that setting is 0, MariaDB leaves the last commits in memory even after FLUSH.
	const flush = `SET GLOBAL innodb_flush_log_at_trx_commit = 1; FLUSH TABLES; FLUSH ENGINE LOGS;
		SET GLOBAL innodb_flush_log_at_trx_commit = 0`
	if err := s.Execute(ctx, flush); err != nil {
		return nil, err
	}
	if err := s.proc.Pause(); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.proc.Resume()) }()
	files, size, data := Files{}, 0, os.DirFS(s.data())
	return files, fs.WalkDir(data, ".", func(path string, entry fs.DirEntry, err error) error {
		if files[path] = nil; err != nil || entry.IsDir() {
			return err
		}
		files[path], err = fs.ReadFile(data, path)
		if size += len(files[path]); size > largestCopy {
			return errors.New("the database is too large")
		}
		return err
	})
}

// Restore starts the server again on the files of another one. It keeps its address and its password.
func (s *Server) Restore(ctx context.Context, files Files) error {
	if err := s.proc.Kill(); err != nil {
		return err
	}
	old, _ := filepath.Glob(filepath.Join(s.folder.Path, "binlog*")) // the pattern is valid
	for _, path := range append(old, s.data()) {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
	}
	if err := os.Mkdir(s.data(), 0o700); err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(files)) { // a folder comes before its files
		var err error
		if to := filepath.Join(s.data(), path); files[path] == nil {
			err = os.MkdirAll(to, 0o700)
		} else {
			err = os.WriteFile(to, files[path], 0o600)
		}
		if err != nil {
			return err
		}
	}
	return s.run(ctx, fmt.Sprintf("ALTER USER %s@'%%' IDENTIFIED BY '%s';\n", Name, s.password))
}
