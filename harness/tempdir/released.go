// Package tempdir only forwards, to harness/internal/base/tempdir, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/tempdir].
package tempdir

import internal "github.com/idemstorm/idemstorm/harness/internal/base/tempdir"

// Folder is one temporary folder.
type Folder = internal.Folder

// New makes a folder in the system's temporary folder, and starts a shell that removes it when the program ends.
// A prefix that is an absolute path names another folder for it.
func New(prefix string) (*Folder, error) {
	return internal.New(prefix)
}
