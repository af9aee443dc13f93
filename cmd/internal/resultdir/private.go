package resultdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file keeps results out of git, and copied rows from other users.

const (
	ignoreFile = ".gitignore"
	ignoreAll  = "# Results of Idemstorm. They may hold your data.\n*\n"
)

func copiesRows(t target.Target) bool { return len(t.Data) > 0 || t.Record != "" }

// Make creates the folder of --out, if there is one, for the results of some targets. tidy removes what it has
// created, if that is still without results.
func Make(dir string, of ...target.Target) (tidy func(), err error) {
	if dir == "" {
		return func() {}, nil
	}
	var missing []string
	for at := filepath.Clean(dir); at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Lstat(at); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		missing = append(missing, at)
	}
	if err = os.MkdirAll(dir, 0o755); err == nil && len(missing) > 0 {
		err = ignoreInGit(dir)
	}
	if err != nil {
		return nil, exitcode.With(verdict.ExitUsage, fmt.Errorf("--out: create the directory for the results: %w", err))
	}
	ProtectRows(dir, of...)
	return func() {
		for _, at := range missing {
			removeUnused(at)
		}
	}, nil
}

func ignoreInGit(dir string) error {
	return os.WriteFile(filepath.Join(dir, ignoreFile), []byte(ignoreAll), 0o644)
}

// isOurs says whether a command has made a folder for its results.
func isOurs(dir string) bool {
	text, err := os.ReadFile(filepath.Join(dir, ignoreFile))
	return err == nil && string(text) == ignoreAll
}

// ProtectRows makes a folder private if it will hold copied rows, or warns that it cannot.
func ProtectRows(dir string, of ...target.Target) {
	if !slices.ContainsFunc(of, copiesRows) {
		return
	}
	if err := makePrivate(dir); err != nil {
		console.Warn(fmt.Sprintf("git and other users may see the copied rows in %s: %v; name a new folder with --out", dir, err))
	}
}

// makePrivate leaves a folder with files of the user as it is.
func makePrivate(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case err != nil:
		return err
	case len(entries) > 0 && !isOurs(dir):
		return errors.New("it already has other files")
	}
	return errors.Join(ignoreInGit(dir), os.Chmod(dir, 0o700))
}

// removeUnused removes a folder that has no results.
func removeUnused(dir string) (removed bool) {
	if entries, _ := os.ReadDir(dir); len(entries) == 1 && isOurs(dir) {
		_ = os.Remove(filepath.Join(dir, ignoreFile)) // otherwise the folder stays
	}
	return os.Remove(dir) == nil
}
