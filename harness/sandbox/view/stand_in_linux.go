package view

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// These bound the work for one layer. The service can read what lies beyond them, and CausedError names a write to it.
const (
	mostSearched    = 20_000
	mostCopies      = 2_000
	mostCopiedBytes = 64 << 20
)

// standIn is a lower layer with copies of what an overlay cannot take from the real folder.
type standIn struct {
	real, path string
	copies     int
	bytes      int64
}

// rebuild copies the top level of a folder that has mounts below it. It returns the names for which it has only made
// a mount point.
func (s *standIn) rebuild() (bound []string, err error) {
	if err := os.Mkdir(s.path, 0o700); err != nil {
		return nil, err
	}
	entries, _ := os.ReadDir(s.real) // it may have been removed
	for _, e := range entries {
		switch to := filepath.Join(s.path, e.Name()); {
		case e.IsDir():
			bound, err = append(bound, e.Name()), os.Mkdir(to, 0o700)
		case e.Type() == fs.ModeSymlink:
			err = merger{}.merge(filepath.Join(s.real, e.Name()), to)
		case !s.copyFile(e.Name()):
			bound, err = append(bound, e.Name()), os.WriteFile(to, nil, 0o600)
		}
		if err != nil {
			return nil, err
		}
	}
	return bound, nil
}

// copyFile copies a regular file that the user may write, and reports whether it has.
func (s *standIn) copyFile(name string) bool {
	from, to := filepath.Join(s.real, name), filepath.Join(s.path, name)
	info, err := os.Lstat(from)
	if err != nil || !info.Mode().IsRegular() || !isWritable(from) || s.copies == mostCopies || s.bytes+info.Size() > mostCopiedBytes {
		return false
	}
	if s.copyFolder(filepath.Dir(name)) != nil || (merger{}).mergeFile(from, to, info) != nil {
		_ = os.Remove(to) // a part of it may be there
		return false
	}
	s.copies, s.bytes = s.copies+1, s.bytes+info.Size()
	return true
}

// copyFolder makes a folder and those above it, without their content.
func (s *standIn) copyFolder(name string) error {
	to := filepath.Join(s.path, name)
	if name == "." || exists(to) {
		return os.MkdirAll(to, 0o700)
	}
	info, err := os.Lstat(filepath.Join(s.real, name))
	if err != nil {
		return nil // it has been removed
	}
	return errors.Join(s.copyFolder(filepath.Dir(name)), os.Mkdir(to, 0o700), copyAttributes(info, to))
}

// adoptForeign gives the user copies of the files and folders that have another owner or group. It searches level by
// level, and the large folders of tools last.
func (s *standIn) adoptForeign() error {
	queue, last := []string{"."}, []string(nil)
	for seen := 0; len(queue) > 0 && seen < mostSearched; {
		entries, _ := os.ReadDir(filepath.Join(s.real, queue[0])) // the service cannot read it either
		seen += len(entries)
		for _, e := range entries {
			name := filepath.Join(queue[0], e.Name())
			switch path := filepath.Join(s.real, name); {
			case !isForeign(path):
			case !e.IsDir():
				s.copyFile(name)
			case unix.Access(path, unix.R_OK|unix.X_OK) == nil:
				if err := s.copyFolder(name); err != nil {
					return err
				}
			}
			switch n := e.Name(); {
			case !e.IsDir():
			case n == "node_modules" || n == "vendor" || n[0] == '.':
				last = append(last, name)
			default:
				queue = append(queue, name)
			}
		}
		if queue = queue[1:]; len(queue) == 0 {
			queue, last = last, nil
		}
	}
	return nil
}

// isForeign is true for a file that an overlay cannot copy without root: its namespace knows one user and one group.
func isForeign(path string) bool {
	info, err := os.Lstat(path)
	if err != nil {
		return false
	}
	s := info.Sys().(*syscall.Stat_t)
	return int(s.Uid) != os.Geteuid() || int(s.Gid) != os.Getegid()
}

func isWritable(path string) bool { return unix.Access(path, unix.W_OK) == nil }
