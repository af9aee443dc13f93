package statement

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store/notify"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Wrote tells whether a text that PostgreSQL has answered with these command tags may have changed rows or sent a
// message. The zero Catalog does not look into functions. It needs no parser, so faults can ask it under load.
func (c Catalog) Wrote(sql string, tags ...string) bool {
	counted := func(tag string) bool { return strings.ContainsAny(tag, "0123456789") }
	return slices.ContainsFunc(tags, func(tag string) bool {
		return pgwire.ChangedRows(tag) || slices.Contains([]string{"CALL", "DO", "NOTIFY", "TRUNCATE TABLE"}, tag) ||
			counted(tag) && c.WritesInside(sql)
	})
}

// WritesInside tells whether a text may do so in a way that no count of rows shows: in a WITH clause, in a function, or
// by a notification.
func (c Catalog) WritesInside(sql string) bool {
	ts := tokens(sql)
	for i, t := range ts {
		first, nested := i == 0 || ts[i-1].is(";"), i > 0 && ts[i-1].is("(")
		if first && t.is("notify") || nested && t.is("insert", "update", "delete", "merge") {
			return true
		}
	}
	return c.callsWriter(ts, nil)
}

// callsWriter tells whether some code calls a function that may write. within lists those that are being followed.
func (c Catalog) callsWriter(ts []token, within []*function) bool {
	for i, t := range ts {
		if t.kind != wordToken && t.kind != quotedToken || i+1 == len(ts) || !ts[i+1].is("(") {
			continue
		}
		writes := func(fn *function) bool { return c.functionWrites(fn, within) }
		if t.text == "pg_notify" || t.text == notify.Builtin || slices.ContainsFunc(c.functions[t.text], writes) {
			return true
		}
	}
	return false
}

func (c Catalog) functionWrites(fn *function, within []*function) bool {
	switch {
	case fn.trusted || slices.Contains(within, fn):
		return false
	case fn.language != "sql" && fn.language != "plpgsql":
		return true
	}
	ts := tokens(fn.body)
	for i, t := range ts {
		locks := i > 0 && ts[i-1].is("for", "key") // FOR UPDATE, FOR NO KEY UPDATE
		if t.is("insert", "delete", "merge", "truncate", "notify", "execute") || t.is("update") && !locks {
			return true
		}
	}
	return c.callsWriter(ts, append(within, fn))
}

// DeferredTrigger is one that may run at COMMIT.
type DeferredTrigger struct {
	Name   string
	Writes bool // it may; otherwise it only reads, and may refuse the commit
}

// DeferredTriggers lists them.
func (c Catalog) DeferredTriggers() (triggers []DeferredTrigger) {
	for _, t := range c.deferred {
		functions := c.functions[t.function]
		writes := func(fn *function) bool { return fn.trusted || c.functionWrites(fn, nil) }
		triggers = append(triggers, DeferredTrigger{t.name, len(functions) == 0 || slices.ContainsFunc(functions, writes)})
	}
	return triggers
}

type trigger struct{ name, function string }

const deferredSQL = `SELECT DISTINCT tgname::text, proname::text FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid
WHERE tgdeferrable AND NOT tgisinternal ORDER BY 1, 2`

// Deferrable keys have triggers too, which are internal.
const immediateSQL = `SELECT NOT EXISTS (SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid JOIN pg_namespace n ON n.oid = p.pronamespace
WHERE tgdeferrable AND n.nspname NOT IN ('idemstorm_capture', 'idemstorm_snapshot'))`

// DefersNothing reports whether it is known that no statement leaves work to its commit.
func DefersNothing(c *Catalog) bool { return c.immediate }
