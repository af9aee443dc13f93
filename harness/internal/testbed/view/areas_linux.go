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

// areasFor chooses the areas for a service in a folder, the outer ones first. Without root, an overlay cannot cover a
// folder that has other mounts below it, nor copy a folder of another user. So the places to which a service usually
// writes are areas of their own.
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
	if table.below(project) != "" || foreignOn(dir, project) != "" {
		project = dir
	}
	if mount := table.below(project); mount != "" {
		return nil, fmt.Errorf("%s is a mount inside the project; test a copy of the project", mount)
	}
	if foreign := foreignOn(dir, project); foreign != "" {
		return nil, fmt.Errorf("%s belongs to another user or group; test a copy of the project", foreign)
	}
	areas := map[string]Area{}
	cover := func(folder string, scratch bool) {
		if info, err := os.Stat(folder); err == nil && info.IsDir() && filepath.IsAbs(folder) {
			for _, path := range table.divide(Resolved(folder), folder == "/") {
				if !Within(path, project) {
					areas[path] = Area{Path: path, Scratch: scratch}
				}
			}
		}
	}
	cover("/", false)
	cover(os.Getenv("HOME"), false)
	for _, folder := range []string{"/tmp", "/var/tmp", "/dev/shm", os.TempDir(), os.Getenv("XDG_RUNTIME_DIR")} {
		cover(folder, true)
	}
	areas[project] = Area{Path: project, Project: true}
	return slices.SortedFunc(maps.Values(areas), func(a, b Area) int { return strings.Compare(a.Path, b.Path) }), nil
}

// mountTable says for each mount point whether its files are on this machine.
type mountTable map[string]bool

var unescapeMount = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// below returns a mount point below a folder; "" for none.
func (t mountTable) below(folder string) string {
	for _, point := range slices.Sorted(maps.Keys(t)) {
		if point != folder && Within(point, folder) {
			return point
		}
	}
	return ""
}

// divide returns a folder, or those of its folders that have no mounts below them. It leaves out network drives, which
// may not answer.
func (t mountTable) divide(folder string, isRoot bool) (parts []string) {
	if t.below(folder) == "" {
		return []string{folder}
	}
	entries, _ := os.ReadDir(folder) // what cannot be listed stays read-only
	for _, e := range entries {
		path := filepath.Join(folder, e.Name())
		local, isMount := t[path]
		ofKernel := isRoot && slices.Contains([]string{"proc", "sys", "dev"}, e.Name())
		if e.IsDir() && !ofKernel && (local || !isMount) && t.below(path) == "" {
			parts = append(parts, path)
		}
	}
	return parts
}

// foreignOn returns a folder that the user may write and an overlay could not copy; "" for none. It looks at the way
// from the top of an area to a folder, and at the folders in that one.
func foreignOn(dir, top string) string {
	if os.Geteuid() == 0 {
		return ""
	}
	isForeign := func(path string) bool {
		var s unix.Stat_t
		return unix.Lstat(path, &s) == nil && (int(s.Uid) != os.Geteuid() || int(s.Gid) != os.Getegid())
	}
	for at := dir; at != top; at = filepath.Dir(at) {
		if isForeign(at) {
			return at
		}
	}
	entries, _ := os.ReadDir(dir) // the service cannot read it either
	for _, e := range entries {
		if path := filepath.Join(dir, e.Name()); e.IsDir() && isForeign(path) && unix.Access(path, unix.W_OK) == nil {
			return path
		}
	}
	return ""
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
