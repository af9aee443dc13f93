package capture

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// CoarsestClock is how far apart two writes may be that a file system gives the same time.
const CoarsestClock = 2 * time.Second

// Search finds files by their content, also behind links. A later look reads only the folders that have changed.
type Search struct {
	Roots map[string]string                  // absolute paths of files and folders, by their names
	Skips func(path string) bool             // of a file or folder; the path has no links
	Fits  func(path string, size int64) bool // of a file that is not empty
	Most  int                                // entries

	folders map[string]*searched // by path
	waiting map[string]string    // the names of empty files and of links to nothing, by path
	decided map[string]bool      // by path: the files that fit, and old ones that do not
	entries int
}

type searched struct {
	name    string
	entries int
	changed time.Time // zero if a later change could leave that time as it is
}

// Match is a file that fits.
type Match struct {
	Name string // the way to it from a root
	Path string // absolute, without links
	Size int64
}

// reached is a file, folder or link that a look has reached.
type reached struct{ name, path string }

// Look returns the files that no earlier look has returned. whole is false if there are more than Most entries.
func (s *Search) Look() (matches []Match, whole bool) {
	if s.folders == nil {
		s.folders, s.waiting, s.decided = map[string]*searched{}, map[string]string{}, map[string]bool{}
		for name, path := range s.Roots {
			s.waiting[path] = name
		}
	}
	// Links come last, so that a file is known by its own name if it has one below a root.
	direct, links := s.changed()
	for len(direct)+len(links) > 0 && s.entries <= s.Most {
		if len(direct) == 0 {
			link := links[0]
			links = links[1:]
			if path, err := filepath.EvalSymlinks(link.path); err == nil {
				direct = append(direct, reached{link.name, path})
			} else {
				s.waiting[link.path] = link.name
			}
			continue
		}
		p := direct[0]
		direct = direct[1:]
		switch info, err := os.Lstat(p.path); {
		case err != nil, s.decided[p.path], s.Skips(p.path): // the service cannot reach it either, or it is gone
		case info.IsDir():
			direct = append(direct, s.list(p)...)
		case info.Mode()&fs.ModeSymlink != 0:
			links = append(links, p)
		case !info.Mode().IsRegular():
		case info.Size() == 0:
			s.waiting[p.path] = p.name
		case s.Fits(p.path, info.Size()):
			s.decided[p.path], matches = true, append(matches, Match{p.name, p.path, info.Size()})
		case time.Since(info.ModTime()) > CoarsestClock:
			s.decided[p.path] = true
		}
	}
	return matches, s.entries <= s.Most
}

// changed returns the folders that must be listed again, and what has got some content since the last look.
func (s *Search) changed() (folders, filled []reached) {
	for path, f := range s.folders {
		if at, exists := changeTime(path); exists && !at.Equal(f.changed) {
			folders = append(folders, reached{f.name, path})
			s.entries -= f.entries
			delete(s.folders, path)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(s.waiting)) {
		if info, err := os.Stat(path); err == nil && (info.IsDir() || info.Size() > 0) {
			filled = append(filled, reached{s.waiting[path], path})
			delete(s.waiting, path)
		}
	}
	return folders, filled
}

// changeTime is when a folder has last changed. Its modification time does not tell: an overlay sets that back when it
// adds the copy of a file.
func changeTime(path string) (at time.Time, exists bool) {
	var s unix.Stat_t
	err := unix.Lstat(path, &s)
	return time.Unix(s.Ctim.Unix()), err == nil
}

// list returns the entries of a folder, unless it is known or belongs to a tool.
func (s *Search) list(folder reached) (places []reached) {
	if s.folders[folder.path] != nil {
		return nil
	}
	f := &searched{name: folder.name}
	s.folders[folder.path] = f
	if at, _ := changeTime(folder.path); time.Since(at) > CoarsestClock {
		f.changed = at
	}
	entries, _ := os.ReadDir(folder.path)
	if s.Roots[folder.name] == "" && slices.ContainsFunc(entries, marksToolFolder) {
		return nil
	}
	f.entries = len(entries)
	s.entries += f.entries
	for _, e := range entries {
		if !slices.Contains(toolFolders, e.Name()) {
			places = append(places, reached{filepath.Join(folder.name, e.Name()), filepath.Join(folder.path, e.Name())})
		}
	}
	return places
}
