package evidence

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// Totals are the sums of all numeric columns in a database, and the numbers of rows.
type Totals map[Sum]float64

// Sum is what a total is of: a column, or the rows of a table if it names none.
type Sum struct {
	Table, Column string
	Flag          bool    // the column is true or false, and the sum is how often it is true
	Moved         bool    // the sum has weights that follow from the primary key, so that it also changes when something moves from one row to another
	Days          float64 // the sum is of dates, in days, and one request moves a date by about as many; 0 for numbers
}

// tablesSQL begins a query about the tables that the harness may read, and their primary keys. The views of information_schema would take a hundred times longer.
const tablesSQL = `WITH tables AS (
	SELECT c.oid, nspname AS schema, relname AS name FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
	WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema', 'idemstorm_capture', 'idemstorm_snapshot')
	AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')),
keys AS (
	SELECT indrelid AS oid, string_agg(quote_ident(attname), ', ' ORDER BY array_position(indkey::int2[], attnum)) AS key
	FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey) WHERE indisprimary GROUP BY 1)`

// These queries write the query for the totals. They leave out columns that only name a row. A place is written with line ends between its parts, which no name has.
const (
	totalsSQL = tablesSQL + `,
numbers AS (
	SELECT t.*, name || chr(10) || attname || CASE type WHEN 'bool'::regtype THEN chr(10) || 'flag' ELSE '' END AS place, type = 'bool'::regtype AS flag,
		quote_ident(attname) || CASE type WHEN 'money'::regtype THEN '::numeric' WHEN 'bool'::regtype THEN '::int' ELSE '' END AS what
	FROM tables t JOIN pg_attribute ON attrelid = t.oid JOIN (SELECT oid AS typid, coalesce(nullif(typbasetype, 0), oid) AS type FROM pg_type) y ON typid = atttypid
	LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
	WHERE attnum > 0 AND NOT attisdropped AND type = ANY ('{int2,int4,int8,numeric,float4,float8,money,bool}'::regtype[])
	AND attidentity = '' AND coalesce(pg_get_expr(adbin, adrelid), '') NOT LIKE 'nextval(%' AND attname !~ '(^|_)[iI][dD]$|I[dD]$'),
sums AS (
	SELECT oid, schema, name, place, what FROM numbers
	UNION ALL SELECT oid, schema, name, place || chr(10) || 'moved', format('%s * (abs(hashtext(concat_ws(''/'', %s))::bigint) %% 997 + 1)::numeric', what, key) FROM numbers JOIN keys USING (oid) WHERE NOT flag
	UNION ALL SELECT oid, schema, name, name, '1' FROM tables)
SELECT string_agg(format('SELECT %L AS place, coalesce(sum(%s), 0)::float8 AS total FROM %I.%I', place, what, schema, name), ' UNION ALL ') FROM sums`
	mysqlTotalsSQL = `WITH k AS (
	SELECT table_name, group_concat(concat('"', column_name, '"')) AS pk FROM information_schema.columns WHERE table_schema = database() AND column_key = 'PRI' GROUP BY 1),
numbers AS (
	SELECT table_name, concat(table_name, char(10), column_name) AS place, concat('"', column_name, '"') AS what FROM information_schema.columns
	WHERE table_schema = database() AND data_type IN ('tinyint', 'smallint', 'mediumint', 'int', 'bigint', 'decimal', 'float', 'double')
	AND extra NOT LIKE '%auto_increment%' AND column_name NOT REGEXP '(^|_)id$' AND column_name NOT LIKE BINARY '%Id'),
sums AS (
	SELECT * FROM numbers
	UNION ALL SELECT table_name, concat(place, char(10), 'moved'), concat(what, ' * cast(crc32(concat_ws(0x2f, ', pk, ')) % 997 + 1 AS decimal(4))') FROM numbers JOIN k USING (table_name)
	UNION ALL SELECT table_name, table_name, '1' FROM information_schema.tables WHERE table_schema = database() AND table_type = 'BASE TABLE')
SELECT /*+ SET_VAR(group_concat_max_len = 10000000) */ replace(group_concat(concat('SELECT ', quote(place), ' AS place, coalesce(sum(', what, '), 0) + 0e0 AS total FROM "', table_name, '"') SEPARATOR ' UNION ALL '), '"', char(96)) FROM sums`
)

// Stores are where a service keeps its data.
type Stores struct {
	SQL    string   // address of the database; "" if the harness may not read it
	Server bool     // the other databases on that server belong to the service, too
	Redis  string   // host:port; "" for none
	Mongo  []string // URLs

	Embedded []Sum // dates, and numbers in texts and JSON, that get totals too
}

// TotalsReader reads the totals several times. PostgreSQL is asked on one connection, because a new one takes longer than the question.
type TotalsReader struct {
	stores Stores
	conn   *pgx.Conn // nil for MySQL
	small  []string  // the tables of the SQL database that had a few rows at the last time
}

// smallTable is up to how many rows a table has whose rows are worth reading.
const smallTable = 50_000

// OpenTotals connects to the database. The caller must Close the reader.
func (s Stores) OpenTotals(ctx context.Context) (r *TotalsReader, err error) {
	r = &TotalsReader{stores: s}
	if !strings.HasPrefix(s.SQL, MySQL) {
		r.conn, err = Connect(ctx, s.SQL)
	}
	return r, err
}

// Close releases the connection.
func (r *TotalsReader) Close(ctx context.Context) {
	if r.conn != nil {
		Release(ctx, r.conn)
	}
}

// ReadTotals reads the totals once.
func (s Stores) ReadTotals(ctx context.Context) (Totals, error) {
	r, err := s.OpenTotals(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Close(ctx)
	return r.Read(ctx)
}

// Read reads the totals. A table may have come since the last time.
func (r *TotalsReader) Read(ctx context.Context) (totals Totals, err error) {
	totals = Totals{}
	if err = r.addSQL(ctx, totals); err == nil && r.stores.Server {
		err = r.addOthers(ctx, totals)
	}
	if err == nil && len(r.stores.Embedded) > 0 {
		err = r.addEmbedded(ctx, totals)
	}
	if err == nil && r.stores.Redis != "" {
		err = totals.addRedis(ctx, r.stores.Redis)
	}
	for _, address := range r.stores.Mongo {
		if err == nil {
			err = totals.addMongo(ctx, address)
		}
	}
	return totals, err
}

// OtherDatabaseNames are the names of the databases that the service has beside the one that it was given.
func (s Stores) OtherDatabaseNames(ctx context.Context) (names []string, err error) {
	if !s.Server {
		return nil, nil
	}
	r, err := s.OpenTotals(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Close(ctx)
	return r.others(ctx)
}

func (r *TotalsReader) others(ctx context.Context) (names []string, err error) {
	if r.conn == nil { // the service keeps its tables elsewhere than in PostgreSQL
		return nil, nil
	}
	const sql = `SELECT coalesce(array_agg(datname::text ORDER BY datname), '{}') FROM pg_database WHERE NOT datistemplate AND datname NOT IN ('postgres', current_database())`
	if err := r.conn.QueryRow(ctx, sql).Scan(&names); err != nil {
		return nil, fmt.Errorf("list the databases: %w", err)
	}
	return names, nil
}

// addOthers adds the totals of the other databases. The names of their tables begin with that of the database.
func (r *TotalsReader) addOthers(ctx context.Context, totals Totals) error {
	names, err := r.others(ctx)
	for _, name := range names {
		address, failed := url.Parse(r.stores.SQL)
		if failed != nil {
			return fmt.Errorf("read the totals of %s: %w", name, failed)
		}
		address.Path = "/" + name
		found, err := Stores{SQL: address.String()}.ReadTotals(ctx)
		if err != nil {
			return fmt.Errorf("read the totals of %s: %w", name, err)
		}
		for p, sum := range found {
			p.Table = name + "." + p.Table
			totals[p] = sum
		}
	}
	return err
}

func (r *TotalsReader) addSQL(ctx context.Context, totals Totals) error {
	// Two schemas may have tables of one name. NaN and Infinity are no numbers in JSON.
	sums, err := r.numbers(ctx, totalsSQL, mysqlTotalsSQL, "(place, CASE WHEN total > -1e300 AND total < 1e300 THEN total END) FROM (SELECT place, sum(total) AS total FROM (%s) t GROUP BY place) s")
	if err != nil {
		return err
	}
	r.small = nil
	for name, sum := range sums {
		parts := append(strings.Split(name, "\n"), "", "")
		if parts[1] == "" && sum > 0 && sum <= smallTable {
			r.small = append(r.small, name)
		}
		totals[Sum{Table: parts[0], Column: parts[1], Flag: parts[2] == "flag", Moved: parts[2] == "moved"}] = sum
	}
	return nil
}

// These queries write the query for the greatest id of each table.
const ()

// numbers lets the database write a query for its tables, and returns the names and numbers that this query finds. members says what to take from it.
func (r *TotalsReader) numbers(ctx context.Context, postgres, mysql, members string) (found map[string]float64, err error) {
	how, object := postgres, "json_object_agg"
	if r.conn == nil {
		how, object = mysql, "json_objectagg"
	}
	sql, err := r.text(ctx, how)
	if err != nil || sql == "NULL" { // a database without tables
		return nil, err
	}
	text, err := r.text(ctx, "SELECT "+object+strings.Replace(members, "%s", sql, 1))
	if err != nil || text == "NULL" {
		return nil, err
	}
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		return nil, fmt.Errorf("totals: %w", err)
	}
	return found, nil
}

// text reads the one value that a query returns.
func (r *TotalsReader) text(ctx context.Context, sql string) (string, error) {
	if r.conn != nil {
		var value []byte
		if err := r.conn.QueryRow(ctx, sql).Scan(&value); err != nil {
			return "", fmt.Errorf("totals: %w", err)
		}
		if value == nil {
			return "NULL", nil
		}
		return string(value), nil
	}
	list, err := ReadAlways(ctx, r.stores.SQL, []AlwaysQuery{{Name: "totals", SQL: sql}})
	if err != nil {
		return "", err
	}
	if list[0].Failed != "" || len(list[0].Rows) != 1 {
		return "", fmt.Errorf("totals: %d rows %s", len(list[0].Rows), list[0].Failed)
	}
	return list[0].Rows[0][0], nil
}

// Repeated is a total that a request changes, and changes again each time when it is repeated.
type Repeated struct {
	Table  string  `json:"table"`
	Column string  `json:"column"`
	By     float64 `json:"by,omitempty"`    // 0 if it moved from one row to another
	Added  bool    `json:"added,omitempty"` // by a new row each time
	First  float64 `json:"first,omitempty"` // by how much the first request changed it, if that was not the same
	Days   bool    `json:"days,omitempty"`  // it is a date, and the changes are in days
	Taken  string  `json:"taken,omitempty"` // "changed" or "deleted", if that happened to another row each time
}

// Place is what not_compared names to leave the change out: a column, or a table that gets new rows.
func (r Repeated) Place() string {
	if r.Added || r.Column == "" {
		return r.Table
	}
	return r.Table + "." + r.Column
}

// Counts tells whether the change may as well count, log or limit requests, and no money moves.
func (r Repeated) Counts() bool {
	if r.Days {
		return math.Abs(r.By) < 0.9
	}
	return r.Added || r.Taken != "" || r.First != 0 || r.By == 1 || r.By == -1
}

// String says what happened, for people.
func (r Repeated) String() string {
	if r.Taken != "" {
		return fmt.Sprintf("another row of %s %s", r.Place(), r.Taken)
	}
	if r.Added && r.Column == "" {
		return fmt.Sprintf("another row in %s, as the first time", r.Table)
	}
	if r.Added {
		return fmt.Sprintf("another row in %s, with %s %v as the first time", r.Table, r.Column, r.By)
	}
	if r.By == 0 {
		return fmt.Sprintf("%s.%s moved from one row to another once more, as the first time", r.Table, r.Column)
	}
	if r.Days {
		return fmt.Sprintf("%s.%s moved by %.4g days once more", r.Table, r.Column, r.By)
	}
	if r.First != 0 && r.First != r.By {
		return fmt.Sprintf("%s.%s changed by %+v each time, after %+v the first time", r.Table, r.Column, r.By, r.First)
	}
	return fmt.Sprintf("%s.%s changed by %+v once more, as the first time", r.Table, r.Column, r.By)
}

// Drift is a total that the requests of a run have changed otherwise than the same requests one after the other.
type Drift struct {
	Table    string  `json:"table"`
	Column   string  `json:"column"` // "" for its rows
	Requests int     `json:"requests"`
	By       float64 `json:"by"`
	Want     float64 `json:"want"`
	Again    bool    `json:"again"`           // the run did more than was asked for, and not less
	Moved    bool    `json:"moved,omitempty"` // the sum is right, but not the rows: their changes are added up without signs
	With     string  `json:"with,omitempty"`  // another total that requests always change by as much; want is its change
	Days     float64 `json:"days,omitempty"`  // the total is of dates, which one request moves by about as many days
}

// DriftTable is the table that counterexamples name for a total.
const DriftTable = "total of"

// String says what happened, for people.
func (d Drift) String() string {
	by, want := Amount(d.By), Amount(d.Want)
	switch {
	case d.Days != 0:
		return fmt.Sprintf("%d requests moved %s.%s by %s in all. Sent one after the other, the same requests move it by %s.", d.Requests, d.Table, d.Column, span(d.By), span(d.Want))
	case d.Moved:
		return fmt.Sprintf("%d requests changed the rows of %s.%s, up and down, by %s in all. Sent one after the other, the same requests change them by %s.", d.Requests, d.Table, d.Column, by, want)
	case d.With != "":
		return fmt.Sprintf("%d requests changed %s.%s by %s in all. Sent one after the other, they change it by as much as %s, which would be %s here.", d.Requests, d.Table, d.Column, by, d.With, want)
	case d.Column == "":
		return fmt.Sprintf("%d requests left %s new rows in %s. Sent one after the other, the same requests leave %s.", d.Requests, by, d.Table, want)
	}
	return fmt.Sprintf("%d requests changed %s.%s by %s in all. Sent one after the other, the same requests change it by %s.", d.Requests, d.Table, d.Column, by, want)
}

// span writes a number of days. Less than two are written as hours, minutes and seconds.
func span(days float64) string {
	if math.Abs(days) < 2 {
		return time.Duration(days * float64(24*time.Hour)).Round(time.Second).String()
	}
	return fmt.Sprintf("%.0f days", days)
}

// Amount writes a number as people do, and not as 5e+08.
func Amount(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
