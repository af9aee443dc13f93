package mysqlstore

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store/step"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// readViews knows the transactions whose plain reads no other session can affect any more.
//
// Under REPEATABLE READ, the first read that reaches a table gives its transaction a read view, and later ones see all
// InnoDB tables as they were then. The statements do not tell which read that is, nor the level, so the server is asked.
type readViews struct {
	mu      sync.Mutex
	threads map[uint32]bool // whose open transaction has one
	outside []string        // names of what a read view does not cover; nil until they are read
}

var hasReadView = regexp.MustCompile(`(?m)^Trx read view will not see trx with id`)

// outsideViewsSQL lists views, sequences and the tables of other engines.
const outsideViewsSQL = `SELECT lower(table_name) FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')
AND NOT (table_type = 'BASE TABLE' AND engine <=> 'InnoDB')`

var systemSchemas = []string{"information_schema", "performance_schema", "mysql", "sys"}

// readsOwnView reports whether the result of a plain read is settled before it is sent. In doubt it is not.
func (s *Store) readsOwnView(ctx context.Context, native *mysqlwire.Step) bool {
	v := &s.views
	v.mu.Lock()
	defer v.mu.Unlock()
	if !native.InTx || !v.threads[native.Thread] && !s.askForReadView(ctx, native.Thread) {
		delete(v.threads, native.Thread)
		return false
	}
	if v.threads == nil {
		v.threads = map[uint32]bool{}
	}
	v.threads[native.Thread] = true
	if v.outside == nil {
		db, _ := s.db() // it has answered before
		names, err := firstColumn(ctx, db, outsideViewsSQL, func(map[string]string) bool { return true })
		if err != nil {
			return false
		}
		v.outside = append(names, systemSchemas...)
	}
	text := strings.ToLower(native.SQL)
	return !slices.ContainsFunc(v.outside, func(name string) bool { return strings.Contains(text, name) })
}

func (s *Store) askForReadView(ctx context.Context, thread uint32) bool {
	db, err := s.db()
	if err != nil {
		return false
	}
	threads, _ := threadsWhere(ctx, db, hasReadView) // none after an error
	return slices.Contains(threads, strconv.FormatUint(uint64(thread), 10))
}

// ended forgets what a statement may have changed. Only a single query is sure to keep its transaction: other
// statements may commit and begin the next one.
func (v *readViews) ended(native *mysqlwire.Step, o mysqlwire.Outcome) {
	text := strings.ToLower(strings.TrimSpace(native.SQL))
	isQuery := strings.HasPrefix(text, "select") && !strings.Contains(text, ";")
	v.mu.Lock()
	defer v.mu.Unlock()
	if !isQuery || !o.InTx || o.Code != 0 || !step.Survives(o.End) {
		delete(v.threads, native.Thread)
	}
	if !isQuery && (text == "" || definesTables.MatchString(text)) {
		v.outside = nil
	}
}

var definesTables = regexp.MustCompile(`\b(?:create|alter|rename|call|execute)\s`)
