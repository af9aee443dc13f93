package sqlite

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Reload implements store.Reloader. It rewinds to a checkpoint that has the files of the state.
func (f *folder) Reload(ctx context.Context, _, next store.State) error {
	c, err := f.copyAll(ctx, true)
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	for name := range next {
		saved, pages := c.copies[name], next.Text(name)
		switch {
		case saved != nil:
			err = saved.replace(ctx, pages)
		case pages != "":
			err = store.ErrOtherSchema
		}
		if err != nil {
			return err
		}
	}
	_, err = c.Rewind(ctx)
	return err
}

// replace gives the copy other pages, whose schema must be that of the database.
func (s *savedCopy) replace(ctx context.Context, pages string) error {
	for _, suffix := range suffixes {
		if err := os.Remove(s.path + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.WriteFile(s.path, []byte(pages), 0o600); err != nil {
		return err
	}
	wanted, err := statementsOf(ctx, s.path)
	if err != nil {
		return err
	}
	present, err := statementsOf(ctx, s.of)
	if err == nil && !slices.Equal(wanted, present) {
		return store.ErrOtherSchema
	}
	return err
}

func statementsOf(ctx context.Context, path string) (statements []string, _ error) {
	const list = `SELECT sql FROM sqlite_schema WHERE substr(name, 1, 7) <> 'sqlite_' AND instr(sql, '` + ownName + `') = 0 ORDER BY 1`
	err := with(ctx, path, func(db *sqlite3.Conn) error {
		return query(db, list, func(row *sqlite3.Stmt) { statements = append(statements, row.ColumnText(0)) })
	})
	return statements, err
}
