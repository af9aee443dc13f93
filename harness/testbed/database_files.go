package testbed

import (
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/target"
)

// HasDatabaseFile reports whether the folder of a service has a file of an embedded store.
func HasDatabaseFile(t target.Target) bool {
	dir, err := filepath.Abs(t.WorkDir())
	if err != nil {
		return false
	}
	b := Testbed{Target: t, workDir: workDir{path: dir}}
	found, _ := b.searchForDatabases().Look() // a part of the folder is enough for a guess
	return len(found) > 0
}

// UsesDatabaseFile reports whether a service has opened such a file in its view.
func UsesDatabaseFile(b *Testbed) bool { return len(b.databasesInView()) > 0 }
