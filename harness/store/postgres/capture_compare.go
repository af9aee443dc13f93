package pgstore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// comparedTable is a table with its rows at the last read.
type comparedTable struct {
	capture.Table
	rows capture.RowSet
}

const readable = ofService + ` AND c.relkind IN ('r', 'p') AND NOT c.relispartition
AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') ORDER BY c.oid`

// compare reads all readable tables in one snapshot, and returns how they differ from the last time.
func (d *postgresDatabase) compare(ctx context.Context, begun bool) (changes []effect.Change, err error) {
	const begin = `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL lock_timeout = '250ms'; SET LOCAL `
	if _, err := d.conn.Exec(ctx, begin+strings.Join(postgresFormats, "; SET LOCAL ")); err != nil {
		return nil, err
	}
	tables, err := d.describe(ctx, readable)
	if err != nil {
		return nil, err
	}
	if d.compared == nil {
		d.compared = map[string]comparedTable{}
	}
	gone := maps.Clone(d.compared)
	for _, t := range tables {
		now := capture.RowSet{}
		rows, _ := d.conn.Query(ctx, "SELECT to_json(t.*)::text FROM "+t.from+" AS t")
		for rows.Next() {
			now[string(t.plain(rows.RawValues()[0]))]++
		}
		if err := rows.Err(); err != nil {
			return changes, fmt.Errorf("read the rows of %s: %w", t.Name, err)
		}
		if begun {
			changes = t.AppendDifference(changes, d.compared[t.from].rows, now)
		}
		d.compared[t.from] = comparedTable{t.Table, now}
		delete(gone, t.from)
	}
	for _, from := range slices.Sorted(maps.Keys(gone)) {
		changes = gone[from].AppendDifference(changes, gone[from].rows, nil)
		delete(d.compared, from)
	}
	_, err = d.conn.Exec(ctx, "COMMIT")
	return changes, err
}
