package store

import (
	"context"
	"slices"
)

// Embedded is a store that runs inside the service. Its steps pass no path, so nothing can order them.
type Embedded interface {
	Store
	Logger
	// Files are the absolute paths of the files whose changes it captures.
	Files() []string
	// Written lists the databases that the service has written since the first call of Changes, by their names or
	// their paths in Spec.Folder.
	Written() []string
	// Unseen lists what the service may have changed in these files, and Changes does not show.
	Unseen() []string
	// WatchWrites lists the kinds of writes that the service commits until stop is called, in their order.
	WatchWrites(ctx context.Context) (stop func() ([]Write, error), err error)
	// FailWrite makes each write of a kind fail until heal is called. heal is never nil.
	FailWrite(ctx context.Context, w Write) (heal func() error, err error)
	// SlowWrite is FailWrite for a write that succeeds, but takes some tenths of a second the first time.
	SlowWrite(ctx context.Context, w Write) (heal func() error, err error)
}

// Write is a kind of statement to an embedded store.
type Write struct {
	Database string // the path of its file
	Verb     string // INSERT, UPDATE or DELETE
	Table    string
}

func (w Write) String() string { return w.Verb + " " + w.Table }

// File is a database of an embedded store.
type File struct {
	Name   string // for people
	Path   string
	Origin string // the file that it was a copy of; may not exist
}

// HasFiles reports whether an embedded store has a database.
func (s *Set) HasFiles() bool {
	return slices.ContainsFunc(Having[Embedded](s), func(e Embedded) bool { return len(e.Files()) > 0 })
}

// Seeded is the store that takes the rows of a seed: the server with SQL, unless only an embedded store has tables.
// The server may be nil.
func (s *Set) Seeded(ctx context.Context, server *Named) *Named {
	for _, n := range s.All() {
		if own := As[Executor](n); n.Driver.InFiles && own != nil && !own.LacksTables(ctx) {
			if other := As[Executor](server); other == nil || other.LacksTables(ctx) {
				return n
			}
		}
	}
	return server
}

// WrittenInFiles returns the drivers of the embedded stores that the service has written to.
func (s *Set) WrittenInFiles() (drivers []Driver) {
	for _, n := range s.All() {
		isKnown := slices.ContainsFunc(drivers, func(d Driver) bool { return d.Name == n.Driver.Name })
		if e, ok := n.Store.(Embedded); ok && len(e.Written()) > 0 && !isKnown {
			drivers = append(drivers, n.Driver)
		}
	}
	return drivers
}

// Unordered returns their titles.
func (s *Set) Unordered() (titles []string) {
	for _, d := range s.WrittenInFiles() {
		titles = append(titles, d.Title)
	}
	return titles
}
