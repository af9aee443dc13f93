package redisstore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

const (
	redisTable = "Redis"
	redisBatch = 500 // keys in one command, during which the service waits

	mostElements = 10_000 // of a list or a set whose elements are read
)

// redisServer keeps a copy of all values, and reads those again that were written.
type redisServer struct {
	client    *goredis.Client
	tracker   *tracker // nil if writes may have been missed
	swaps     string   // the statistics of SWAPDB, which names no keys
	databases map[int]map[string]redisValue
	begun     bool
	lastRead  time.Time // when the last read began, or the server; zero if keys may be older
	unseen    func(what string)

	streams     map[string]entryID // the last id of each, by row; nil if messages are not captured
	produced    producers
	monitor     *monitor
	writes      writeLog // that the monitor has heard before this read
	interrupted bool     // the monitor has lost its connection
}

type redisValue struct {
	object   []byte // nil if there is no such key
	expires  bool   // it does, or each field of it
	deadline deadline
	elements []string // of a list or a set
}

// Capture implements capture.Source.
func (s *Store) Capture(o capture.Options) (capture.Reader, error) {
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr(), Protocol: 2, ContextTimeoutEnabled: true, ReadTimeout: capture.LongPatience})
	server := &redisServer{client: client, databases: map[int]map[string]redisValue{}, unseen: o.Unseen}
	if !o.ReadOnly {
		server.streams, server.produced = map[string]entryID{}, producers{}
	}
	return server, nil
}

func (s *redisServer) Read(ctx context.Context) ([]effect.Change, error) {
	began := time.Now()
	changes, err := s.readWritten(ctx)
	s.writes, s.lastRead = nil, began
	if err != nil {
		s.stopTracking()
		return changes, fmt.Errorf("read Redis: %w", err)
	}
	s.begun = true
	return changes, nil
}

func (s *redisServer) readWritten(ctx context.Context) (changes []effect.Change, err error) {
	if s.streams != nil {
		if changes, err = s.readMessages(ctx); err != nil {
			return changes, err
		}
	}
	w, err := s.written(ctx)
	if err != nil {
		return changes, err
	}
	swapped, err := s.findDatabases(ctx)
	if err != nil {
		return changes, err
	}
	keys := slices.Sorted(maps.Keys(w.keys))
	for _, db := range slices.Sorted(maps.Keys(s.databases)) {
		if w.flushed || swapped {
			if keys, err = s.allKeys(ctx, db); err != nil {
				return changes, err
			}
		}
		for batch := range slices.Chunk(keys, redisBatch) {
			if changes, err = s.compare(ctx, changes, db, batch); err != nil {
				return changes, err
			}
		}
	}
	return changes, nil
}

// written asks the tracker. A lost connection counts as a flush: any key may have changed.
func (s *redisServer) written(ctx context.Context) (w written, err error) {
	if s.tracker != nil {
		if w, err = s.tracker.drain(ctx); err == nil {
			return w, nil
		}
		s.stopTracking()
	}
	s.tracker, err = openTracker(ctx, s.client.Options().Addr)
	return written{keys: map[string]bool{}, flushed: true}, err
}

func (s *redisServer) findDatabases(ctx context.Context) (swapped bool, err error) {
	pipe := s.client.Pipeline()
	space, commands := pipe.Info(ctx, "keyspace"), pipe.Info(ctx, "commandstats")
	if _, err := pipe.Exec(ctx); err != nil {
		return false, err
	}
	for line := range strings.Lines(space.Val()) {
		var db int
		if _, err := fmt.Sscanf(line, "db%d:", &db); err == nil && s.databases[db] == nil {
			s.databases[db] = map[string]redisValue{}
		}
	}
	if !s.begun && !strings.Contains(commands.Val(), "cmdstat_restore:") {
		s.lastRead = s.started(ctx)
	}
	s.noteInterruption(commands.Val())
	_, swaps, _ := strings.Cut(commands.Val(), "cmdstat_swapdb:")
	swaps, _, _ = strings.Cut(swaps, ",")
	swapped, s.swaps = swaps != s.swaps, swaps
	return swapped, nil
}

// allKeys are the keys that a database has or had.
func (s *redisServer) allKeys(ctx context.Context, db int) ([]string, error) {
	const scan = `redis.call('SELECT', ARGV[1])
		local page = redis.call('SCAN', ARGV[2], 'COUNT', ARGV[3])
		table.insert(page[2], 1, page[1])
		return page[2]`
	keys := slices.Collect(maps.Keys(s.databases[db]))
	for cursor := ""; cursor != "0"; {
		page, err := s.client.Eval(ctx, scan, nil, db, cmp.Or(cursor, "0"), redisBatch).StringSlice()
		if err != nil {
			return nil, err
		}
		cursor, keys = page[0], append(keys, page[1:]...)
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil
}

// valuesScript returns the type, time to live, value and details of each key. In a script, the type cannot change
// meanwhile. The value of a collection is its size. The details are its elements, or the last id of a stream.
// The time to live is -3 for a hash in which each field has its own.
const valuesScript = `redis.call('SELECT', ARGV[1])
local function fieldsExpire(key, pairs)
	for n = 1, #pairs, 2 do
		local lives = redis.pcall('HPTTL', key, 'FIELDS', 1, pairs[n])
		if lives.err or lives[1] == -1 then return false end
	end
	return true
end
local read, out = {string = 'GET', hash = 'HGETALL', set = 'SCARD', list = 'LLEN', stream = 'XLEN', none = 'EXISTS'}, {}
for i, key in ipairs(KEYS) do
	local kind = redis.call('TYPE', key).ok
	local value = kind == 'zset' and redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') or redis.call(read[kind] or 'DUMP', key)
	local details = {}
	if kind == 'stream' then
		local info = redis.call('XINFO', 'STREAM', key)
		for n = 1, #info, 2 do
			if info[n] == 'last-generated-id' then details = {info[n+1]} end
		end
	elseif kind == 'list' and value <= tonumber(ARGV[2]) then
		details = redis.call('LRANGE', key, 0, -1)
	elseif kind == 'set' and value <= tonumber(ARGV[2]) then
		details = redis.call('SMEMBERS', key)
	end
	local life = redis.call('PTTL', key)
	if kind == 'hash' and life == -1 and fieldsExpire(key, value) then life = -3 end
	out[4*i-3], out[4*i-2], out[4*i-1], out[4*i] = kind, life, value, details
end
return out`

func (s *redisServer) compare(ctx context.Context, to []effect.Change, db int, keys []string) ([]effect.Change, error) {
	reply, err := s.client.Eval(ctx, valuesScript, keys, db, mostElements).Slice()
	if err != nil {
		return to, err
	}
	known := s.databases[db]
	for i, key := range keys {
		kind, life, value, details := reply[4*i], reply[4*i+1], reply[4*i+2], texts(reply[4*i+3])
		before, now, row := known[key], redisValue{}, redisRow(db, key)
		if kind != "stream" {
			delete(s.streams, row)
			delete(s.produced, row)
		} else if s.streams != nil { // its entries are messages
			s.noteStream(row, details[0])
			known[key] = redisValue{} // so that a flush reads it again
			continue
		}
		if kind == "none" {
			delete(known, key)
		} else {
			if now.object, err = json.Marshal(redisColumns(kind, value)); err != nil {
				return to, err
			}
			left, _ := life.(int64)
			now.expires, now.deadline = left != -1, before.deadline.next(left, s.lastRead)
			if kind == "list" || kind == "set" {
				now.elements = details
			}
			known[key] = now
		}
		was, is := before.object, slices.Clone(now.object)
		if s.begun && (kind == "list" || kind == "set") && bytes.Equal(was, is) {
			if len(details) == 0 {
				s.unseen(fmt.Sprintf("replaced elements in Redis lists and sets of more than %d", mostElements))
			}
			was, is = withElements(was, before.elements, now.elements), withElements(is, now.elements, before.elements)
		}
		if bytes.Equal(was, is) && now.deadline.prolongs(before.deadline) {
			was, is = withMember(was, effect.KeyExpiry, before.deadline.String()), withMember(is, effect.KeyExpiry, now.deadline.String())
		}
		if s.begun && !bytes.Equal(was, is) {
			to = append(to, effect.Change{
				Store: effect.Redis, Table: redisTable, Row: row, Old: was, New: is, Expires: before.expires || now.expires,
				Writes: s.writes.between(row, was, is),
			})
		}
	}
	return to, nil
}

func texts(reply any) (out []string) {
	list, _ := reply.([]any)
	for _, element := range list {
		out = append(out, capture.Text(fmt.Sprint(element)))
	}
	return out
}

// withElements adds the member "elements" to the size of a collection: the lines that it has and another one lacks.
func withElements(object []byte, elements, others []string) []byte {
	count := func(list []string) capture.RowSet {
		set := capture.RowSet{}
		for _, element := range list {
			set[element]++
		}
		return set
	}
	return withMember(object, "elements", string(bytes.Join(count(elements).Without(count(others)), []byte("\n"))))
}

func withMember(object []byte, name, text string) []byte {
	value, _ := json.Marshal(text) // any text can be written
	return slices.Concat(object[:len(object)-1], []byte(`,"`+name+`":`), value, []byte("}"))
}

// ambiguous matches the keys of database 0 that would look like no key, or like one of another database.
var ambiguous = regexp.MustCompile(`^($|\d+/)`)

func redisRow(db int, key string) string {
	if db == 0 && !ambiguous.MatchString(key) {
		return capture.Text(key)
	}
	return strconv.Itoa(db) + "/" + capture.Text(key)
}

func redisColumns(kind, value any) map[string]any {
	switch kind {
	case "hash":
		return pairs(value, func(s string) any { return capture.Text(s) })
	case "set":
		return map[string]any{"members": value}
	case "list", "stream":
		return map[string]any{"items": value}
	case "zset":
		scores := pairs(value, score)
		return map[string]any{"members": len(scores), "scores": scores}
	}
	return map[string]any{"value": capture.Text(fmt.Sprint(value))}
}

// score is the shortest form of a score. Some versions of Redis write 0.1 with 17 digits.
func score(s string) any {
	if f, err := strconv.ParseFloat(s, 64); err == nil {
		s = strconv.FormatFloat(f, 'f', -1, 64)
	}
	return capture.Number(s)
}

func pairs(reply any, value func(string) any) map[string]any {
	list, _ := reply.([]any)
	out := make(map[string]any, len(list)/2)
	for pair := range slices.Chunk(list, 2) {
		out[capture.Text(fmt.Sprint(pair[0]))] = value(fmt.Sprint(pair[1]))
	}
	return out
}

func (s *redisServer) stopTracking() {
	if s.tracker != nil {
		_ = s.tracker.conn.Close() // it may be closed already
		s.tracker = nil
	}
}

func (s *redisServer) Remove(context.Context) error {
	if s.stopTracking(); s.monitor != nil {
		s.monitor.close()
		s.monitor = nil
	}
	s.databases = nil
	return nil
}

func (s *redisServer) Close(ctx context.Context) error {
	return errors.Join(s.Remove(ctx), s.client.Close())
}
