// Package capture collects the committed changes from the stores of a service, and has what their drivers share for
// that. harness/store/capture/README.md says what each store shows, and what it cannot show.
package capture

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// Source is a store whose changes must be read from its server.
type Source interface {
	Capture(Options) (Reader, error)
}

// Options say how a Source is captured.
type Options struct {
	// ReadOnly installs and writes nothing. Each Read then compares all readable tables, and gives net changes, but
	// no messages.
	ReadOnly bool
	// Unseen is told what the service may have changed, and the capture could not see.
	Unseen func(what string)
	// Called is told about each change that is a call.
	Called func(Call)
}

// Call is a kind of call to another service.
type Call struct {
	Kind       string // the table of its changes
	Service    string
	Undeclared bool // nobody has described its host
}

// Reader captures one store. An SQL database can have one at a time, unless they are ReadOnly.
type Reader interface {
	// Read returns what was committed since the last call. The first call prepares the store, and sets the baseline.
	// Changes that come with an error do not come again, and the others are left for the next call.
	Read(context.Context) ([]effect.Change, error)
	// Remove takes out of the store what the capture has installed.
	Remove(context.Context) error
	Close(context.Context) error
}

// SQLReader captures an SQL database.
type SQLReader interface {
	Reader
	SkipIDs(ctx context.Context, table string, gap int) error
	TablesOf(ctx context.Context, sql string) ([]string, error)
}

// Shared is a Source that other stores may lead to as well. Of those with an equal Server, one is captured.
type Shared interface {
	Server() string
}

// Recorder captures the changes of all stores of a service. Its methods may be called from several goroutines.
type Recorder struct {
	readOnly bool
	unfollow func()

	mu       sync.Mutex
	readers  []Reader
	services []Reader // of calls, which come after the changes of the stores
	sql      map[store.Store]SQLReader
	servers  []string        // see Shared
	pending  []effect.Change // from a Read that failed
	missed   error           // a store could not be added
	gaps     int             // how many SkipIDs has left
	ended    bool

	seeing sync.Mutex // guards unseen
	unseen []string

	calls *calls
}

// calls are those so far, each kind once.
type calls struct {
	mu    sync.Mutex
	kinds []Call
}

func (c *calls) note(call Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.kinds, call) {
		c.kinds = append(c.kinds, call)
	}
}

// Open starts to capture the stores of a set, also those that start later. It leaves out those that the caller names,
// and with readOnly the brokers. The caller must Close the recorder.
func Open(ctx context.Context, set *store.Set, readOnly bool, without ...*store.Named) (*Recorder, error) {
	r := &Recorder{readOnly: readOnly, sql: map[store.Store]SQLReader{}, calls: new(calls)}
	r.unfollow = set.Follow(ctx, func(ctx context.Context, n *store.Named) {
		if _, isBroker := n.Store.(store.Broker); slices.Contains(without, n) || isBroker && readOnly {
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if !r.ended && r.missed == nil {
			r.missed = r.add(ctx, n)
		}
	})
	r.mu.Lock()
	err := r.missed
	r.mu.Unlock()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("capture changes: %w", err), r.Close(ctx))
	}
	return r, nil
}

// add sets the baseline of a store. The caller holds mu.
func (r *Recorder) add(ctx context.Context, n *store.Named) (err error) {
	s := n.Store
	if shared, ok := s.(Shared); ok {
		if slices.Contains(r.servers, shared.Server()) {
			return nil
		}
		r.servers = append(r.servers, shared.Server())
	}
	var reader Reader
	switch s := s.(type) {
	case Source:
		if reader, err = s.Capture(Options{ReadOnly: r.readOnly, Unseen: r.noteUnseen, Called: r.calls.note}); err != nil {
			return err
		}
	case store.Logger:
		reader = logged{s}
	default:
		return nil
	}
	if sql, ok := reader.(SQLReader); ok {
		r.sql[s] = sql
	}
	if n.Driver.Service {
		r.services = append(r.services, reader)
	} else {
		r.readers = append(r.readers, reader)
	}
	_, err = reader.Read(ctx)
	return err
}

// Sees reports whether the changes of a store can be captured.
func Sees(s store.Store) bool {
	switch s.(type) {
	case Source, store.Logger:
		return true
	}
	return false
}

// logged reads a store that lists its changes itself.
type logged struct{ store store.Logger }

func (l logged) Read(ctx context.Context) ([]effect.Change, error) { return l.store.Changes(ctx) }
func (logged) Remove(context.Context) error                        { return nil }
func (logged) Close(context.Context) error                         { return nil }

func (r *Recorder) noteUnseen(what string) {
	r.seeing.Lock()
	defer r.seeing.Unlock()
	if !slices.Contains(r.unseen, what) {
		r.unseen = append(r.unseen, what)
	}
}

// Unseen lists what the service may have changed so far without a Read showing it.
func (r *Recorder) Unseen() []string {
	r.seeing.Lock()
	defer r.seeing.Unlock()
	return slices.Clone(r.unseen)
}

// Calls lists the kinds of calls that Read has returned so far.
func (r *Recorder) Calls() []Call {
	r.calls.mu.Lock()
	defer r.calls.mu.Unlock()
	return slices.Clone(r.calls.kinds)
}

// ContinueCalls goes on with the calls where an earlier recorder has ended, so that a key of its time is no new one.
// Nobody may use either of them meanwhile.
func (r *Recorder) ContinueCalls(earlier *Recorder) {
	r.services, r.calls = earlier.services, earlier.calls
}

// Read returns what was committed since Open or the last successful Read: each change once, and the changes of one row
// in order. A write that leaves a row as it was is no change. Read does not wait for open transactions.
func (r *Recorder) Read(ctx context.Context) ([]effect.Change, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.ended:
		return nil, errors.New("capture changes: the capture has ended")
	case r.missed != nil:
		return nil, fmt.Errorf("capture changes: %w", r.missed)
	}
	for _, reader := range slices.Concat(r.readers, r.services) {
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("capture changes: %w", err)
		}
		changes, err := reader.Read(ctx)
		r.pending = append(r.pending, changes...)
		if err != nil {
			return nil, fmt.Errorf("capture changes: %w", err)
		}
	}
	changes := r.pending
	r.pending = nil
	return changes, nil
}

// SkipIDs leaves a gap of a few numbers in the sequences that number these tables, so that a copied id does not look
// like a counter. It ignores unknown tables, and does nothing with ReadOnly.
func (r *Recorder) SkipIDs(ctx context.Context, tables []string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.readOnly {
		return nil
	}
	const smallest, sizes = 3, 11 // gaps differ, so that two tables do not count in step
	for _, table := range slices.Compact(slices.Sorted(slices.Values(tables))) {
		for _, sql := range r.sql {
			if err := sql.SkipIDs(ctx, table, smallest+r.gaps%sizes); err != nil {
				return fmt.Errorf("skip ids of %s: %w", table, err)
			}
		}
		r.gaps++
	}
	return nil
}

// TablesOf returns the sorted names of the tables that a SELECT reads in a store, also through views. It does not look
// into stored functions.
func (r *Recorder) TablesOf(ctx context.Context, in *store.Named, sql string) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if in == nil || r.sql[in.Store] == nil {
		return nil, errors.New("find the tables of a query: there is no SQL database")
	}
	tables, err := r.sql[in.Store].TablesOf(ctx, strings.TrimRight(sql, "; \r\n\t"))
	if err != nil {
		return nil, fmt.Errorf("find the tables of a query: %w", err)
	}
	slices.Sort(tables)
	return slices.Compact(tables), nil
}

// Remove stops capturing, so that later writes cost nothing. The caller must still Close the recorder.
func (r *Recorder) Remove(ctx context.Context) error {
	if err := r.end(ctx, Reader.Remove); err != nil {
		return fmt.Errorf("stop capturing changes: %w", err)
	}
	return nil
}

// Close only disconnects. Triggers stay in the database.
func (r *Recorder) Close(ctx context.Context) error {
	err := r.end(ctx, Reader.Close)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.readers, r.sql = nil, nil
	return err
}

func (r *Recorder) end(ctx context.Context, end func(Reader, context.Context) error) (err error) {
	r.unfollow()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ended = true
	for _, reader := range slices.Concat(r.readers, r.services) {
		err = errors.Join(err, end(reader, ctx))
	}
	return err
}

// How long a table is tried that the service has locked. Waiting in the queue of the lock would hold the service up.
const (
	LongPatience  = 30 * time.Second
	ShortPatience = 250 * time.Millisecond
)

// WhileLocked repeats try while it fails for a lock.
func WhileLocked(ctx context.Context, patience time.Duration, isLocked func(error) bool, try func() error) error {
	for end := time.Now().Add(patience); ; {
		err := try()
		if !isLocked(err) {
			return err
		}
		if time.Now().After(end) {
			return fmt.Errorf("the service keeps a transaction open on the table: %w", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
}
