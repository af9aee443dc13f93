// Package snapshot (not for import) puts the rows of a database back as they were, and tells what had changed. It keeps
// the names of earlier releases for the checkpoints of the stores' drivers.
//
// The database must be a throwaway one. The service keeps its connections. Sequences go on: a new row gets a new number
// each time.
package snapshot

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
)

// Change is a row that is there and was not in the snapshot, or the other way round. A row with new values is both.
type Change struct {
	Table string
	Key   []string // columns of the primary key
	Added bool
	Row   json.RawMessage // an object with all columns
}

// Snapshot is the state to which Restore brings a PostgreSQL database.
type Snapshot struct{ saved }

// Open prepares a database, whose tables must be there. The caller must Close the snapshot.
func Open(ctx context.Context, dsn string) (*Snapshot, error) {
	s, err := open(ctx, drivers.PostgresAt(dsn))
	if err != nil {
		return nil, err
	}
	return &Snapshot{s}, nil
}

// MySQL saves the rows of a MySQL or MariaDB database, and puts them back.
type MySQL struct{ saved }

// OpenMySQL connects to a database by an address of Go's driver, and takes the first snapshot.
func OpenMySQL(ctx context.Context, dsn string) (*MySQL, error) {
	s, err := open(ctx, drivers.MySQLAt(dsn))
	if err != nil {
		return nil, err
	}
	return &MySQL{s}, nil
}

// Mongo saves the documents in a MongoDB server, and puts them back.
type Mongo struct{ saved }

// OpenMongo connects to the server that a URL names, and takes the first snapshot.
func OpenMongo(ctx context.Context, address string) (*Mongo, error) {
	joined, err := drivers.MongoAt(ctx, address)
	if err != nil {
		return nil, err
	}
	s, err := open(ctx, joined)
	if err != nil {
		return nil, err
	}
	return &Mongo{s}, nil
}

type saved struct {
	store      store.Store
	checkpoint store.Checkpoint // nil after a Take that failed
}

func open(ctx context.Context, of store.Store) (saved, error) {
	s := saved{store: of}
	if err := s.Take(ctx); err != nil {
		return saved{}, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// Take makes the present rows those that Restore puts back.
func (s *saved) Take(ctx context.Context) (err error) {
	if err := s.release(ctx); err != nil {
		return err
	}
	if s.checkpoint, err = s.store.(store.Rewinder).Checkpoint(ctx); err != nil {
		return err
	}
	if numbered, ok := s.checkpoint.(store.Spreader); ok {
		return numbered.SpreadIDs(ctx)
	}
	return nil
}

// Restore puts the rows back, and returns what had changed since Take or the last Restore.
func (s *saved) Restore(ctx context.Context) (changes []Change, err error) {
	if s.checkpoint == nil {
		return nil, errors.New("put the rows back: they were not saved")
	}
	undone, err := s.checkpoint.Rewind(ctx)
	for _, c := range undone {
		changes = append(changes, Change(c))
	}
	return changes, err
}

// Close ends the connections. The rows stay as they are.
func (s *saved) Close(ctx context.Context) error {
	return errors.Join(s.release(ctx), s.store.Close(ctx))
}

func (s *saved) release(ctx context.Context) (err error) {
	if s.checkpoint != nil {
		err, s.checkpoint = s.checkpoint.Close(ctx), nil
	}
	return err
}
