package view

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/userns"
)

// entry is a name in a folder, as a process of the service sees it. The folder is open, so no link can lead this
// program out of the view.
type entry struct {
	path   string // absolute; its folder is without links
	folder int
	stat   unix.Statx_t // zero if there is no such file
}

// findEntry finds the entry that an argument of a call names; nil if it has no folder. The caller closes it.
func findEntry(c *netwatch.Call, arg int, at, follow bool) *entry {
	path, thread := strings.TrimRight(c.Path(arg), "/"), fmt.Sprint("/proc/", c.Thread())
	if path == "" {
		return nil
	}
	if !filepath.IsAbs(path) {
		start := thread + "/cwd"
		if at && c.Int(arg-1) != unix.AT_FDCWD {
			start = fmt.Sprint(thread, "/fd/", c.Int(arg-1))
		}
		dir, err := os.Readlink(start)
		if err != nil {
			return nil
		}
		path = dir + "/" + path // Join would drop a link before ".."
	}
	root, err := unix.Open(thread+"/root", unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer unix.Close(root)
	const mostLinks = 40
	for range mostLinks {
		e := openEntry(root, path)
		if e == nil || !follow || !e.is(unix.S_IFLNK) || Within(e.path, "/proc") { // there, self would be this program
			return e
		}
		if path, _ = os.Readlink(e.handle()); !filepath.IsAbs(path) {
			path = filepath.Dir(e.path) + "/" + path
		}
		e.close()
	}
	return nil
}

func openEntry(root int, path string) *entry {
	dir, name := filepath.Split(path)
	if name == "" || name == "." || name == ".." {
		return nil
	}
	fd, direct, err := userns.OpenInRoot(root, dir)
	if err != nil {
		return nil
	}
	e := &entry{path: filepath.Join(direct, name), folder: fd}
	e.stat = statAt(fd, name)
	return e
}

func (e *entry) close() {
	if e != nil {
		_ = unix.Close(e.folder)
	}
}

func (e *entry) exists() bool        { return e.stat.Mode != 0 }
func (e *entry) is(kind uint16) bool { return e.stat.Mode&unix.S_IFMT == kind }

// mount is the id of the mount that has the folder.
func (e *entry) mount() uint64 { return statAt(e.folder, "").Mnt_id }

// folderHandle and handle are the paths by which this program reaches the folder and the entry.
func (e *entry) folderHandle() string { return fmt.Sprint("/proc/self/fd/", e.folder, "/.") }
func (e *entry) handle() string       { return e.folderHandle() + "/" + filepath.Base(e.path) }

// statAt is zero for a file that does not exist. It follows no link at the end of the path.
func statAt(folder int, path string) (s unix.Statx_t) {
	_ = unix.Statx(folder, path, unix.AT_SYMLINK_NOFOLLOW|unix.AT_EMPTY_PATH, unix.STATX_TYPE|unix.STATX_MNT_ID, &s)
	return s
}

// mountOf is the id of the mount that has a path, or would have it.
func mountOf(path string) uint64 {
	if s := statAt(unix.AT_FDCWD, path); s.Mode != 0 || path == filepath.Dir(path) {
		return s.Mnt_id
	}
	return mountOf(filepath.Dir(path))
}
