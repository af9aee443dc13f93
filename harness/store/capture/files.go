package capture

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

const (
	// MostFiles bounds the files and folders that one look lists.
	MostFiles = 20_000

	mostAppended = 4 << 10 // bytes of a file in one change
)

// Folder is one in which a service may write files.
type Folder struct {
	Path    string   // absolute
	Without []string // absolute paths of files and folders that are not the service's
	// Writable is where the test changes these files as the service does; "" if they are the user's real ones.
	Writable string

	// These may be nil. Their arguments are relative to Path, except for Skips.
	Skips  func(path string) bool   // adds to Without
	Name   func(name string) string // of a file in changes
	Origin func(name string) string // the file that the service saw before this one existed
}

func (f Folder) name(name string) string {
	if f.Name == nil {
		return name
	}
	return f.Name(name)
}

// Listing is a folder at one moment.
type Listing struct {
	Partial bool // it has more than MostFiles entries, and the deepest are missing

	folder  Folder
	files   map[string]fs.FileInfo // by relative path
	folders map[string]bool        // that were listed
	removed []string               // an overlay has a device file for each
}

// List looks at a folder, level by level. It follows no links, and leaves out what cannot be read.
func (f Folder) List() Listing {
	l := Listing{folder: f, files: map[string]fs.FileInfo{}, folders: map[string]bool{}}
	for queue, seen := []string{"."}, 0; len(queue) > 0; queue = queue[1:] {
		entries, _ := os.ReadDir(filepath.Join(f.Path, queue[0]))
		if queue[0] != "." && slices.ContainsFunc(entries, marksToolFolder) {
			continue
		}
		if seen += len(entries); seen > MostFiles {
			l.Partial = true
			break
		}
		l.folders[queue[0]] = true
		for _, entry := range entries {
			switch name := path.Join(queue[0], entry.Name()); {
			case slices.Contains(toolFolders, entry.Name()), slices.Contains(f.Without, filepath.Join(f.Path, name)):
			case entry.IsDir() && f.Skips != nil && f.Skips(filepath.Join(f.Path, name)):
			case entry.IsDir():
				queue = append(queue, name)
			case entry.Type()&fs.ModeCharDevice != 0:
				l.removed = append(l.removed, name)
			case entry.Type().IsRegular():
				if info, err := entry.Info(); err == nil {
					l.files[name] = info
				}
			}
		}
	}
	return l
}

// toolFolders belong to Git, npm and Python.
var toolFolders = []string{".git", "node_modules", "__pycache__"}

// marksToolFolder tells the files by which a folder says that it is a cache, a virtual environment of Python, or a
// profile of Chromium or Firefox.
func marksToolFolder(e fs.DirEntry) bool {
	return slices.Contains([]string{"CACHEDIR.TAG", "pyvenv.cfg", "Last Version", "Local State", "compatibility.ini"}, e.Name())
}

// FileChange is a file that was written between two listings.
type FileChange struct {
	Table    string // such as "file out/parcels.txt"; for a new file, "file out/*"
	Grew     bool   // it is new or longer, and no SQLite database
	Appended string // the beginning of that
}

// Change is the change of a file that grew. log says that the file was found to be a log of requests.
func (c FileChange) Change(log bool) effect.Change {
	row, _ := json.Marshal(struct {
		Appended string `json:"appended"`
		Log      bool   `json:"log,omitempty"`
	}{c.Appended, log}) // it has only plain values
	return effect.Change{Store: effect.Files, Table: c.Table, New: row}
}

// day is the date in the name of a daily log. A target file that names the log must still fit tomorrow.
var day = regexp.MustCompile(`20\d\d[-_.]?[01]\d[-_.]?[0-3]\d`)

// Since lists the files that were written after an earlier listing, except this program's own output.
func (l Listing) Since(before Listing) (changes []FileChange) {
	for _, name := range slices.Sorted(maps.Keys(l.files)) {
		now, shown, from := l.files[name], day.ReplaceAllString(l.folder.name(name), "*"), int64(-1)
		if was := before.file(name); was != nil {
			if from = was.Size(); from == now.Size() && was.ModTime().Equal(now.ModTime()) {
				continue
			}
		} else if before.Partial && !before.folders[path.Dir(name)] { // it may be old
			continue
		} else {
			for shown = path.Dir(name); shown != "." && !before.hasFolder(shown); { // new folders may have generated names
				shown = path.Dir(shown)
			}
			shown = day.ReplaceAllString(path.Join(l.folder.name(shown), "*"), "*")
		}
		if isOwnOutput(now) {
			continue
		}
		file := filepath.Join(l.folder.Path, name)
		c := FileChange{Table: "file " + shown, Grew: now.Size() > from && !isSQLite(file)}
		if c.Grew {
			c.Appended = strings.ToValidUTF8(readAt(file, max(from, 0), mostAppended), "?")
		}
		changes = append(changes, c)
	}
	return changes
}

// file is nil if the service saw no such file.
func (l Listing) file(name string) fs.FileInfo {
	if info := l.files[name]; info != nil {
		return info
	}
	if info := l.origin(name); info != nil && info.Mode().IsRegular() {
		return info
	}
	return nil
}

func (l Listing) hasFolder(name string) bool {
	info := l.origin(name)
	return l.folders[name] || info != nil && info.IsDir()
}

func (l Listing) origin(name string) fs.FileInfo {
	if l.folder.Origin == nil {
		return nil
	}
	info, _ := os.Lstat(l.folder.Origin(name)) // nil if it does not exist
	return info
}

// Differences names each file that was written, created or removed after an earlier listing.
func (l Listing) Differences(before Listing) (names []string) {
	for name, was := range before.files {
		switch now := l.files[name]; {
		case now == nil && (!l.Partial || l.folders[path.Dir(name)]):
			names = append(names, l.folder.name(name)+" (removed)")
		case now != nil && !isOwnOutput(now) && (now.Size() != was.Size() || !now.ModTime().Equal(was.ModTime())):
			names = append(names, l.folder.name(name))
		}
	}
	var added []string
	for name := range l.files {
		if before.files[name] == nil && (!before.Partial || before.folders[path.Dir(name)]) {
			added = append(added, l.folder.name(name)+" (new)")
		}
	}
	slices.Sort(names)
	slices.Sort(added)
	return append(names, added...)
}

func isOwnOutput(info fs.FileInfo) bool {
	return slices.ContainsFunc([]*os.File{os.Stdout, os.Stderr}, func(f *os.File) bool {
		own, err := f.Stat()
		return err == nil && os.SameFile(own, info)
	})
}

var besideSQLite = regexp.MustCompile(`-(wal|shm|journal)$`)

func isSQLite(file string) bool {
	const header = "SQLite format 3\x00"
	return readAt(besideSQLite.ReplaceAllString(file, ""), 0, len(header)) == header
}

// readAt returns as much as can be read: the file may be gone by now.
func readAt(file string, offset int64, size int) string {
	f, err := os.Open(file)
	if err != nil {
		return ""
	}
	defer f.Close()
	text := make([]byte, size)
	n, _ := f.ReadAt(text, offset)
	return string(text[:n])
}
