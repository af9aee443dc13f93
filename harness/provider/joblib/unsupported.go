package joblib

import (
	"context"
	"slices"
)

// unsupported are libraries, versions and back ends that are only named. Find returns one key or table of each use.
var unsupported = []Library{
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
