package redisstore

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// checkpoint has a dump of each key, and restores those that were written.
type checkpoint struct {
	server *redisServer // says which these are
	taken  time.Time
	keys   map[int]map[string]*savedKey // by database

	expiring []*savedKey // the shortest life first
	unread   []string    // streams with work for a group; reading and acknowledging count as no writes
	since    written     // what the tracker has named after the last rewind

	state store.State // nil before Advance
}

type savedKey struct {
	name, dump string
	lives      time.Duration // 0 for ever
	restored   time.Duration // when, since the checkpoint
	replaced   bool          // by Advance
}

// groupsScript lists the consumer groups of a key, which may be no stream.
const groupsScript = `redis.call('SELECT', ARGV[1])
local function groups(key)
	local all = {}
	for i, fields in ipairs(redis.call('TYPE', key).ok == 'stream' and redis.call('XINFO', 'GROUPS', key) or {}) do
		all[i] = {}
		for n = 1, #fields, 2 do all[i][fields[n]] = fields[n+1] end
	end
	return all
end
`

// dumpScript returns the dump and the time to live of each key, and 1 if a group has work in it.
const dumpScript = groupsScript + `local out = {}
for i, key in ipairs(KEYS) do
	local unread = 0
	for _, group in ipairs(groups(key)) do
		local last = redis.call('XREVRANGE', key, '+', '-', 'COUNT', 1)[1]
		if group.pending > 0 or last and last[1] ~= group['last-delivered-id'] then unread = 1 end
	end
	out[3*i-2], out[3*i-1], out[3*i] = redis.call('DUMP', key) or '', redis.call('PTTL', key), unread
end
return out`

// restoreScript takes a dump and a time to live for each key. A newer group stays, since its worker would fail without it.
const restoreScript = groupsScript + `for i, key in ipairs(KEYS) do
	local dump, lives, before = ARGV[2*i], ARGV[2*i+1], groups(key)
	if dump == '' then
		redis.call('DEL', key)
	elseif lives ~= '0' or redis.call('PTTL', key) ~= -1 or redis.call('DUMP', key) ~= dump then
		redis.call('RESTORE', key, lives, dump, 'REPLACE')
	end
	for _, group in ipairs(before) do redis.pcall('XGROUP', 'CREATE', key, group.name, '$', 'MKSTREAM') end
end
return 0`

// Checkpoint implements store.Rewinder. After Close it can still Rewind, and then restores all keys.
func (s *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	c := s.emptyCheckpoint()
	if err := c.eachWritten(ctx, func(db int, keys []string) error { return c.save(ctx, db, keys) }); err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	c.tidy()
	return c, nil
}

func (s *Store) emptyCheckpoint() *checkpoint {
	return &checkpoint{
		server: &redisServer{client: s.client.WithTimeout(capture.LongPatience), databases: map[int]map[string]redisValue{}},
		taken:  time.Now(), keys: map[int]map[string]*savedKey{},
	}
}

// tidy puts the lists in order to which save has added.
func (c *checkpoint) tidy() {
	c.expiring = slices.DeleteFunc(c.expiring, func(k *savedKey) bool { return k.replaced })
	slices.SortFunc(c.expiring, func(a, b *savedKey) int { return cmp.Compare(a.lives, b.lives) })
	slices.Sort(c.unread)
	c.unread = slices.Compact(c.unread)
}

func (c *checkpoint) save(ctx context.Context, db int, keys []string) error {
	reply, err := c.server.client.Eval(ctx, dumpScript, keys, db).Slice()
	if err != nil {
		return err
	}
	if c.keys[db] == nil {
		c.keys[db] = map[string]*savedKey{}
	}
	for i, name := range keys {
		dump, _ := reply[3*i].(string)
		k := &savedKey{name: name, dump: dump, restored: time.Since(c.taken)}
		if lives, _ := reply[3*i+1].(int64); lives >= 0 {
			k.lives, c.expiring = time.Duration(max(lives, 1))*time.Millisecond, append(c.expiring, k)
		}
		if c.keys[db][name] = k; reply[3*i+2] == int64(1) {
			c.unread = append(c.unread, name)
		}
	}
	return nil
}

// eachWritten visits the keys that may differ from the checkpoint, in batches. At first these are all keys.
func (c *checkpoint) eachWritten(ctx context.Context, visit func(db int, keys []string) error) error {
	w, err := c.server.written(ctx)
	if err != nil {
		return err
	}
	swapped, err := c.server.findDatabases(ctx)
	if err != nil {
		return err
	}
	maps.Copy(w.keys, c.since.keys)
	w.flushed = w.flushed || c.since.flushed
	c.since = written{}
	keys := slices.Concat(slices.Collect(maps.Keys(w.keys)), c.unread, c.aged())
	for db := range c.server.databases {
		if w.flushed || swapped {
			if keys, err = c.server.allKeys(ctx, db); err != nil {
				return err
			}
			keys = slices.AppendSeq(keys, maps.Keys(c.keys[db]))
		}
		slices.Sort(keys)
		keys = slices.Compact(keys)
		for batch := range slices.Chunk(keys, redisBatch) {
			if err := visit(db, batch); err != nil {
				return err
			}
		}
	}
	return nil
}

// aged lists the keys that have used up half of their time. They get it back, so that a session does not end in a run.
func (c *checkpoint) aged() (keys []string) {
	now := time.Since(c.taken)
	for _, k := range c.expiring {
		if k.lives/2 > now {
			break
		}
		if k.lives/2 <= now-k.restored {
			keys = append(keys, k.name)
		}
	}
	return keys
}

// mostRestores bounds the restores of one rewind, for a service that never stops writing new keys.
const mostRestores = 4

// Rewind implements store.Checkpoint. It restores again if the service has written another key meanwhile. For example,
// a worker moves job 7 into the list "active" just before the restore removes that job. The list would then hold a job
// that can never end.
func (c *checkpoint) Rewind(ctx context.Context) ([]store.RowChange, error) {
	for range mostRestores {
		restored, err := c.restore(ctx)
		if err == nil {
			c.since, err = c.server.written(ctx)
		}
		if err != nil {
			c.server.stopTracking() // the names are lost, so the next call takes all keys
			return nil, err
		}
		if c.since.isWithin(restored) {
			break
		}
		maps.Copy(c.since.keys, restored)
	}
	return nil, nil
}

// restore puts the written keys back, and returns their names. It is one transaction, so a worker that wakes up finds
// all of its job.
func (c *checkpoint) restore(ctx context.Context) (map[string]bool, error) {
	tx, now := c.server.client.TxPipeline(), time.Since(c.taken)
	restored := map[string]bool{}
	err := c.eachWritten(ctx, func(db int, keys []string) error {
		args := []any{db}
		for _, name := range keys {
			k := cmp.Or(c.keys[db][name], new(savedKey))
			args, k.restored = append(args, k.dump, k.lives.Milliseconds()), now
			restored[name] = true
		}
		return tx.Eval(ctx, restoreScript, keys, args...).Err()
	})
	if err == nil {
		_, err = tx.Exec(ctx)
	}
	return restored, err
}

// Close implements store.Checkpoint.
func (c *checkpoint) Close(context.Context) error {
	c.server.stopTracking()
	return nil
}
