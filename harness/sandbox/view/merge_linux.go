package view

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// opaqueMark is the attribute of a folder that hides the folders of lower layers.
const opaqueMark = "user.overlay.opaque"

// merge lays a file or folder over another. The service may be running, so what disappears meanwhile is left out.
func (m merger) merge(from, to string) error {
	info, err := os.Lstat(from)
	switch {
	case err != nil:
	case info.IsDir():
		err = m.mergeFolder(from, to, info)
	default:
		err = m.mergeFile(from, to, info)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}

func (m merger) mergeFolder(from, to string, info fs.FileInfo) error {
	mark := make([]byte, 1)
	_, _ = unix.Lgetxattr(from, opaqueMark, mark) // few folders have it
	below, err := os.Lstat(to)
	opaque := mark[0] == 'y' || err == nil && !below.IsDir()
	if opaque {
		if err := os.RemoveAll(to); err != nil {
			return err
		}
	}
	if err = os.MkdirAll(to, 0o700); err == nil && opaque {
		err = unix.Lsetxattr(to, opaqueMark, []byte("y"), 0)
	}
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	for _, e := range entries {
		if err == nil {
			err = m.merge(filepath.Join(from, e.Name()), filepath.Join(to, e.Name()))
		}
	}
	return errors.Join(err, copyAttributes(info, to))
}

func (m merger) mergeFile(from, to string, info fs.FileInfo) error {
	copier, special := m.copiers[from]
	if special && copier == nil {
		return nil
	}
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	switch mode := info.Mode(); {
	case special:
		return copier(to)
	case mode&fs.ModeCharDevice != 0: // the mark of a removed file
		return unix.Mknod(to, unix.S_IFCHR, 0)
	case mode&fs.ModeSymlink != 0:
		link, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(link, to)
	case !mode.IsRegular(): // a socket or a pipe belongs to its process
		return nil
	case m.link:
		return os.Link(from, to)
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	file, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.CopyN(file, source, info.Size())
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return errors.Join(err, file.Close(), copyAttributes(info, to))
}

// copyAttributes copies the owner, the mode, and the time by which build tools see what is up to date.
func copyAttributes(info fs.FileInfo, to string) error {
	if s, ok := info.Sys().(*syscall.Stat_t); ok && os.Geteuid() == 0 {
		_ = os.Lchown(to, int(s.Uid), int(s.Gid)) // root of a container may lack that user
	}
	mode := info.Mode() & (fs.ModePerm | fs.ModeSticky)
	if info.IsDir() {
		mode |= 0o700 // a later merge writes there
	}
	return errors.Join(os.Chmod(to, mode), os.Chtimes(to, time.Time{}, info.ModTime()))
}
