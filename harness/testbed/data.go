package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// ownData fills the stores of a testbed with what the field data names.
type ownData struct {
	bed    *Testbed
	copies *userdata.Copies
}

// migrate creates the tables, and returns the users that the target file lists. A copy of the SQL database that brings
// its tables takes the place of the schema.
func (b *Testbed) migrate(ctx context.Context) (target.Accounts, error) {
	if len(b.Target.Data) == 0 {
		return b.createTables(ctx)
	}
	d := ownData{b, dataCopies(ctx)}
	return b.Target.ListedAccounts(), d.load(ctx)
}

func (d ownData) load(ctx context.Context) error {
	sources, err := d.sources(ctx)
	if err != nil {
		return misfit{fmt.Errorf("data: %w", err)}
	}
	var before, after []func() error
	schema := []func() error{func() error { _, err := d.bed.createTables(ctx); return err }}
	for _, s := range sources {
		copied, fill, err := d.read(ctx, s)
		if s.SeemsUnused(err) && len(d.projectFiles()) > 0 { // the service has its data in a file
			warn(ctx, fmt.Sprintf("dev does not copy %s, since nothing answers there", s.Name))
			continue
		}
		err = d.notCopied(ctx, s, err)
		if err != nil && userdata.LoginsOf(d.bed.Target).Excuses(s, err) {
			warn(ctx, fmt.Sprintf("dev cannot read %s, so it waits for the service's own log-in", s.Name))
			continue
		}
		if err != nil {
			return err
		}
		step := func() error { return d.notCopied(ctx, s, fill()) }
		if !copied.HasTables {
			after = append(after, step)
		} else if before = append(before, step); s.Driver.SQL || s.Driver.InFiles && d.bed.SQLStore() == nil {
			schema = nil
		}
		warn(ctx, fmt.Sprintf("the test starts from a copy of %s, so its reports may show real data", copied.Describe(s)))
	}
	for _, step := range slices.Concat(before, schema, after) {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (d ownData) notCopied(ctx context.Context, s userdata.Source, err error) error {
	if err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	if tooNew, is := errors.AsType[store.TooNewError](err); is && d.bed.servers[s.Driver.Name].Unfit != nil {
		err = fmt.Errorf("%s. %w", tooNew.What, d.bed.servers[s.Driver.Name].Unfit)
	}
	return misfit{fmt.Errorf("data: cannot copy %s: %w", s.Name, err)}
}

const notInSettings = "dev finds no store in the environment, the .env files and the Compose file"

// sources fails if there is nothing to copy. The databases among the files of the project need no source: the service
// always works on copies of them.
func (d ownData) sources(ctx context.Context) ([]userdata.Source, error) {
	sources, leftOut, err := d.copies.Sources(ctx, d.bed.Target)
	hasSQL := slices.ContainsFunc(sources, func(s userdata.Source) bool { return s.Driver.SQL || s.Driver.InFiles })
	named := slices.IndexFunc(leftOut, func(l userdata.LeftOut) bool { return l.IsNamed })
	asks := d.bed.Sealed() && !hasSQL && named < 0 && slices.Contains(d.bed.Target.Data, userdata.Dev)
	d.watchLogins(ctx, sources, asks)
	switch {
	case err != nil:
		return nil, err
	case len(sources) == 0 && len(leftOut) > 0 && !asks:
		return nil, errors.New(leftOut[max(named, 0)].Why)
	case len(sources) == 0 && len(d.projectFiles()) == 0 && !asks:
		return nil, errors.New(notInSettings + "; give --data a URL or a dump")
	case len(sources) == 0 && len(d.projectFiles()) == 0 && len(leftOut) == 0:
		warn(ctx, notInSettings+", so it waits for the service to log in to a database on this machine")
	}
	for _, l := range leftOut {
		warn(ctx, l.Why)
	}
	replaced := slices.ContainsFunc(sources, func(s userdata.Source) bool { return s.Driver.InFiles })
	for _, path := range d.bed.namedDatabases() {
		if err := checkSize(path); err != nil && !replaced && slices.Contains(d.bed.Target.Data, userdata.Dev) {
			return nil, fmt.Errorf("cannot copy %s: %w", path, err)
		}
	}
	return sources, nil
}

// watchLogins lets the log-ins of the service correct what dev has found. A test suite logs in to a database of its own.
func (d ownData) watchLogins(ctx context.Context, sources []userdata.Source, lacksSQL bool) {
	t, main := d.bed.Target, userdata.Source{}
	for _, s := range sources {
		if s.Driver.SQL {
			main = s
		}
		if s.Rival != "" {
			warn(ctx, fmt.Sprintf("%s names another store than %s; if the wrong one is copied, give --data the right URL", s.Rival, s.Name))
		}
	}
	_, _, keepsLogin := t.StoreAt(main.Dialled)
	userdata.LoginsOf(t).Begin(main, lacksSQL || main.Dialled != "" && keepsLogin && d.bed.Sealed() && t.Record == "")
}

func checkSize(database string) error {
	if info, err := os.Stat(database); err == nil && info.Size() > largestCopy {
		return fmt.Errorf("it has more than %d MiB; give --data a file with only what the request needs", largestCopy>>20)
	}
	return nil
}

// read starts the store for a source, and returns what fills it.
func (d ownData) read(ctx context.Context, s userdata.Source) (c userdata.Copy, fill func() error, err error) {
	b := d.bed
	if s.Driver.InFiles {
		if err = checkSize(s.File); err == nil {
			c, err = d.copies.Of(ctx, s, userdata.Server{})
		}
		return c, func() error { return d.writeFiles(s, c) }, err
	}
	var to *store.Named
	if s.Driver.EachAddress && s.Dialled != "" && b.guests.directory != nil {
		to, err = b.storeFor(ctx, s.Dialled, "", s.Driver.Name)
	} else {
		to, err = b.storeAt(ctx, s.Driver.Name, s.Driver.Name)
	}
	if err != nil {
		return c, nil, err
	}
	server := b.servers[s.Driver.Name]
	server.BinDir = b.binDirOf(to)
	defer b.omitFromOpen(time.Now())
	c, err = d.copies.Of(ctx, s, server)
	return c, func() error { return d.fill(ctx, to, s, c) }, err
}

func (d ownData) fill(ctx context.Context, to *store.Named, s userdata.Source, c userdata.Copy) error {
	t := d.bed.Target
	how := store.Filling{Contained: t.WantsSeal(), OwnURL: d.bed.Sealed() && target.IsStoreAddress(to.Name)}
	how.User, how.OwnLogin = s.User, d.bed.Sealed()
	how.Tell = func(line string) { warn(ctx, line) }
	err := c.Fill(ctx, to.Store, how)
	if err == nil && c.Lacks != "" {
		warn(ctx, c.Lacks)
	}
	scripter := store.As[joblib.Scripter](to)
	if err != nil || scripter == nil {
		return err
	}
	cleared, err := joblib.Clear(ctx, joblib.With(t.JobLibraries), to.Driver.Name, scripter)
	for _, library := range cleared {
		warn(ctx, fmt.Sprintf("the copy leaves out the jobs of %s that were waiting", library))
	}
	return err
}

// projectFiles are the databases under stores, or else all in the folder of the service.
func (d ownData) projectFiles() []string {
	paths := d.bed.namedDatabases()
	if len(paths) == 0 {
		matches, _ := d.bed.searchForDatabases().Look() // those that it has seen are enough
		for _, m := range matches {
			paths = append(paths, view.Resolved(m.Path))
		}
	}
	return paths
}

// placeOf is the file of the test that the service will open as its database; "" if that is not known. It is never a
// file of the user.
func (d ownData) placeOf(s userdata.Source) string {
	b, given := d.bed, userdata.GivenFiles(d.bed.Target)
	for variable, name := range given {
		if variable == s.Dialled || len(given) == 1 {
			return filepath.Join(b.addresses.DataDir, name)
		}
	}
	paths := d.projectFiles()
	if len(paths) > 1 {
		paths = slices.DeleteFunc(paths, func(path string) bool { return path == view.Resolved(s.File) })
	}
	isThrough := func(allowed string) bool { return view.Within(paths[0], view.Resolved(allowed)) }
	if len(paths) != 1 || slices.ContainsFunc(unnamed.AllowedFiles(b.workDir.path, b.Target.Allow), isThrough) {
		return ""
	}
	if b.view != nil {
		if a, name, found := b.view.AreaOf(paths[0]); found {
			return filepath.Join(a.Written, name)
		}
	}
	for _, db := range b.databases.found {
		if view.Resolved(db.Path) == paths[0] {
			return db.copy
		}
	}
	return ""
}

func (d ownData) writeFiles(s userdata.Source, c userdata.Copy) error {
	path := d.placeOf(s)
	if path == "" {
		return fmt.Errorf("the test has no file for it; name the one that the service opens, outside allow, as in stores: {./app.db: %s}", s.Driver.Name)
	}
	err := os.MkdirAll(filepath.Dir(path), 0o755)
	for suffix, content := range c.Files { // an empty one hides the journal of the user's database
		err = errors.Join(err, os.WriteFile(path+suffix, content, 0o600))
	}
	if err != nil || d.bed.view == nil {
		return err
	}
	tree, err := d.bed.view.Tree() // until the view is mounted, it locates each database at the user's own file
	if err != nil {
		return err
	}
	return tree.Close()
}
