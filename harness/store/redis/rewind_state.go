package redisstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// A state has a part for each database. An entry has the milliseconds that a key has left, a space, and its dump.

// Advance implements store.Advancer.
func (c *checkpoint) Advance(ctx context.Context) (store.State, error) {
	if c.state == nil {
		c.state = store.State{}
		for db, keys := range c.keys {
			var entries []store.Entry
			for _, k := range keys {
				entries = append(entries, k.entry())
			}
			c.state.Change(strconv.Itoa(db), entries)
		}
	}
	err := c.eachWritten(ctx, func(db int, keys []string) error { return c.advance(ctx, db, keys) })
	c.tidy()
	return maps.Clone(c.state), err
}

func (c *checkpoint) advance(ctx context.Context, db int, keys []string) error {
	before := make([]*savedKey, len(keys))
	for i, name := range keys {
		before[i] = cmp.Or(c.keys[db][name], new(savedKey))
		before[i].replaced = true
	}
	if err := c.save(ctx, db, keys); err != nil {
		return err
	}
	var changes []store.Entry
	for i, name := range keys {
		k := c.keys[db][name]
		if k.dump != before[i].dump || k.lives != before[i].lives {
			changes = append(changes, k.entry())
		}
		if k.dump == "" {
			delete(c.keys[db], name)
		}
	}
	c.state.Change(strconv.Itoa(db), changes)
	return nil
}

func (k *savedKey) entry() store.Entry {
	if k.dump == "" {
		return store.Entry{Key: k.name}
	}
	return store.Entry{Key: k.name, Value: fmt.Sprintf("%d %s", k.lives.Milliseconds(), k.dump)}
}

// Restore implements store.Restorer.
func (s *Store) Restore(ctx context.Context, state store.State) error {
	if s.Server == nil {
		return store.ErrCannotRewind
	}
	client := s.client.WithTimeout(capture.LongPatience)
	if err := client.FlushAll(ctx).Err(); err != nil {
		return err
	}
	for db := range state {
		for batch := range slices.Chunk(state.Entries(db), redisBatch) {
			var keys []string
			args := []any{db}
			for _, e := range batch {
				lives, dump, _ := strings.Cut(e.Value, " ")
				keys = append(keys, e.Key)
				args = append(args, dump, lives)
			}
			if err := client.Eval(ctx, restoreScript, keys, args...).Err(); err != nil {
				return err
			}
		}
	}
	return nil
}

// Reload implements store.Reloader. It rewinds to a checkpoint that has the keys of the state.
func (s *Store) Reload(ctx context.Context, _, next store.State) error {
	if s.Server == nil {
		return store.ErrCannotRewind
	}
	c := s.emptyCheckpoint()
	defer c.Close(ctx)
	for part := range next {
		db, _ := strconv.Atoi(part) // Advance has written these numbers
		c.server.databases[db], c.keys[db] = map[string]redisValue{}, map[string]*savedKey{}
		for _, e := range next.Entries(part) {
			lives, dump, _ := strings.Cut(e.Value, " ")
			milliseconds, _ := strconv.Atoi(lives)
			c.keys[db][e.Key] = &savedKey{name: e.Key, dump: dump, lives: time.Duration(milliseconds) * time.Millisecond}
		}
	}
	_, err := c.Rewind(ctx)
	return err
}
