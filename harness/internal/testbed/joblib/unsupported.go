package joblib

import (
	"context"
	"slices"
)

// unsupported are libraries, versions and back ends that are only named. Find returns one key or table of each use.
var unsupported = []Library{
	// Checked against Bull 4.16: lib/commands. It has the keys of BullMQ, but no stream of events.
	{Name: "Bull (the predecessor of BullMQ)", Store: "redis", Find: `
		local found = {}
		for _, counter in ipairs(redis.call('KEYS', '*:id')) do
			local q, signed = counter:sub(1, -3), false
			for set, range in pairs({wait = 'LRANGE', active = 'LRANGE', delayed = 'ZRANGE', completed = 'ZRANGE', failed = 'ZRANGE'}) do
				local id = redis.pcall(range, q .. set, 0, 0)[1]
				local job = id and redis.pcall('HMGET', q .. id, 'data', 'opts', 'timestamp') or {}
				signed = signed or job[1] and job[2] and job[3]
			end
			if (signed or redis.call('EXISTS', q .. 'stalled-check') == 1) and redis.call('EXISTS', q .. 'events') == 0 then
				found[#found + 1] = {counter}
			end
		end
		return found`},
	// Checked against BullMQ 6.9: src/postgres.
	{Name: "BullMQ on PostgreSQL", Store: "postgres", Find: jobTableWith(`'attempts_made', 'lock_token', 'locked_until_ms', 'stalled_count'`)},
	// Checked against pg-boss 9.0: plans.js.
	{Name: "pg-boss before 10", Store: "postgres", Find: jobTableWith(`'retrylimit', 'startafter', 'singletonkey', 'keepuntil'`)},
}

// jobTableWith is a query for the tables named job that have some columns.
func jobTableWith(columns string) string {
	return `SELECT n.nspname || '.job' FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid WHERE c.relname = 'job'
		AND ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid) @> ARRAY[` + columns + `]`
}

// findUnsupported notes the records of such libraries.
func (t *Tracker) findUnsupported(ctx context.Context) {
	for i := range unsupported {
		l := &unsupported[i]
		for _, row := range t.run(ctx, Use{Library: l}, "", l.Find) {
			t.remember(func(m *Memory) { m.unsupported[row[0]] = l.Name })
		}
	}
}

// namesOfUnsupported leaves out those that a description of the target file covers. The caller holds mu.
func (m *Memory) namesOfUnsupported() (names []string) {
	for record, name := range m.unsupported {
		if !slices.ContainsFunc(m.uses, func(u Use) bool { return u.records.MatchString(record) }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
