// Package resultdir creates the folders for results. It keeps them out of git, and copied rows from other users.
package resultdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// runsDir holds the results of commands without --out.
const runsDir = "runs"

// Default sets *out to a new folder that no other command has, unless --out has named one. tidy removes what
// it has created, if that is still without results.
func Default(out *string, now time.Time, suffix string, of ...target.Target) (tidy func(), err error) {
	if *out != "" {
		return Make(*out, of...)
	}
	const mostInOneSecond = 1000
	for n, madeParent := 1, false; n <= mostInOneSecond; n++ {
		madeParent = os.Mkdir(runsDir, 0o755) == nil || madeParent // again each time: another command may have tidied up
		dir := filepath.Join(runsDir, now.Format("20060102-150405"))
		if n > 1 {
			dir += fmt.Sprint("-", n)
		}
		dir += suffix
		if err = os.Mkdir(dir, 0o755); err == nil {
			if err = ignoreInGit(dir); err != nil {
				break
			}
			ProtectRows(dir, of...)
			*out = dir
			return func() {
				if removeUnused(dir) && madeParent {
					_ = os.Remove(runsDir) // fails if it has other results
				}
			}, nil
		}
		if errors.Is(err, fs.ErrNotExist) {
			err = os.MkdirAll(runsDir, 0o755) // for its error
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	return nil, exitcode.With(verdict.ExitUsage, fmt.Errorf("create a folder for the results: %w; name another one with --out", err))
}

// Lock keeps other tests and runs out of a folder until unlock.
func Lock(dir string) (unlock func(), err error) {
	folder, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	unlock = func() {
		_ = syscall.Flock(int(folder.Fd()), syscall.LOCK_UN) // a process that is just starting shares the descriptor
		_ = folder.Close()
	}
	// Other errors come from file systems without locks.
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		unlock()
		return nil, fmt.Errorf("--out %s: another command is writing its results there; name another folder", dir)
	}
	return unlock, nil
}
