package testbed

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// viewedDatabases are the files of embedded stores that the service has opened for writing in its view.
type viewedDatabases struct {
	mu      sync.Mutex
	search  *capture.Search // of what the view has recorded
	found   []viewedDatabase
	large   []viewedDatabase // are not captured, so the service may only read them
	blank   []string         // the paths at which the service has got an empty database
	ofSetUp bool             // schema.command or seed.command has written one, or reset may have
}

type viewedDatabase struct {
	store.File
	driver  store.Driver
	written string // where the view keeps it
	origin  any    // its stamp before that
}

func (db viewedDatabase) isWritten() bool { return db.driver.Stamp(db.Path) != db.origin }

// captureViewedDatabases attaches the stores that the service may keep in any file.
func (b *Testbed) captureViewedDatabases(ctx context.Context) error {
	b.viewed.search = databaseSearch(b.view)
	for _, path := range b.namedDatabases() {
		if a, name, found := b.view.AreaOf(path); found {
			b.viewed.search.Roots[path] = filepath.Join(a.Written, name)
		}
		if err := b.blankIfWithheld(ctx, path); err != nil {
			return fmt.Errorf("give the test an empty database in place of %s: %w", path, err)
		}
	}
	for _, d := range drivers.All {
		if !d.InFiles {
			continue
		}
		files := func() (own []store.File) {
			for _, db := range b.databasesInView() {
				if db.driver.Name == d.Name {
					own = append(own, db.File)
				}
			}
			return own
		}
		spec := store.Spec{Name: projectFolder, Dir: b.options.Dir, Files: files, Place: b.placeInView}
		if _, err := b.attached.Attach(ctx, d, spec); err != nil {
			return err
		}
	}
	return nil
}

// databaseSearch looks for the files of embedded stores among those that were written in a view.
func databaseSearch(v *view.View) *capture.Search {
	areas, roots := v.Areas(), map[string]string{}
	for _, a := range areas {
		roots[a.Path] = a.Written
	}
	return &capture.Search{
		Roots: roots, Most: mostEntries,
		Skips: func(path string) bool { // a link may lead to a real file
			return !slices.ContainsFunc(areas, func(a view.Area) bool { return view.Within(path, a.Written) })
		},
		Fits: func(path string, size int64) bool { return driverOfFile(path, size).InFiles },
	}
}

// namedDatabases are the files under stores, without links.
func (b *Testbed) namedDatabases() (paths []string) {
	for _, name := range b.served().DatabaseFiles() {
		if !filepath.IsAbs(name) {
			name = filepath.Join(b.workDir.path, name)
		}
		paths = append(paths, view.Resolved(name))
	}
	return paths
}

// blankIfWithheld gives the service an empty database in place of one that is too large, or that a clone would lack.
func (b *Testbed) blankIfWithheld(ctx context.Context, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	cloneLacksIt := target.RunsAsInClone(b.Target) && isIgnoredByGit(ctx, path)
	if info.Size() <= largestCopy && !cloneLacksIt {
		return nil
	}
	b.viewed.blank = append(b.viewed.blank, path)
	for _, suffix := range driverOfFile(path, info.Size()).Suffixes {
		if err := b.view.Blank(path + suffix); err != nil {
			return err
		}
	}
	return nil
}

// isIgnoredByGit is false for a committed file, outside of a repository, and without Git.
func isIgnoredByGit(ctx context.Context, path string) bool {
	return exec.CommandContext(ctx, "git", "-C", filepath.Dir(path), "check-ignore", "--quiet", "--", path).Run() == nil
}

// databasesInView lists the databases so far. Of those that are found together, the project's come first.
func (b *Testbed) databasesInView() []viewedDatabase {
	v := &b.viewed
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.search == nil {
		return nil
	}
	matches, _ := v.search.Look() // no service writes that many files
	var own, others []viewedDatabase
	for _, m := range matches {
		a, name, _ := b.view.AreaOf(m.Name)
		d, origin := driverOfFile(m.Path, m.Size), b.view.Origin(a, name)
		if !d.InFiles { // it is gone again
			continue
		}
		before, err := os.Stat(origin)
		large := err == nil && before.Size() > largestCopy
		if slices.Contains(v.blank, m.Name) || large && slices.Contains(b.namedDatabases(), m.Name) {
			large, origin = false, ""
		}
		file := store.File{Name: b.fileName(m.Name), Path: b.view.Locate(m.Name), Origin: origin}
		switch db := (viewedDatabase{file, d, m.Path, d.Stamp(origin)}); {
		case large:
			v.large = append(v.large, db)
		case a.Project:
			own = append(own, db)
		default:
			others = append(others, db)
		}
	}
	v.found = slices.Concat(v.found, own, others)
	return v.found
}

// uncapturedDatabase says why the writes to a database are not captured; "" for none.
func (b *Testbed) uncapturedDatabase() string {
	b.databasesInView()
	b.viewed.mu.Lock()
	defer b.viewed.mu.Unlock()
	at := slices.IndexFunc(b.viewed.large, viewedDatabase.isWritten)
	if at < 0 {
		return ""
	}
	db := b.viewed.large[at]
	b.served().NoteFound(target.Found{Addr: storeName(db.Name), Title: db.driver.Title, Store: target.Store{Kind: db.driver.Name}})
	return fmt.Sprintf("The service writes to %s, which has more than %d MiB and is too large to compare. "+
		"Name it under stores; the service then gets an empty one", db.Name, largestCopy>>20)
}

// writtenDatabase names a database that differs from the user's file; "" for none.
func (b *Testbed) writtenDatabase() string {
	for _, db := range b.databasesInView() {
		if db.isWritten() {
			return db.Name
		}
	}
	for _, db := range b.databases.found {
		if db.copy != "" && db.driver.Stamp(db.copy) != db.copyStamp {
			return db.Name
		}
	}
	return ""
}

// databaseCopiers keep the databases whole while the service runs. If commands have filled one, they run again in each
// testbed, and need the databases as the user has them.
func (b *Testbed) databaseCopiers(ctx context.Context) view.Copiers {
	copiers := view.Copiers{}
	for _, db := range slices.Concat(b.databasesInView(), b.viewed.large) {
		for _, suffix := range db.driver.Suffixes {
			copiers[db.written+suffix] = nil
		}
		if !b.viewed.ofSetUp && db.isWritten() {
			copiers[db.written] = func(to string) error { return db.driver.Copy(ctx, db.Path, to) }
		}
	}
	return copiers
}
