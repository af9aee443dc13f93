package pgstore

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// postgresFormats make the JSON of a row independent of the settings of a session.
var postgresFormats = []string{
	"timezone = 'UTC'", "datestyle = ISO", "intervalstyle = postgres", "extra_float_digits = 1", "bytea_output = hex",
	"lc_monetary = 'C'",
}

// ofService is the condition for a relation c in the schema n that belongs to the service.
const ofService = `c.relpersistence <> 't' AND c.relname <> 'idemstorm_capture_log'
AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'idemstorm_capture', 'idemstorm_snapshot')`

// postgresTable is a table or a partition.
type postgresTable struct {
	capture.Table
	id    uint32
	from  string   // for a query of its rows
	money []string // columns of that type
}

const describeSQL = `
SELECT c.oid, format('%s %I.%I', CASE c.relkind WHEN 'r' THEN 'ONLY' END, n.nspname, c.relname),
       (SELECT ARRAY[rn.nspname::text, r.relname::text] FROM pg_class r JOIN pg_namespace rn ON rn.oid = r.relnamespace
        WHERE r.oid = coalesce(pg_partition_root(c.oid), c.oid)),
       ARRAY(SELECT attname::text FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
             WHERE conrelid = c.oid AND contype = 'p' ORDER BY array_position(conkey, attnum)),
       ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND atttypid = 'money'::regtype)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE `

// describe returns the relations that meet a condition. It locks none of them.
func (d *postgresDatabase) describe(ctx context.Context, condition string, args ...any) ([]postgresTable, error) {
	rows, _ := d.conn.Query(ctx, describeSQL+condition, args...)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (t postgresTable, err error) {
		var root [2]string
		err = row.Scan(&t.id, &t.from, &root, &t.Key, &t.money)
		t.Store, t.Name = effect.Postgres, d.tableName(root[0], root[1])
		return t, err
	})
}

func (d *postgresDatabase) tableName(schema, name string) string {
	if schema == cmp.Or(d.schema, "public") {
		return d.prefix + name
	}
	return d.prefix + schema + "." + name
}

var moneySigns = strings.NewReplacer("$", "", ",", "")

// plain turns the amounts of the type money, which to_json writes as "$1,000.00", into numbers.
func (t postgresTable) plain(row []byte) []byte {
	if len(t.money) == 0 || row == nil {
		return row
	}
	var members []string
	gjson.ParseBytes(row).ForEach(func(column, value gjson.Result) bool {
		if slices.Contains(t.money, column.Str) && gjson.Valid(moneySigns.Replace(value.Str)) {
			value.Raw = moneySigns.Replace(value.Str)
		}
		members = append(members, column.Raw+":"+value.Raw)
		return true
	})
	return []byte("{" + strings.Join(members, ",") + "}")
}

// skipSQL advances the sequences that a table owns, and those in its defaults.
const skipSQL = `
WITH t AS (
    SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relname = $1::text AND n.nspname = coalesce(nullif($2, ''), 'public')
       OR $2 = '' AND n.nspname || '.' || c.relname = $1)
SELECT nextval(seqrelid) FROM pg_sequence, generate_series(1, $3::int) WHERE seqrelid IN (
    SELECT objid FROM t JOIN pg_depend ON refobjid = t.oid
    WHERE refclassid = 'pg_class'::regclass AND classid = refclassid
    UNION SELECT refobjid FROM t JOIN pg_attrdef a ON adrelid = t.oid JOIN pg_depend ON objid = a.oid
    WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass)`

func (d *postgresDatabase) skipIDs(ctx context.Context, table string, gap int) error {
	return d.execute(ctx, capture.LongPatience, skipSQL, strings.TrimPrefix(table, d.prefix), d.schema, gap)
}

func (d *postgresDatabase) tablesOf(ctx context.Context, sql string) (names []string, err error) {
	var plan string
	err = d.conn.QueryRow(ctx, "EXPLAIN (VERBOSE, FORMAT JSON) "+sql, pgx.QueryExecModeExec).Scan(&plan)
	if err != nil {
		return nil, err
	}
	var schemas, relations []string
	for nodes := gjson.Get(plan, "#.Plan").Array(); len(nodes) > 0; nodes = nodes[1:] {
		if name := nodes[0].Get("Relation Name"); name.Exists() {
			schemas, relations = append(schemas, nodes[0].Get("Schema").Str), append(relations, name.Str)
		}
		nodes = append(nodes, nodes[0].Get("Plans").Array()...)
	}
	const named = `(n.nspname, c.relname) IN (SELECT * FROM unnest($1::text[], $2::text[]))`
	tables, err := d.describe(ctx, named, schemas, relations)
	for _, t := range tables {
		names = append(names, t.Name)
	}
	return names, err
}
