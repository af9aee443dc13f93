// Package sqlite captures the SQLite databases in a folder. SQLite runs inside the service, so its statements pass no
// proxy: they cannot be ordered. Its changes are the difference between two copies of its files.
package sqlite

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Driver is SQLite.
var Driver = store.Driver{
	Name: "sqlite", Title: "SQLite", Start: start, Data: exporter,
	InFiles: true, Holds: isDatabase, Copy: copyDatabase, Stamp: func(path string) any { s, _ := stampOf(path); return s },
	FileIn: fileIn, Suffixes: suffixes, Lock: lockDatabase, Locked: regexp.MustCompile(`(?i)database (file )?is locked|SQLITE_BUSY`),
}

// fileURL matches the URLs of SQLAlchemy, Django, Rails, Prisma, Sequelize and JDBC. After three slashes, most of them
// read a relative path.
var fileURL = regexp.MustCompile(`^(?:(?:jdbc:)?sqlite3?(?:\+\w+)?:(?:///|//)?|file:(?://)?)([^?:]+)(?:\?.*)?$`)

func fileIn(url string) string {
	if found := fileURL.FindStringSubmatch(url); found != nil {
		return found[1]
	}
	return ""
}

type folder struct {
	path    string              // of the service's files
	list    func() []store.File // see store.Spec.Files
	private *tempdir.Folder     // takes the copies

	place func(name string) (folder, within string, err error) // see store.Spec.Place

	mu        sync.Mutex
	databases map[string]*database // by their path in the folder
	others    map[string]bool      // files that are no databases
	begun     bool                 // Changes was called
}

type database struct {
	contents
	path    string
	origin  string // has its first contents; "" once they are read
	copyOf  string // see store.File.Origin
	prefix  string // of its tables in changes
	stamp   stamp
	sure    bool // see stampOf
	written bool
}

func start(_ context.Context, spec store.Spec) (store.Store, error) {
	private, err := tempdir.New("idemstorm-sqlite-")
	if err != nil {
		return nil, err
	}
	return &folder{
		path: spec.Folder, list: spec.Files, place: spec.Place, private: private,
		databases: map[string]*database{}, others: map[string]bool{},
	}, nil
}

// Connect implements store.Store.
func (f *folder) Connect(context.Context, int) (store.Path, error) { return file(f.path), nil }

// Close implements store.Store.
func (f *folder) Close(context.Context) error { return f.private.Remove() }

// file is the path of every process.
type file string

func (f file) URL() string                       { return string(f) }
func (file) Link() *wire.Proxy                   { return nil }
func (file) SetController(step.Controller) error { return nil }

// Changes implements store.Logger.
func (f *folder) Changes(ctx context.Context) (changes []effect.Change, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.findDatabases()
	for _, name := range slices.Sorted(maps.Keys(f.databases)) {
		found, err := f.refresh(ctx, name)
		if changes = append(changes, found...); err != nil {
			return changes, fmt.Errorf("read the SQLite database %s: %w", name, err)
		}
	}
	f.begun = true
	return changes, nil
}

// Written implements store.Embedded.
func (f *folder) Written() (names []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.databases)) {
		d := f.databases[name]
		if now, _ := stampOf(d.path); d.written || f.begun && d.origin == "" && now != d.stamp {
			names = append(names, name)
		}
	}
	return names
}

// findDatabases looks at the files that are new. The tables of the first database keep their plain names.
func (f *folder) findDatabases() {
	add := func(name, path, origin string) {
		d := &database{path: path, origin: origin, copyOf: origin}
		if len(f.databases) > 0 {
			d.prefix = strings.TrimSuffix(name, filepath.Ext(name)) + "."
		}
		f.databases[name] = d
	}
	if f.list != nil {
		for _, file := range f.list() {
			if f.databases[file.Name] == nil {
				add(file.Name, file.Path, file.Origin)
			}
		}
		return
	}
	_ = fs.WalkDir(os.DirFS(f.path), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || f.others[name] || f.databases[name] != nil {
			return nil // the service may have removed it meanwhile
		}
		switch begin, _ := readFile(filepath.Join(f.path, name), int64(len(header))); {
		case string(begin) == header:
			add(name, filepath.Join(f.path, name), "")
		case len(begin) == len(header) && begin[0] != 0: // SQLite may write its first page last
			f.others[name] = true
		}
		return nil
	})
}

// refresh reads a database again if it may have been written, and returns what has changed.
func (f *folder) refresh(ctx context.Context, name string) (changes []effect.Change, err error) {
	d := f.databases[name]
	stamp, sure := stampOf(d.path)
	if d.sure && stamp == d.stamp {
		return nil, nil
	}
	if f.begun && d.origin != "" { // the service has just opened it
		if d.contents, err = f.read(ctx, d.origin); err != nil {
			return nil, err
		}
	}
	d.origin = ""
	now, err := f.read(ctx, d.path)
	if err != nil {
		return nil, err
	}
	all := map[string]table{} // also those that were dropped
	maps.Copy(all, d.tables)
	maps.Copy(all, now.tables)
	for _, t := range slices.Sorted(maps.Keys(all)) {
		changes = append(changes, capture.Difference(effect.SQLite, d.prefix+t, all[t].key, d.tables[t].rows, now.tables[t].rows)...)
	}
	d.contents, d.stamp, d.sure, d.written = now, stamp, sure, d.written || f.begun && len(changes) > 0
	return changes, nil
}

func (f *folder) read(ctx context.Context, path string) (contents, error) {
	copied := filepath.Join(f.private.Path, "copy")
	if err := copyDatabase(ctx, path, copied); err != nil {
		return contents{}, err
	}
	return readContents(copied)
}

// Files implements store.Embedded.
func (f *folder) Files() (names []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.findDatabases()
	for _, d := range f.databases {
		for _, suffix := range suffixes {
			names = append(names, d.path+suffix)
		}
	}
	return names
}

// Unseen implements store.Embedded.
func (f *folder) Unseen() (unseen []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.databases)) {
		for _, virtual := range slices.Sorted(maps.Keys(f.databases[name].virtual)) {
			unseen = append(unseen, "changes in the virtual table "+f.databases[name].prefix+virtual)
		}
	}
	return unseen
}
