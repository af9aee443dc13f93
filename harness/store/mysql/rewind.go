package mysqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// checkpoint has a copy of all rows. A capture of its own says which of them to compare.
type checkpoint struct {
	written *mysqlServer
	db      *sql.DB // its sessions check no foreign keys
	tables  map[string]*savedTable

	state    store.State // see Advance
	listings int         // those of the capture when the schema was saved
}

// Checkpoint implements store.Rewinder.
func (s *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	c, err := s.emptyCheckpoint()
	if err != nil {
		return nil, err
	}
	if err := c.save(ctx); err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

func (s *Store) emptyCheckpoint() (*checkpoint, error) {
	config, err := mysql.ParseDSN(s.dsn)
	if err != nil {
		return nil, err
	}
	config.Params = map[string]string{
		"foreign_key_checks": "0", "time_zone": "'+00:00'", "sql_mode": rewindMode, "autocommit": "1",
		"innodb_lock_wait_timeout": "1", "lock_wait_timeout": "1",
	}
	config.MultiStatements, config.InterpolateParams, config.ParseTime, config.Logger = false, true, false, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	written, err := s.Capture(capture.Options{})
	if err != nil {
		return nil, err
	}
	return &checkpoint{
		written: written.(*mysqlServer), db: sql.OpenDB(connector), tables: map[string]*savedTable{}, state: store.State{},
	}, nil
}

const rewindMode = "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'"

func (c *checkpoint) save(ctx context.Context) (err error) {
	if err := c.follow(ctx); err != nil {
		return err
	}
	for _, t := range c.tables {
		t.saved = rowsByKey{}
		if err := t.read(ctx, c.db, t.saved, "TRUE"); err != nil {
			return fmt.Errorf("read %s: %w", t.Name, err)
		}
		t.anyRow = false
	}
	return nil
}

// follow waits for the transactions that have written, and notes what may differ from the copy.
func (c *checkpoint) follow(ctx context.Context) error {
	if err := store.AwaitRest(ctx, store.OpenTransaction, func() (bool, error) { return c.isAtRest(ctx) }); err != nil {
		return err
	}
	return c.followCommitted(ctx, true)
}

// followCommitted is follow without the wait. goesBack says that the copy of a dropped table would be needed.
func (c *checkpoint) followCommitted(ctx context.Context, goesBack bool) error {
	changes, err := c.written.Read(ctx)
	for _, change := range changes {
		if t := c.tables[change.Table]; t != nil {
			t.noteWritten(change.Old)
			t.noteWritten(change.New)
		}
	}
	if err != nil {
		return err
	}
	for name, t := range c.tables {
		if now := c.written.tables[name]; now != nil && slices.Equal(now.columns, t.columns) && slices.Equal(now.Key, t.Key) {
			continue
		} else if goesBack && len(t.saved) > 0 {
			return fmt.Errorf("the service has dropped or altered the table %s; %w", name, store.ErrTableGone)
		}
		delete(c.tables, name)
		delete(c.state, rowsOf+name)
	}
	for name, now := range c.written.tables {
		switch t := c.tables[name]; {
		case now.sequence:
		case t == nil:
			c.tables[name] = &savedTable{mysqlTable: now, anyRow: true}
		case t.mysqlTable != now: // the tables were listed again, after a statement such as TRUNCATE
			c.tables[name] = &savedTable{mysqlTable: now, anyRow: true, saved: t.saved, inUse: t.inUse}
		}
	}
	return nil
}

// isAtRest reports whether no open transaction has written. The table innodb_trx would answer from a cache.
func (c *checkpoint) isAtRest(ctx context.Context) (atRest bool, err error) {
	err = eachRow(ctx, c.db, "SHOW ENGINE INNODB STATUS", func(v []string) error {
		_, transactions, _ := strings.Cut(v[2], "LIST OF TRANSACTIONS")
		atRest = !strings.Contains(transactions, "undo log entries")
		return nil
	})
	return atRest, err
}

// Rewind implements store.Checkpoint.
func (c *checkpoint) Rewind(ctx context.Context) (undone []store.RowChange, err error) {
	if err := c.follow(ctx); err != nil {
		return nil, err
	}
	const deadlock = 1213
	gaveWay := func(err error) bool { return isLocked(err) || errors.Is(err, &mysql.MySQLError{Number: deadlock}) }
	for _, name := range slices.Sorted(maps.Keys(c.tables)) {
		t := c.tables[name]
		added, removed, err := t.difference(ctx, c.db)
		if err == nil && len(added)+len(removed) > 0 {
			err = capture.WhileLocked(ctx, store.RewindPatience, gaveWay, func() error { return t.restore(ctx, c.db) })
		}
		if err != nil {
			return nil, fmt.Errorf("table %s: %w", name, err)
		}
		t.anyRow, t.writtenKeys = false, nil
		undone = slices.Concat(undone, t.changes(removed, false), t.changes(added, true))
	}
	return undone, nil
}

// Sequences implements store.Numberer.
func (c *checkpoint) Sequences(ctx context.Context) (map[string]store.Sequence, error) {
	all := map[string]store.Sequence{}
	err := inSession(ctx, c.db, func(s *session) {
		for name, next := range s.nextIDs(c.written) {
			all[name] = store.Sequence{Last: int64(next) - 1, Columns: []string{name + "." + c.written.tables[name].counter}}
		}
	})
	return all, err
}

// Close implements store.Checkpoint.
func (c *checkpoint) Close(ctx context.Context) error {
	return errors.Join(c.written.Close(ctx), c.db.Close())
}
