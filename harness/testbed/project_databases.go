package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/change/capture"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/tempdir"
)

// projectDatabases are the files of embedded stores in the service's own folder, such as db.sqlite3. They belong to the
// user, so a sealed service gets copies of them.
type projectDatabases struct {
	found  []projectDatabase // before the first process started
	copies *tempdir.Folder   // nil without any

	mu       sync.Mutex        // guards the following
	search   *capture.Search   // nil if the target file asks for no seal
	created  []projectDatabase // since then
	partial  bool              // the search has not seen all files
	ready    bool              // the service has started, so Open cannot begin again with further copies
	nextLook time.Time
}

type projectDatabase struct {
	capture.Match
	driver store.Driver
	stamp  any // when it was found

	copy      string // its path; "" for none
	copyStamp any    // before any process has run
}

// projectFolder is the name of the store that has the copies.
const projectFolder = "the folder of the service"

const (
	// largestCopy bounds the time and the memory that a database takes in each testbed. A larger one starts empty.
	largestCopy = 64 << 20
	// mostEntries bounds the search for databases.
	mostEntries = 500_000
	// restPerLook is how many times as long as a look for new databases has taken the next one waits.
	restPerLook = 50
)

// protectDatabases leads the processes to copies, and captures these. Without a seal, a write ends the test.
func (b *Testbed) protectDatabases(ctx context.Context) error {
	if b.guard == nil || !b.Target.WantsSeal() {
		return nil
	}
	p := &b.databases
	p.search = b.searchForDatabases()
	if p.look(); p.partial {
		return b.guard.Misfit(b.tooManyFiles())
	}
	p.found, p.created = p.created, nil
	b.guard.Also(b.trespassInFolder)
	for i, db := range p.found {
		if !b.Sealed() {
			warn(ctx, fmt.Sprintf("without a seal, %s gets no copy; if the service writes to it, the test ends", db.Name))
		} else if err := b.copyDatabase(ctx, &p.found[i]); err != nil {
			return fmt.Errorf("copy the database %s for the test: %w", db.Name, err)
		}
	}
	return nil
}

// searchForDatabases covers the working directory, and the files that the target file names.
func (b *Testbed) searchForDatabases() *capture.Search {
	roots := map[string]string{".": b.workDir.path}
	for _, name := range b.Target.DatabaseFiles() {
		if roots[filepath.Clean(name)] = name; !filepath.IsAbs(name) {
			roots[filepath.Clean(name)] = filepath.Join(b.workDir.path, name)
		}
	}
	var allowed []string
	for _, entry := range b.Target.Allow {
		if filepath.IsAbs(entry) {
			allowed = append(allowed, resolved(entry))
		}
	}
	temporary := filepath.Join(resolved(os.TempDir()), "idemstorm-")
	top := resolved(b.workDir.path)
	return &capture.Search{
		Roots: roots, Most: mostEntries,
		Skips: func(path string) bool {
			_, isDataDir := dataDirs.Load(path)
			isTemporary := strings.HasPrefix(path, temporary) && filepath.Dir(path) == filepath.Dir(temporary) && path != top
			return isDataDir || isTemporary || slices.Contains(allowed, path)
		},
		Fits: func(path string, size int64) bool { return driverOfFile(path, size).InFiles },
	}
}

// resolved is an absolute path without links, as far as it exists.
func resolved(path string) string {
	path, _ = filepath.Abs(path) // "" if there is no current directory
	if direct, err := filepath.EvalSymlinks(path); err == nil {
		return direct
	}
	return path
}

// driverOfFile is zero if a file is no database.
func driverOfFile(path string, size int64) store.Driver {
	for _, d := range drivers.All {
		if d.InFiles && d.Holds(path, size) {
			return d
		}
	}
	return store.Driver{}
}

// look adds the databases that are new. The caller holds mu, or is alone.
func (p *projectDatabases) look() {
	began := time.Now()
	matches, whole := p.search.Look()
	for _, m := range matches {
		if d := driverOfFile(m.Path, m.Size); d.InFiles { // unless it is gone again
			p.created = append(p.created, projectDatabase{Match: m, driver: d, stamp: d.Stamp(m.Path)})
		}
	}
	if p.partial = !whole; p.ready {
		p.nextLook = time.Now().Add(restPerLook * time.Since(began))
	}
}

func (b *Testbed) copyDatabase(ctx context.Context, db *projectDatabase) (err error) {
	p := &b.databases
	if p.copies == nil {
		if p.copies, err = tempdir.New("idemstorm-databases-"); err != nil {
			return err
		}
	}
	to := filepath.Join(p.copies.Path, strings.ReplaceAll(db.Name, "../", "parent/"))
	err = errors.Join(os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, nil, 0o600))
	if err == nil && db.Size <= largestCopy {
		err = db.driver.Copy(ctx, db.Path, to)
	}
	if err == nil {
		_, err = b.attached.Attach(ctx, db.driver, store.Spec{Name: projectFolder, Dir: b.options.Dir, Folder: p.copies.Path})
	}
	db.copy, db.copyStamp = to, db.driver.Stamp(to)
	b.network.Redirect(db.Path, to)
	return err
}

// NoteDatabases is for the harness itself. It notes the databases of the project that the service has written to, if
// the test was planned without them.
func (b *Testbed) NoteDatabases() {
	if n := b.attached.Find(projectFolder); n != nil {
		for _, name := range n.Store.(store.Embedded).Written() {
			b.noteDatabase(name, n.Driver)
		}
	}
}

func (b *Testbed) noteDatabase(name string, d store.Driver) {
	if !b.Target.Starts(d.Name) {
		b.Target.NoteFound(target.Found{Addr: "./" + name, Title: d.Title, Store: target.Store{Kind: d.Name}})
	}
}

// endStart reports whether the start of the service has created a database. From now on, that is a trespass.
func (p *projectDatabases) endStart() (created bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ready = true; p.search != nil {
		p.look()
	}
	return len(p.created) > 0
}

// Check is for the harness itself. It is the check of the guard before a verdict, which leaves no look for later.
func (b *Testbed) Check() error {
	b.databases.mu.Lock()
	b.databases.nextLook = time.Time{}
	b.databases.mu.Unlock()
	return b.guard.Check()
}

// trespassInFolder names the first database without a copy that the service has written; "" for none.
func (b *Testbed) trespassInFolder() string {
	p := &b.databases
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ready && time.Now().After(p.nextLook) {
		p.look()
	}
	written := p.created
	if !b.Sealed() {
		untouched := func(db projectDatabase) bool { return db.driver.Stamp(db.Path) == db.stamp }
		written = append(slices.DeleteFunc(slices.Clone(p.found), untouched), written...)
	}
	switch {
	case p.partial:
		return b.tooManyFiles()
	case len(written) == 0:
		return ""
	case !b.Sealed():
		return fmt.Sprintf("The service has written to %s, which is not the test's store. Without a seal it gets no copy. "+
			"Let it take the path from a variable, and write stores: {DATABASE: %s}", written[0].Name, written[0].driver.Name)
	}
	b.noteDatabase(written[0].Name, written[0].driver)
	return fmt.Sprintf("The service has created the database %s during the test, so its changes were not captured. "+
		"The next test gets a copy of it. If each test creates another one, let the service keep them in {{data_dir}}", written[0].Name)
}

func (b *Testbed) tooManyFiles() string {
	return fmt.Sprintf("%s and its links lead to more than %d files, which is too many to find and protect your databases. "+
		"Write the absolute paths of large folders without a database under allow", b.workDir.path, mostEntries)
}
