package redisstore

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// This file implements capture.Backdater. For an edit and a sample, effect.KeyExpiry is a number of milliseconds since 1970.

var _ capture.Backdater = (*redisServer)(nil)

// Backdate does nothing: a lease in a key ends by its time to live.
func (*redisServer) Backdate(context.Context, effect.Lease) error { return nil }

func (*redisServer) UniqueColumns(context.Context, string) ([]string, error) { return nil, nil }

// setScript writes a text or a field of a hash, and keeps the time to live.
const setScript = `redis.call('SELECT', ARGV[1])
local kind = redis.call('TYPE', KEYS[1]).ok
if kind == 'string' then return redis.call('SET', KEYS[1], ARGV[3], 'KEEPTTL') end
if kind == 'hash' then return redis.call('HSET', KEYS[1], ARGV[2], ARGV[3]) end
return redis.error_reply('the key is no text and no hash')`

const expireAtScript = `redis.call('SELECT', ARGV[1]) return redis.call('PEXPIREAT', KEYS[1], ARGV[2])`

// Apply can only set numbers.
func (s *redisServer) Apply(ctx context.Context, e capture.Edit) error {
	if e.Rows().Table != redisTable {
		return nil
	}
	set, isSet := e.(capture.Set)
	db, key, found := s.keyOf(e.Rows().Key)
	if !isSet || !found {
		return fmt.Errorf("%T of a key: %w", e, errors.ErrUnsupported)
	}
	if at, moves := set.Numbers[effect.KeyExpiry]; moves {
		return s.client.Eval(ctx, expireAtScript, []string{key}, db, int64(at)).Err()
	}
	for _, column := range set.Columns() {
		if err := s.client.Eval(ctx, setScript, []string{key}, db, column, set.Edited().Value(column).String()).Err(); err != nil {
			return err
		}
	}
	return nil
}

// Sample can only say when a key expires.
func (s *redisServer) Sample(_ context.Context, sample capture.Sample) ([]string, error) {
	if sample.Table != redisTable || sample.Column != effect.KeyExpiry {
		return nil, nil
	}
	db, key, _ := s.keyOf(sample.Key)
	if at := s.databases[db][key].deadline.at; !at.IsZero() {
		return []string{strconv.FormatInt(at.UnixMilli(), 10)}, nil
	}
	return nil, nil
}

// keyOf finds the key that a change has named.
func (s *redisServer) keyOf(row string) (db int, key string, found bool) {
	for db, known := range s.databases {
		for key := range known {
			if redisRow(db, key) == row {
				return db, key, true
			}
		}
	}
	return 0, "", false
}
