package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
)

// A state has a part for each database, with the pages of its file.

// Advance implements store.Advancer. It reads each database again that was written, and keeps the pages that differ.
func (c *checkpoint) Advance(ctx context.Context) (store.State, error) {
	if err := c.copyNew(ctx, false); err != nil {
		return nil, err
	}
	for name, saved := range c.copies {
		if now, _ := stampOf(saved.of); c.state[name] != nil && saved.sure && now == saved.stamp {
			continue
		}
		pages, err := saved.advance(ctx)
		if err != nil {
			return nil, fmt.Errorf("copy %s: %w", name, err)
		}
		c.state.SetText(name, string(pages))
	}
	return maps.Clone(c.state), nil
}

// advance makes the copy anew, and returns it as one file.
func (s *savedCopy) advance(ctx context.Context) ([]byte, error) {
	s.stamp, s.sure = stampOf(s.of)
	if err := copyDatabase(ctx, s.of, s.path); err != nil {
		return nil, err
	}
	const applyJournals = "PRAGMA synchronous = off; PRAGMA schema_version; PRAGMA wal_checkpoint(TRUNCATE)"
	if err := with(ctx, s.path, func(db *sqlite3.Conn) error { return db.Exec(applyJournals) }); err != nil {
		return nil, err
	}
	return readFile(s.path, -1)
}

// Restore implements store.Restorer.
func (f *folder) Restore(_ context.Context, state store.State) error {
	for _, name := range state.Names("") {
		if err := f.restore(name, state.Text(name)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// restore writes the file of a database, and removes the journals of its predecessor. Without pages, it removes all.
func (f *folder) restore(name, pages string) (err error) {
	dir := f.path
	if f.place != nil {
		dir, name, err = f.place(name)
	}
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, suffix := range suffixes {
		if err := root.Remove(name + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if pages == "" {
		return nil
	}
	if err := root.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return root.WriteFile(name, []byte(pages), 0o644)
}
