package statement

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/notify"
)

// Catalog is what a database says about names: its tables, views and functions. The zero value knows no name, so that every statement may touch anything.
type Catalog struct {
	tables    map[string][]*table    // by name without schema
	functions map[string][]*function // the service's own, by name without schema
	builtin   map[string]bool        // PostgreSQL's own functions; true for those that may have an effect
	Snapshot  bool                   // transactions are above READ COMMITTED unless they say otherwise
	deferred  []trigger
	immediate bool // no constraint or trigger can be put off until the commit
	watched   bool // there are event triggers, which run when tables are created
}

type table struct {
	schema, name string
	opaque       bool     // has rules or deferred triggers, or is a foreign table
	view         bool     // onRead has its query
	onRead       []string // SQL that runs when it is used, such as the conditions of row security
	onWrite      []string // SQL that runs when rows are written: triggers and defaults
	columns      map[string]column
	numbered     bool // a new row gets a number or a time that tells the order of insertion
	unique       []index
	parents      []parent
	children     []child
}

func (t *table) id() string { return t.schema + "." + t.name }

type column struct {
	kind      string // "integer", "uuid" or "text", if equal values have one form; "" for other types
	generated bool   // the database makes its value for each row: a number, a time or a random one
}

// index is a unique index. Its columns are nil if it has expressions or conditions.
type index struct{ columns []string }

// parent is a table that a foreign key refers to.
type parent struct {
	table   *table
	columns []string // that refer to it
	as      schedule.Access
}

type child struct {
	table  *table
	writes bool // deleting or updating the parent writes here too (cascade, set null, set default)
}

type function struct {
	schema, language, body string
	trusted                bool // belongs to an extension, whose functions compute
}

// The partitions of a table, and the children that inherit from it, count as the table itself.
const rootSQL = `
WITH RECURSIVE up AS (
    SELECT inhrelid AS id, inhparent AS parent FROM pg_inherits
    UNION SELECT up.id, h.inhparent FROM up JOIN pg_inherits h ON h.inhrelid = up.parent
), root AS (SELECT id, parent FROM up WHERE parent NOT IN (SELECT inhrelid FROM pg_inherits))
`

const tablesSQL = rootSQL + `
SELECT c.relname::text, n.nspname::text, coalesce(r.relname, c.relname)::text, coalesce(rn.nspname, n.nspname)::text, c.relkind IN ('v', 'm'),
       c.relkind = 'f' OR c.relhasrules AND c.relkind NOT IN ('v', 'm')
       OR EXISTS (SELECT 1 FROM pg_trigger t WHERE t.tgrelid = c.oid AND NOT t.tgisinternal AND t.tgdeferrable),
       ARRAY(SELECT pg_get_viewdef(c.oid) WHERE c.relkind IN ('v', 'm'))
       || ARRAY(SELECT 'SELECT ' || e FROM pg_policy p, unnest(ARRAY[pg_get_expr(p.polqual, p.polrelid), pg_get_expr(p.polwithcheck, p.polrelid)]) e
                WHERE p.polrelid = c.oid AND e IS NOT NULL),
       ARRAY(SELECT 'SELECT ' || quote_ident(fn.nspname) || '.' || quote_ident(p.proname) || '()'
             FROM pg_trigger t JOIN pg_proc p ON p.oid = t.tgfoid JOIN pg_namespace fn ON fn.oid = p.pronamespace
             WHERE t.tgrelid = c.oid AND NOT t.tgisinternal AND fn.nspname NOT IN ('idemstorm_capture', 'idemstorm_snapshot'))
       || ARRAY(SELECT 'SELECT ' || pg_get_expr(d.adbin, d.adrelid) FROM pg_attrdef d WHERE d.adrelid = c.oid)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
     LEFT JOIN root ON root.id = c.oid LEFT JOIN pg_class r ON r.oid = root.parent LEFT JOIN pg_namespace rn ON rn.oid = r.relnamespace
WHERE c.relkind IN ('r', 'v', 'm', 'p', 'f') AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'pg_toast', 'idemstorm_capture', 'idemstorm_snapshot')
ORDER BY root.parent IS NOT NULL, c.oid`

// A column is compared by value only if equal values have one form.
const columnsSQL = `
SELECT n.nspname::text, c.relname::text, a.attname::text,
       CASE WHEN a.atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) THEN 'integer'
            WHEN a.atttypid = 'uuid'::regtype THEN 'uuid'
            WHEN a.atttypid IN ('text'::regtype, 'varchar'::regtype) AND coalesce((SELECT collisdeterministic FROM pg_collation l WHERE l.oid = a.attcollation), true) THEN 'text'
            ELSE '' END,
       a.attidentity <> '' OR coalesce(pg_get_expr(d.adbin, d.adrelid) ~* '(nextval|now|random|uuid|timestamp|clock|CURRENT_|LOCAL)', false)
FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
     LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'p') AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'pg_toast', 'idemstorm_capture', 'idemstorm_snapshot')`

const indexesSQL = `
SELECT n.nspname::text, c.relname::text, i.indexprs IS NULL AND i.indpred IS NULL AND i.indisunique,
       ARRAY(SELECT a.attname::text FROM unnest(i.indkey::int2[]) WITH ORDINALITY k(n, at) JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.n
             WHERE k.at <= i.indnkeyatts ORDER BY k.at)
FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE (i.indisunique OR i.indisexclusion) AND c.relkind IN ('r', 'p') AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'pg_toast', 'idemstorm_capture', 'idemstorm_snapshot')`

const foreignKeysSQL = `
SELECT cn.nspname::text, c.relname::text, pn.nspname::text, p.relname::text, k.confdeltype NOT IN ('a', 'r') OR k.confupdtype NOT IN ('a', 'r'),
       ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey)), k.condeferrable
FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid JOIN pg_namespace cn ON cn.oid = c.relnamespace
     JOIN pg_class p ON p.oid = k.confrelid JOIN pg_namespace pn ON pn.oid = p.relnamespace
WHERE k.contype = 'f'`

// Functions of extensions compute, except those that reach other databases.
const functionsSQL = `
SELECT p.proname::text, n.nspname::text, l.lanname::text, coalesce(pg_get_function_sqlbody(p.oid), p.prosrc, ''),
       coalesce((SELECT e.extname NOT IN ('dblink', 'postgres_fdw', 'pg_cron', 'pgmq') FROM pg_depend d JOIN pg_extension e ON e.oid = d.refobjid
                 WHERE d.objid = p.oid AND d.deptype = 'e' LIMIT 1), false)
FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
WHERE n.nspname NOT IN ('pg_catalog', 'information_schema', 'idemstorm_capture', 'idemstorm_snapshot')`

const builtinSQL = `
SELECT proname::text, bool_or(provolatile = 'v' OR proname LIKE '%to_xml%') FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace
AND proname <> '` + notify.Builtin + `' GROUP BY proname`

// OpenCatalog connects to a database and reads its catalog.
func OpenCatalog(ctx context.Context, dsn string) (c Catalog, err error) {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return c, fmt.Errorf("read the database's catalog: %w", err)
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	return ReadCatalog(ctx, conn)
}

// ReadCatalog reads the catalog of a database.
func ReadCatalog(ctx context.Context, conn *pgx.Conn) (Catalog, error) {
	c := Catalog{tables: map[string][]*table{}, functions: map[string][]*function{}, builtin: map[string]bool{}}
	var schema, name, other, otherSchema, text string
	var is, flag bool
	var list, read []string
	functions := functionsSQL
	if strings.HasPrefix(conn.PgConn().ParameterStatus("server_version"), "13.") { // it keeps every body as text
		functions = strings.Replace(functions, "pg_get_function_sqlbody(p.oid), ", "", 1)
	}
	for _, query := range []struct {
		sql  string
		into []any
		add  func()
	}{
		{tablesSQL, []any{&name, &schema, &other, &otherSchema, &is, &flag, &read, &list}, func() {
			t := c.table(otherSchema, other)
			if t == nil {
				t = &table{schema: schema, name: name, columns: map[string]column{}}
			}
			t.view, t.opaque, t.onRead, t.onWrite = t.view || is, t.opaque || flag, append(t.onRead, read...), append(t.onWrite, list...)
			if !slices.Contains(c.tables[name], t) {
				c.tables[name] = append(c.tables[name], t)
			}
			if name != t.name || schema != t.schema { // a partition is found by its own name too
				c.tables[schema+"."+name] = []*table{t}
			}
		}},
		{columnsSQL, []any{&schema, &name, &text, &other, &flag}, func() {
			if t := c.table(schema, name); t != nil {
				t.columns[text] = column{kind: other, generated: flag}
				t.numbered = t.numbered || flag
			}
		}},
		{indexesSQL, []any{&schema, &name, &flag, &list}, func() {
			i := index{}
			if flag {
				i.columns = list
			}
			if t := c.table(schema, name); t != nil && !slices.ContainsFunc(t.unique, func(j index) bool { return slices.Equal(i.columns, j.columns) }) {
				t.unique = append(t.unique, i)
			}
		}},
		{foreignKeysSQL, []any{&schema, &name, &otherSchema, &other, &flag, &list, &is}, func() {
			as := schedule.Refers
			if is {
				as |= schedule.RefersLater
			}
			if t, to := c.table(schema, name), c.table(otherSchema, other); t != nil && to != nil {
				t.parents = append(t.parents, parent{to, list, as})
				to.children = append(to.children, child{t, flag})
			}
		}},
		{functions, []any{&name, &schema, &other, &text, &flag}, func() {
			c.functions[name] = append(c.functions[name], &function{schema: schema, language: other, body: text, trusted: flag})
		}},
		{deferredSQL, []any{&name, &other}, func() { c.deferred = append(c.deferred, trigger{name, other}) }},
		{immediateSQL, []any{&flag}, func() { c.immediate = flag }},
		{builtinSQL, []any{&name, &flag}, func() { c.builtin[name] = flag }},
		{`SELECT EXISTS (SELECT FROM pg_event_trigger WHERE evtname <> 'idemstorm_capture')`, []any{&flag}, func() { c.watched = flag }},
		{`SHOW default_transaction_isolation`, []any{&text}, func() { c.Snapshot = !strings.HasPrefix(text, "read") }},
	} {
		rows, err := conn.Query(ctx, query.sql)
		if err == nil {
			_, err = pgx.ForEachRow(rows, query.into, func() error {
				schema, name, otherSchema, other = withoutID(schema), withoutID(name), withoutID(otherSchema), withoutID(other) // as in statements
				query.add()
				list, read = nil, nil
				return nil
			})
		}
		if err != nil {
			return Catalog{}, fmt.Errorf("read the database's catalog: %w", err)
		}
	}
	c.builtin = shareBuiltin(c.builtin)
	return c, nil
}

// lastBuiltin has the functions of the PostgreSQL that was read last. Nobody changes the map.
var lastBuiltin atomic.Pointer[map[string]bool]

// shareBuiltin returns one map for equal ones. It has 3,000 names, and each route of a test keeps a catalog.
func shareBuiltin(read map[string]bool) map[string]bool {
	if last := lastBuiltin.Load(); last != nil && maps.Equal(*last, read) {
		return *last
	}
	lastBuiltin.Store(&read)
	return read
}

// table finds a table by its full name; nil if there is none.
func (c Catalog) table(schema, name string) *table {
	for _, t := range c.tables[schema+"."+name] {
		return t
	}
	for _, t := range c.tables[name] {
		if t.schema == schema && t.name == name {
			return t
		}
	}
	return nil
}

// named finds the tables that a statement may mean. Without a schema that depends on the session's search path, so all of that name count.
func (c Catalog) named(schema, name string) []*table {
	if schema == "" {
		return c.tables[name]
	}
	if t := c.table(schema, name); t != nil {
		return []*table{t}
	}
	return nil
}

// advisoryLocks stands for all advisory locks, because their arguments are not known.
const advisoryLocks = "advisory locks"

var everything = schedule.Footprint{All: true}

// quiet are functions of PostgreSQL that have an effect which nobody else can notice.
var quiet = []string{
	"clock_timestamp", "currval", "gen_random_uuid", "lastval", "nextval", "pg_notify", "random", "random_normal", "setseed", "timeofday", "uuidv4", "uuidv7",
}

// isStatic are system tables and views whose rows change with the schema alone; the others show what sessions do.
func isStatic(schema, name string) bool {
	if schema == "information_schema" {
		return true
	}
	return (schema == "" || schema == "pg_catalog") && strings.HasPrefix(name, "pg_") && !strings.HasPrefix(name, "pg_stat") &&
		!slices.Contains([]string{"pg_locks", "pg_prepared_xacts", "pg_largeobject", "pg_cursors", "pg_prepared_statements"}, name)
}

// use is what a statement is used with: the values of its parameters and literals.
type use struct {
	literals []token
	params   []Param
}

// Param is a bound parameter. A nil value is NULL, or unknown.
type Param struct {
	Value  []byte
	Binary bool // in the type's binary format; otherwise text
}

// Footprint is what one statement of a text may touch, directly and by views, functions, triggers and foreign keys. The end of a transaction touches what
// the transaction did: see schedule.Footprint.End.
func (c Catalog) Footprint(t Text, at int, params []Param) schedule.Footprint {
	return c.footprint(t.Statements[at], use{t.literals, params}, nil)
}

// footprint follows names into code. within lists the code that is being followed, which ends cycles.
func (c Catalog) footprint(s Statement, u use, within []string) (f schedule.Footprint) {
	switch s.Kind {
	case Begin, Savepoint, Setting:
		return f
	case Other, Commit, Abort, Rollback:
		return everything
	}
	for _, named := range s.Tables {
		tables := c.named(named.Schema, named.Name)
		if s.Kind == Creates || s.Kind == Empties {
			f = f.Union(c.schemaChange(tables, named, within))
			continue
		}
		if len(tables) == 0 && !(named.As&schedule.Writes == 0 && isStatic(named.Schema, named.Name)) {
			return everything
		}
		for _, t := range tables {
			f = f.Union(c.uses(t, named, u, within))
		}
	}
	for _, call := range s.Calls {
		f = f.Union(c.calls(call, within))
	}
	return f
}

// AllTables stands for the list of all tables, which some statements ask for.
const AllTables = "all tables"

// schemaFootprint stands for a table as a whole: whoever uses the table needs it to stay as it is until the transaction ends.
func schemaFootprint(table string) string { return "definition of " + table }

// schemaChange is what creating or emptying tables touches. A table that is created must be in the catalog, because an earlier request has created one of that
// name: before that, it is not known what its schema is.
func (c Catalog) schemaChange(tables []*table, named Table, within []string) (f schedule.Footprint) {
	if len(tables) == 0 || c.watched && named.As == schedule.Inserts {
		return everything
	}
	for _, t := range tables {
		if t.view || len(t.children) > 0 { // TRUNCATE … CASCADE empties those that refer to it
			return everything
		}
		f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: schemaFootprint(t.id()), As: schedule.Deletes}}})
		if named.As == schedule.Inserts {
			f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: AllTables, As: schedule.Inserts}}})
		} else {
			f = f.Union(c.uses(t, named, use{}, within))
		}
	}
	return f
}

// WithSchemaAccess adds the definitions of all tables that a footprint has rows of. It matters if requests create, change or empty tables.
func WithSchemaAccess(f schedule.Footprint) schedule.Footprint {
	out := f
	for _, u := range f.Uses {
		if table, _, _ := strings.Cut(u.Of, " ("); strings.Contains(table, ".") && !strings.HasPrefix(table, schemaFootprint("")) {
			out = out.Union(schedule.Footprint{Uses: []schedule.Use{{Of: schemaFootprint(table), As: schedule.Refers}}})
		}
	}
	return out
}

// uses is what using a table touches.
func (c Catalog) uses(t *table, named Table, u use, within []string) schedule.Footprint {
	if t.opaque {
		return everything
	}
	as, f := named.As, schedule.Footprint{}
	for _, code := range t.onRead {
		f = f.Union(c.runs(code, within))
	}
	if t.view {
		if as&schedule.Writes != 0 { // an updatable view writes the tables that it reads
			for i := range f.Uses {
				f.Uses[i].As |= schedule.Sees | schedule.Locks | schedule.Deletes | schedule.Inserts
			}
		}
		return f
	}
	if as&schedule.Writes != 0 {
		for _, code := range t.onWrite {
			f = f.Union(c.runs(code, within))
		}
	}
	if as&schedule.Sees != 0 && !t.single(named.Rows) &&
		slices.ContainsFunc(named.Sorted, func(name string) bool { return name == "*" || t.columns[name].generated }) {
		as |= schedule.Orders
	}
	if as&schedule.Inserts != 0 && t.numbered {
		as |= schedule.Numbers
	}
	if as&schedule.Claims != 0 {
		as &^= schedule.Claims
		inserts, deletes := as&schedule.Inserts != 0, as&schedule.Deletes != 0
		for _, i := range t.unique {
			written := slices.ContainsFunc(i.columns, func(name string) bool { return slices.Contains(named.Columns, name) })
			known := named.Rows
			switch {
			case inserts && !deletes:
				if named.Columns != nil && slices.ContainsFunc(i.columns, func(name string) bool { return t.columns[name].generated && !slices.Contains(named.Columns, name) }) {
					continue // the database generates a new value
				}
			case !deletes: // an update
				if i.columns != nil && named.Columns != nil && !written {
					continue
				}
				as, known = as|schedule.Deletes, nil
			}
			known = slices.DeleteFunc(slices.Clone(known), func(c Condition) bool { return !slices.Contains(i.columns, c.Column) })
			f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: t.id() + " (" + strings.Join(i.columns, ", ") + ")", Rows: t.rows(known, u), As: schedule.Claims}}})
		}
	}
	f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: t.id(), Rows: t.rows(named.Rows, u), As: as}}})
	for _, parent := range t.parents {
		refers := named.Columns == nil || slices.ContainsFunc(parent.columns, func(name string) bool { return slices.Contains(named.Columns, name) })
		if as&(schedule.Inserts|schedule.Locks) != 0 && named.As&schedule.Claims != 0 && refers {
			f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: parent.table.id(), As: parent.as}}})
		}
	}
	if as&schedule.Deletes != 0 && named.As&schedule.Claims != 0 {
		f = f.Union(c.cascades(t, nil))
	}
	return f
}

// single tells whether conditions leave one row at most.
func (t *table) single(rows []Condition) bool {
	return slices.ContainsFunc(t.unique, func(i index) bool {
		return i.columns != nil && !slices.ContainsFunc(i.columns, func(name string) bool {
			return !slices.ContainsFunc(rows, func(c Condition) bool { return c.Column == name })
		})
	})
}

// rows writes the values that columns have in all rows of a use, as far as they are known and equal values have one form.
func (t *table) rows(conditions []Condition, u use) string {
	var cells []schedule.Cell
	for _, c := range conditions {
		var value string
		known := false
		kind := t.columns[c.Column].kind
		switch {
		case c.Literal > 0 && c.Literal <= len(u.literals):
			value, known = canonical(kind, []byte(u.literals[c.Literal-1].text), false)
			known = known && !strings.Contains(value, `\`) // which may be an escape
		case c.Param > 0 && c.Param <= len(u.params) && u.params[c.Param-1].Value != nil:
			value, known = canonical(kind, u.params[c.Param-1].Value, u.params[c.Param-1].Binary)
		}
		if known {
			cells = append(cells, schedule.Cell{Column: c.Column, Value: value})
		}
	}
	return schedule.Cells(cells)
}

// canonical writes a value of a column so that equal values are equal texts.
func canonical(kind string, value []byte, binary bool) (text string, known bool) {
	switch kind {
	case "text":
		return string(value), true
	case "integer":
		if !binary {
			n, err := strconv.ParseInt(string(value), 10, 64)
			return strconv.FormatInt(n, 10), err == nil
		}
		switch len(value) {
		case 2:
			return strconv.Itoa(int(int16(binaryOrder.Uint16(value)))), true
		case 4:
			return strconv.Itoa(int(int32(binaryOrder.Uint32(value)))), true
		case 8:
			return strconv.FormatInt(int64(binaryOrder.Uint64(value)), 10), true
		}
	case "uuid":
		if binary {
			return hex.EncodeToString(value), len(value) == 16
		}
		text = strings.ToLower(strings.NewReplacer("-", "", "{", "", "}", "").Replace(string(value)))
		return text, len(text) == 32
	}
	return "", false
}

var binaryOrder = binary.BigEndian

// cascades is what deleting rows of a table, or changing their keys, touches in the tables that refer to it.
func (c Catalog) cascades(t *table, seen []*table) (f schedule.Footprint) {
	seen = append(seen, t)
	for _, child := range t.children {
		as := schedule.Sees | schedule.Refers
		if child.writes {
			as |= schedule.Locks | schedule.Deletes
		}
		f = f.Union(schedule.Footprint{Uses: []schedule.Use{{Of: child.table.id(), As: as}}})
		if child.writes && !slices.Contains(seen, child.table) {
			f = f.Union(c.cascades(child.table, seen))
		}
	}
	return f
}

// runs is what a piece of SQL touches that the database runs by itself.
func (c Catalog) runs(sql string, within []string) schedule.Footprint {
	if slices.Contains(within, sql) {
		return schedule.Footprint{}
	}
	within = append(within, sql)
	f := schedule.Footprint{}
	for _, s := range Parse(sql).Statements {
		f = f.Union(c.footprint(s, use{}, within))
	}
	return f
}

// HasNoSideEffects tells whether a function is PostgreSQL's own and has no effect that another session can notice.
func (c Catalog) HasNoSideEffects(call Call) bool {
	hasEffect, known := c.builtin[call.Name]
	return c.functions[call.Name] == nil && known && !hasEffect || slices.Contains(quiet, call.Name)
}

// IsSingleStep tells whether a function runs no statement that other sessions could come between.
func (c Catalog) IsSingleStep(call Call) bool {
	return c.HasNoSideEffects(call) || strings.Contains(call.Name, "advisory_") || strings.HasPrefix(call.Name, "pg_sleep") || call.Name == "set_config"
}

// calls is what a function touches.
func (c Catalog) calls(call Call, within []string) (f schedule.Footprint) {
	own := c.functions[call.Name]
	for _, fn := range own {
		if call.Schema != "" && call.Schema != fn.schema || fn.trusted {
			continue
		}
		if fn.language == "sql" {
			f = f.Union(c.runs(fn.body, within))
		} else {
			f = f.Union(c.functionBodyFootprint(fn, within))
		}
	}
	if len(own) > 0 || c.HasNoSideEffects(call) {
		return f
	}
	switch {
	case call.Name == "set_config" && (slices.Contains(harmlessSettings, call.Of) || strings.Contains(call.Of, ".")):
		return f
	case strings.HasPrefix(call.Name, "pg_advisory_") || strings.HasPrefix(call.Name, "pg_try_advisory_"):
		lock := schedule.WriteFootprint(advisoryLocks)
		if !strings.Contains(call.Name, "xact") { // it outlives the transaction
			return lock
		}
		return schedule.Footprint{Uses: []schedule.Use{{Of: advisoryLocks, As: schedule.Locks}}}
	}
	return everything
}

// functionBodyFootprint is what a function in PL/pgSQL touches: every table that its body names, in every way, and every function. Dynamic SQL and other languages may
// touch anything.
func (c Catalog) functionBodyFootprint(fn *function, within []string) (f schedule.Footprint) {
	if slices.Contains(within, fn.body) {
		return f
	}
	within = append(within, fn.body)
	ts := tokens(fn.body)
	if fn.language != "plpgsql" || slices.ContainsFunc(ts, func(t token) bool { return t.is("execute", "commit", "rollback", "truncate") }) {
		return everything
	}
	for i, t := range ts {
		if t.kind != wordToken && t.kind != quotedToken {
			continue
		}
		if i+1 < len(ts) && ts[i+1].is("(") && (c.functions[t.text] != nil || c.builtin[t.text]) {
			f = f.Union(c.calls(Call{Name: t.text}, within))
		}
		for _, table := range c.tables[t.text] {
			all := Table{As: schedule.Sees | schedule.Orders | schedule.Locks | schedule.Deletes | schedule.Inserts | schedule.Claims}
			f = f.Union(c.uses(table, all, use{}, within))
		}
	}
	return f
}
