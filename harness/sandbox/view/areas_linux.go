package view

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// areasFor chooses the areas for a service in a folder, the outer ones first. Without root, an overlay cannot copy a
// folder of another user. So the places to which a service usually writes are areas of their own.
func areasFor(dir string) ([]Area, error) {
	all, err := procfs.GetMounts()
	if err != nil {
		return nil, fmt.Errorf("list the mounts: %w", err)
	}
	table := mountTable{}
	for _, m := range all {
		table[unescapeMount.Replace(m.MountPoint)] = strings.HasPrefix(m.Source, "/dev/") || m.FSType == "tmpfs"
	}
	project := Repository(dir)
	if project == "/" {
		return nil, Uncovered{errors.New("the project is the root folder")}
	}
	areas := map[string]Area{}
	cover := func(folder string, scratch bool) {
		if info, err := os.Stat(folder); err == nil && info.IsDir() && filepath.IsAbs(folder) {
			for _, path := range table.divide(Resolved(folder)) {
				areas[path] = Area{Path: path, Scratch: scratch, rebuilt: table.hasBelow(path)}
			}
		}
	}
	cover("/", false)
	cover(os.Getenv("HOME"), false)
	for _, folder := range []string{"/tmp", "/var/tmp", "/dev/shm", os.TempDir(), os.Getenv("XDG_RUNTIME_DIR")} {
		cover(folder, true)
	}
	maps.DeleteFunc(areas, func(path string, _ Area) bool { return Within(path, project) })
	for point := range table {
		table[point] = table[point] || Within(point, project) // the service needs it, wherever it is
	}
	for _, path := range table.divide(project) {
		areas[path] = Area{Path: path, Project: true, rebuilt: table.hasBelow(path)}
	}
	return slices.SortedFunc(maps.Values(areas), func(a, b Area) int { return strings.Compare(a.Path, b.Path) }), nil
}

// mountTable says for each mount point whether its files are on this machine.
type mountTable map[string]bool

var unescapeMount = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

func (t mountTable) hasBelow(folder string) bool {
	for point := range t {
		if point != folder && Within(point, folder) {
			return true
		}
	}
	return false
}

// divide returns a folder and, if it has mounts below it, the parts of its folders: a user namespace gets no overlay of
// such a folder as a whole. It leaves out network drives, which may not answer. Of the root folder, it returns only
// the folders that need no division.
func (t mountTable) divide(folder string) (parts []string) {
	if !t.hasBelow(folder) {
		return []string{folder}
	}
	entries, err := os.ReadDir(folder)
	if err == nil && folder != "/" { // what cannot be listed stays read-only
		parts = append(parts, folder)
	}
	for _, e := range entries {
		path := filepath.Join(folder, e.Name())
		local, isMount := t[path]
		ofSystem := folder == "/" && (slices.Contains([]string{"proc", "sys", "dev"}, e.Name()) || t.hasBelow(path))
		if e.IsDir() && !ofSystem && (local || !isMount) {
			parts = append(parts, t.divide(path)...)
		}
	}
	return parts
}

// leastRoom is the free space that a place for the layers must have. Docker's /dev/shm has 64 MiB.
const leastRoom = 256 << 20

// homeOfLayers finds a folder outside the project whose file system can take the writes of an overlay.
func homeOfLayers(project string) (string, error) {
	for _, folder := range []string{os.TempDir(), "/var/tmp", "/dev/shm"} {
		var s unix.Statfs_t
		folder = Resolved(folder)
		if Within(folder, project) || unix.Statfs(folder, &s) != nil || s.Bavail*uint64(s.Bsize) < leastRoom {
			continue
		}
		if s.Flags&unix.ST_NOEXEC == 0 && s.Type != unix.OVERLAYFS_SUPER_MAGIC && takesMarks(folder) {
			return folder, nil
		}
	}
	return "", errors.New("no temporary folder can hold the layers of an overlay; set TMPDIR to a folder on a local disk")
}

// takesMarks reports whether a file in a folder can have the attributes that an overlay sets.
func takesMarks(folder string) bool {
	fd, err := unix.Open(folder, unix.O_TMPFILE|unix.O_WRONLY|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	return unix.Fsetxattr(fd, opaqueMark, []byte("y"), 0) == nil
}
