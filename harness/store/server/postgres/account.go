package postgres

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

// account is the user that the server runs as. A nil account is the user that runs this program.
type account struct {
	name     string
	uid, gid uint32
}

// findAccount returns the account to run PostgreSQL as. It is nil unless this program
// runs as root, which PostgreSQL refuses.
func findAccount(name string) (*account, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	candidates := []string{"postgres", "nobody"}
	if name != "" {
		candidates = []string{name}
	}
	var failures error
	for _, candidate := range candidates {
		found, err := newAccount(candidate)
		if err == nil {
			return found, nil
		}
		failures = errors.Join(failures, err)
	}
	return nil, fmt.Errorf("PostgreSQL does not run as root, and no other user can run it: %w", failures)
}

func newAccount(name string) (*account, error) {
	entry, err := user.Lookup(name)
	if err != nil {
		return nil, err
	}
	uid, err := strconv.ParseUint(entry.Uid, 10, 32)
	if err != nil {
		return nil, fmt.Errorf("user id of %s: %w", name, err)
	}
	gid, err := strconv.ParseUint(entry.Gid, 10, 32)
	if err != nil {
		return nil, fmt.Errorf("group id of %s: %w", name, err)
	}
	if uid == 0 {
		return nil, fmt.Errorf("user %s is root under another name", name)
	}
	return &account{name: name, uid: uint32(uid), gid: uint32(gid)}, nil
}

func (a *account) credential() *syscall.Credential {
	if a == nil {
		return nil
	}
	return &syscall.Credential{Uid: a.uid, Gid: a.gid}
}

// chown makes the account the owner of path.
func (a *account) chown(path string) error {
	if a == nil {
		return nil
	}
	if err := os.Chown(path, int(a.uid), int(a.gid)); err != nil {
		return fmt.Errorf("give %s to user %s: %w", path, a.name, err)
	}
	return nil
}

// writeFile writes a file that only the account may read. It never writes through a link
// that another process of the account may have placed at path.
func (a *account) writeFile(path string, content io.Reader) error {
	const fresh = os.O_CREATE | os.O_EXCL | os.O_WRONLY
	file, err := os.OpenFile(path, fresh, 0o600)
	if errors.Is(err, fs.ErrExist) && os.Remove(path) == nil {
		file, err = os.OpenFile(path, fresh, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write a file for the server: %w", err)
	}
	_, err = io.Copy(file, content)
	if a != nil {
		err = errors.Join(err, file.Chown(int(a.uid), int(a.gid)))
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write a file for the server: %w", err)
	}
	return nil
}

// createFolder creates a folder that only the account may enter, as the server demands.
func (a *account) createFolder(path string) error {
	if err := os.Mkdir(path, 0o700); err != nil {
		return fmt.Errorf("create a folder for the server: %w", err)
	}
	return a.chown(path)
}

// findFolder returns the folder to create the cluster's folder in: base, or without one
// the first temporary folder that the account has access to. Root's TMPDIR is often
// closed to all other users.
func (a *account) findFolder(base string) (string, error) {
	candidates := []string{base}
	if base == "" {
		candidates = []string{os.TempDir(), "/tmp", "/var/tmp"}
	}
	var failures error
	for _, candidate := range candidates {
		path, err := filepath.Abs(candidate)
		if err == nil {
			err = a.checkAccess(path)
		}
		if err == nil {
			return path, nil
		}
		failures = errors.Join(failures, err)
	}
	return "", fmt.Errorf("find a folder for the cluster: %w", failures)
}

// checkAccess checks that the account may enter path and every folder above it.
func (a *account) checkAccess(path string) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	for at := path; ; at = filepath.Dir(at) {
		info, err := os.Stat(at)
		if err != nil {
			return err
		}
		if a != nil {
			needed := fs.FileMode(0o001)
			if owner, ok := info.Sys().(*syscall.Stat_t); ok && owner.Uid == a.uid {
				needed = 0o100
			} else if ok && owner.Gid == a.gid {
				needed = 0o010
			}
			if info.Mode()&needed == 0 {
				return fmt.Errorf("%s is closed to user %s", at, a.name)
			}
		}
		if at == filepath.Dir(at) {
			return nil
		}
	}
}
