package redisstore

import (
	"context"
	"slices"
	"sync"

	goredis "github.com/redis/go-redis/v9"
)

// mostLookups bounds lookups.keys. The requests of the check show enough.
const mostLookups = 256

// lookups are the keys that the service has read at a server, until it writes there.
type lookups struct {
	mu    sync.Mutex
	keys  []string
	wrote bool
}

// note takes a command of the service. key is its first one; "" for none.
func (l *lookups) note(key string, writes bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case writes:
		l.keys, l.wrote = nil, true
	case key != "" && !l.wrote && len(l.keys) < mostLookups && !slices.Contains(l.keys, key):
		l.keys = append(l.keys, key)
	}
}

// OnlyRead implements store.Keyed. It also asks the server, since a path may be without a controller.
func (s *Store) OnlyRead(ctx context.Context) []string {
	s.lookups.mu.Lock()
	keys := slices.Clone(s.lookups.keys)
	s.lookups.mu.Unlock()
	if len(keys) == 0 {
		return nil
	}
	if databases, err := s.all(ctx); err != nil || len(databases) > 0 {
		return nil
	}
	return keys
}

// HasAny implements store.Keyed.
func (s *Store) HasAny(ctx context.Context, keys []string) bool {
	databases, _ := s.all(ctx) // a server that does not answer shows no key
	return slices.ContainsFunc(databases, func(db *goredis.Client) bool { return db.Exists(ctx, keys...).Val() > 0 })
}
