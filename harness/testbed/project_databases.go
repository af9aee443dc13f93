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

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// projectDatabases are the files of embedded stores in the service's own folder, such as db.sqlite3, where no view
// protects them. A sealed service gets copies of them. Without a seal they are locked.
type projectDatabases struct {
	found  []projectDatabase // before the first process started
	copies *tempdir.Folder   // nil without any
	unlock []func()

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

// protectDatabases leads the processes to copies, and captures these. Without a seal, an attempt to write ends the test.
func (b *Testbed) protectDatabases(ctx context.Context) error {
	if !b.served().WantsSeal() {
		return nil
	}
	p := &b.databases
	p.search = b.searchForDatabases()
	if p.look(); p.partial {
		return b.guard.Misfit(b.tooManyFiles())
	}
	p.found, p.created = p.created, nil
	if named := b.served().DatabaseFiles(); len(named) > 0 && !b.Sealed() {
		d := drivers.All[slices.IndexFunc(drivers.All, func(d store.Driver) bool { return d.InFiles })]
		return b.guard.Misfit(withoutCopy("writes to "+filepath.Clean(named[0]), d))
	}
	b.guard.Also(b.trespassInFolder)
	for i, db := range p.found {
		if !b.Sealed() {
			if err := b.lockDatabase(ctx, db); err != nil {
				return err
			}
		} else if err := b.copyDatabase(ctx, &p.found[i]); err != nil {
			return fmt.Errorf("copy the database %s for the test: %w", db.Name, err)
		}
	}
	return nil
}

// lockDatabase keeps the service from writing to a database of the user.
func (b *Testbed) lockDatabase(ctx context.Context, db projectDatabase) error {
	if !isWritable(db.Path) {
		return nil
	}
	release, err := db.driver.Lock(db.Path)
	if err != nil {
		return b.guard.Misfit(fmt.Sprintf("%s cannot be locked for the test (%v), so the service could change it. "+
			"Stop the program that writes to it", db.Name, err))
	}
	b.databases.unlock = append(b.databases.unlock, release)
	warnAtOnce(ctx, fmt.Sprintf("without a seal, %s gets no copy; it is locked, and the test ends if the service needs it", db.Name))
	return nil
}

func withoutCopy(does string, d store.Driver) string {
	return fmt.Sprintf("The service %s, which is not the test's store. Without a seal it gets no copy. "+
		"Let it take the path from a variable, and write stores: {DATABASE: %s}", does, d.Name)
}

// lockedOut names the locked databases if the output of the service says that it has met a lock; "" otherwise.
func (b *Testbed) lockedOut(output string) string {
	p := &b.databases
	if len(p.unlock) == 0 || b.attached.HasFiles() { // its own databases have locks too
		return ""
	}
	met := slices.DeleteFunc(slices.Clone(p.found), func(db projectDatabase) bool { return !db.driver.Locked.MatchString(output) })
	if len(met) == 0 {
		return ""
	}
	for _, other := range met[1:] {
		met[0].Name += " or " + other.Name
	}
	return withoutCopy("tried to write to "+met[0].Name, met[0].driver)
}

func (p *projectDatabases) close() error {
	for _, release := range p.unlock {
		release()
	}
	if p.unlock = nil; p.copies == nil {
		return nil
	}
	return p.copies.Remove()
}

// searchForDatabases covers the working directory, and the files that the target file names.
func (b *Testbed) searchForDatabases() *capture.Search {
	dir := InCopy(b, b.workDir.path)
	roots := map[string]string{".": dir}
	for _, name := range b.served().DatabaseFiles() {
		if roots[filepath.Clean(name)] = name; !filepath.IsAbs(name) {
			roots[filepath.Clean(name)] = filepath.Join(dir, name)
		}
	}
	var allowed []string
	for _, path := range unnamed.AllowedFiles(b.workDir.path, b.served().Allow) {
		allowed = append(allowed, view.Resolved(path))
	}
	top := view.Resolved(dir)
	allowed = slices.DeleteFunc(allowed, func(path string) bool { return path == top }) // that only declines the view
	return &capture.Search{
		Roots: roots, Most: mostEntries,
		Skips: func(path string) bool { return path != top && isOwnFolder(path) || slices.Contains(allowed, path) },
		Fits:  func(path string, size int64) bool { return driverOfFile(path, size).InFiles },
	}
}

// isOwnFolder reports whether a folder belongs to a test.
func isOwnFolder(path string) bool {
	_, isDataDir := dataDirs.Load(path)
	return isDataDir || strings.HasPrefix(filepath.Base(path), "idemstorm-") && filepath.Dir(path) == view.Resolved(os.TempDir())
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
	if !b.served().Starts(d.Name) {
		b.served().NoteFound(target.Found{Addr: storeName(name), Title: d.Title, Store: target.Store{Kind: d.Name}})
	}
}

// storeName is the key under stores for a result of fileName.
func storeName(name string) string {
	if inHome, found := strings.CutPrefix(name, "~/"); found {
		return filepath.Join(os.Getenv("HOME"), inHome)
	} else if filepath.IsAbs(name) || strings.HasPrefix(name, "../") {
		return name
	}
	return "./" + name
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
		return b.lockedOut(b.lastOutput())
	case !b.Sealed():
		return withoutCopy("has written to "+written[0].Name, written[0].driver)
	}
	b.noteDatabase(written[0].Name, written[0].driver)
	return fmt.Sprintf("The service has created the database %s during the test, so its changes were not captured. "+
		"The next test gets a copy of it. If each test creates another one, let the service keep them in {{data_dir}}", written[0].Name)
}

func (b *Testbed) tooManyFiles() string {
	return fmt.Sprintf("%s and its links lead to more than %d files, which is too many to find and protect your databases. "+
		"Write the absolute paths of large folders without a database under allow", b.workDir.path, mostEntries)
}
