package postgres

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// folderPrefix starts the name of every cluster's folder. The process id of its owner follows.
const folderPrefix = "idemstorm-pg-"

// ownerFile is locked as long as the program that owns the folder lives.
const ownerFile = "owner.pid"

// folder holds all files of a cluster.
type folder struct {
	path  string
	owner *os.File
}

// newFolder creates a cluster's folder below base for the account. It also removes the
// folders there that killed programs have left.
func newFolder(base string, account *account) (*folder, error) {
	base, err := account.findFolder(base)
	if err != nil {
		return nil, err
	}
	entries, _ := os.ReadDir(base) // without a list nothing is removed
	for _, entry := range entries {
		path := filepath.Join(base, entry.Name())
		if entry.IsDir() && abandoned(path) {
			removeSharedMemory(filepath.Join(path, "data"))
			_ = os.RemoveAll(path) // fails for another user's folder, which stays
		}
	}

	path, err := os.MkdirTemp(base, fmt.Sprintf("%s%d-", folderPrefix, os.Getpid()))
	if err != nil {
		return nil, fmt.Errorf("create the cluster's folder: %w", err)
	}
	f := &folder{path: path}
	if err := f.lock(account); err != nil {
		return nil, errors.Join(err, f.remove())
	}
	return f, nil
}

// lock marks the folder as in use and gives it to the account.
func (f *folder) lock(account *account) (err error) {
	if f.owner, err = os.Create(filepath.Join(f.path, ownerFile)); err != nil {
		return fmt.Errorf("mark the cluster's folder as owned: %w", err)
	}
	if err := syscall.Flock(int(f.owner.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("lock %s: %w", f.owner.Name(), err)
	}
	if _, err := fmt.Fprintln(f.owner, os.Getpid()); err != nil {
		return fmt.Errorf("mark the cluster's folder as owned: %w", err)
	}
	return account.chown(f.path)
}

func (f *folder) data() string { return filepath.Join(f.path, "data") }

func (f *folder) remove() error {
	removeSharedMemory(f.data())
	err := os.RemoveAll(f.path)
	if f.owner != nil {
		err = errors.Join(err, f.owner.Close())
	}
	if err != nil {
		return fmt.Errorf("remove the cluster's folder: %w", err)
	}
	return nil
}

// abandoned reports whether the program that owns a folder has ended: no process has its
// id, and the folder is not locked. The lock matters for a program in another container,
// whose id means nothing here.
func abandoned(path string) bool {
	rest, ours := strings.CutPrefix(filepath.Base(path), folderPrefix)
	id, _, _ := strings.Cut(rest, "-")
	pid, err := strconv.Atoi(id)
	if !ours || err != nil || pid <= 0 || !errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return false
	}
	owner, err := os.Open(filepath.Join(path, ownerFile))
	if err != nil {
		return errors.Is(err, os.ErrNotExist)
	}
	defer owner.Close()
	return syscall.Flock(int(owner.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
