package store

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A store may have these capabilities, and those of Broker, Rewinder, step.LockWatcher and capture.Source. See Having.

// Lagger can answer as a read replica does that lags.
type Lagger interface {
	// Remember keeps the present data readable until forget is called. lag names the addresses that show them from now on.
	Remember(context.Context) (lag func(addresses ...string), forget func(), _ error)
}

// Logger lists its changes by itself.
type Logger interface {
	// Changes returns what was committed since the last call, each change once.
	Changes(context.Context) ([]effect.Change, error)
}

// Preparer learns from its server what it needs to describe steps, such as which functions write. Call Prepare when
// the tables exist, before a controller is set.
type Preparer interface {
	Prepare(context.Context) error
}

// Upserter can tell whether two steps with the same step.Step.Upsert create only one thing, even at the same time.
type Upserter interface {
	IsUnique(ctx context.Context, upsert string) bool
}

// Queried is a store that the queries of evidence can read. Locate adds its address, which no fault of a path affects.
type Queried interface {
	Locate(*evidence.Stores)
}

// Versioner tells the version of its server, for the record of a run.
type Versioner interface {
	Version(context.Context) (string, error)
}

// Expirer has keys with a time to live.
type Expirer interface {
	// ExpireLocks ends the keys whose names contain a text, and that live for at most a time. It skips each key
	// for which keep returns true.
	ExpireLocks(ctx context.Context, text string, within time.Duration, keep func(key string) bool)
}

// Hurrier keeps what a dead client has left open, for longer than a test waits. Hurry shortens that time.
type Hurrier interface {
	Hurry(context.Context)
}

// Killer can crash its server, and start it again on what the crash has left. See Driver.Killable.
type Killer interface {
	Kill() error
	Restart(context.Context) error
}

// Pristine can tell whether it is as good as a new store.
type Pristine interface {
	Unchanged(context.Context) (bool, error)
}

// Links are the proxies of a store's paths. The zero value is ready.
type Links struct {
	mu  sync.Mutex
	all []*wire.Proxy
}

// Add takes a proxy that Close ends.
func (l *Links) Add(p *wire.Proxy) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, p)
}

// Close ends all proxies.
func (l *Links) Close() (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.all {
		err = errors.Join(err, p.Close())
	}
	l.all = nil
	return err
}
