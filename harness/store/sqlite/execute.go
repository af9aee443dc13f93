package sqlite

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"
)

// asNamed opens a file by its path as it is. The usual way follows links first, and the path of a file in a view
// would then lead to the user's real one.
type asNamed struct{ vfs.VFSFilename }

func (asNamed) FullPathname(path string) (string, error) { return path, nil }

var registerAsNamed = sync.OnceValue(func() string {
	const name = "as-named"
	vfs.Register(name, asNamed{vfs.Find("").(vfs.VFSFilename)})
	return name
})

// mainPath is that of the database whose tables keep their plain names; "" if the service has opened none.
func (f *folder) mainPath() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.findDatabases()
	all := slices.Collect(maps.Values(f.databases))
	if at := slices.IndexFunc(all, func(d *database) bool { return d.prefix == "" }); at >= 0 {
		return all[at].path
	}
	return ""
}

func (f *folder) withMain(ctx context.Context, use func(*sqlite3.Conn) error) error {
	path := f.mainPath()
	if path == "" {
		return errors.New("the service has opened no SQLite database")
	}
	return with(ctx, path, use)
}

// with opens a database as one more client beside the service. All files of a folder belong to the test.
func with(ctx context.Context, path string, use func(*sqlite3.Conn) error) error {
	const lockedAtMost = 10 * time.Second
	address := url.URL{Scheme: "file", OmitHost: true, Path: path, RawQuery: "vfs=" + registerAsNamed()}
	db, err := sqlite3.OpenFlags(address.String(), sqlite3.OPEN_READWRITE|sqlite3.OPEN_URI)
	if err != nil {
		return err
	}
	db.SetInterrupt(ctx)
	if err = errors.Join(db.BusyTimeout(lockedAtMost), db.AnyCollationNeeded()); err == nil {
		err = use(db)
	}
	return errors.Join(err, db.Close())
}

// Execute implements store.Executor. It refuses ATTACH and VACUUM, which could write to any file.
func (f *folder) Execute(ctx context.Context, sql string) error {
	return f.withMain(ctx, func(db *sqlite3.Conn) error {
		db.Limit(sqlite3.LIMIT_ATTACHED, 0)
		return db.Exec("PRAGMA foreign_keys = off; " + sql) // as in SQLite's own shell
	})
}

// LacksTables implements store.Executor.
func (f *folder) LacksTables(context.Context) bool { return f.mainPath() == "" }
