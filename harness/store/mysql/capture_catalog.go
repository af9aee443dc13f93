package mysqlstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

var systemDatabases = []string{"mysql", "sys", "information_schema", "performance_schema"}

func (s *mysqlServer) inScope(schema string) bool {
	return schema == s.database || s.whole && !slices.Contains(systemDatabases, schema)
}

// scope is the condition that a column names a database of the service.
func (s *mysqlServer) scope(column string) string {
	if s.whole {
		return column + " NOT IN ('" + strings.Join(systemDatabases, "', '") + "')"
	}
	return column + " = database()"
}

func (s *mysqlServer) tableName(schema, name string) string {
	if schema == s.database {
		return name
	}
	return schema + "." + name
}

// listTables returns the readable tables. It joins their parts itself, since MariaDB does so slowly.
func (s *mysqlServer) listTables(ctx context.Context) (map[string]*mysqlTable, error) {
	tables := map[string]*mysqlTable{}
	err := eachRow(ctx, s.db, `SELECT table_schema, table_name, engine, table_type FROM information_schema.tables
		WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') AND `+s.scope("table_schema"), func(v []string) error {
		t := &mysqlTable{schema: v[0], bare: v[1], transactional: v[2] == "InnoDB"}
		t.versioned, t.sequence = v[3] == "SYSTEM VERSIONED", v[3] == "SEQUENCE"
		t.Store, t.Name = effect.MySQL, s.tableName(v[0], v[1])
		tables[t.Name] = t
		return nil
	})
	add := func(query string, to func(t *mysqlTable, v []string)) {
		if err != nil {
			return
		}
		err = eachRow(ctx, s.db, query, func(v []string) error {
			if t := tables[s.tableName(v[0], v[1])]; t != nil {
				to(t, v[2:])
			}
			return nil
		})
	}
	add(`SELECT table_schema, table_name, column_name, data_type, column_key, extra, character_set_name
		FROM information_schema.columns
		WHERE privileges LIKE '%select%' AND `+s.scope("table_schema")+` ORDER BY ordinal_position`,
		func(t *mysqlTable, v []string) {
			t.columns = append(t.columns, mysqlColumn{v[0], v[1], v[4]})
			if v[2] == "PRI" {
				t.Key = append(t.Key, v[0])
			}
			if strings.Contains(v[3], "auto_increment") {
				t.counter = v[0]
			}
		})
	if s.mariaDB { // where JSON is a text with a check
		add(`SELECT constraint_schema, table_name, check_clause FROM information_schema.check_constraints
			WHERE `+s.scope("constraint_schema"), func(t *mysqlTable, v []string) {
			for i, c := range t.columns {
				if v[0] == "json_valid("+quoted(c.name)+")" {
					t.columns[i].kind = "json"
				}
			}
		})
	}
	maps.DeleteFunc(tables, func(_ string, t *mysqlTable) bool { return len(t.columns) == 0 })
	return tables, err
}

// inUse returns the error of a lock timeout if a transaction uses the table. MySQL would take a second to say so, and
// hold up the service meanwhile.
func (s *mysqlServer) inUse(ctx context.Context, t *mysqlTable) error {
	if s.mariaDB {
		return nil
	}
	return eachRow(ctx, s.db, `SELECT 1 FROM performance_schema.metadata_locks
		WHERE object_type = 'TABLE' AND object_schema = ? AND object_name = ?`, func([]string) error {
		return &mysql.MySQLError{Number: mysqlLockTimeout, Message: "the table is in use"}
	}, t.schema, t.bare)
}

// connectWith returns a connection with settings of its own. discard closes it, so that the pool does not keep them.
func (s *mysqlServer) connectWith(ctx context.Context, settings string) (conn *sql.Conn, discard func(), err error) {
	if conn, err = s.db.Conn(ctx); err != nil {
		return nil, nil, err
	}
	discard = func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }
	if _, err := conn.ExecContext(ctx, settings); err != nil {
		discard()
		return nil, nil, err
	}
	return conn, discard, nil
}

func (s *mysqlServer) SkipIDs(ctx context.Context, name string, gap int) error {
	t := s.tables[name]
	if t == nil || t.counter == "" {
		return nil
	}
	const settings = "SET foreign_key_checks = 0, innodb_lock_wait_timeout = 1 /*!80003 , information_schema_stats_expiry = 0 */"
	conn, discard, err := s.connectWith(ctx, settings)
	if err != nil {
		return err
	}
	defer discard()
	return capture.WhileLocked(ctx, capture.LongPatience, isLocked, func() error {
		var next uint64
		if err := conn.QueryRowContext(ctx, `SELECT IFNULL(auto_increment, 1) + ? FROM information_schema.tables
			WHERE table_schema = ? AND table_name = ?`, gap, t.schema, t.bare).Scan(&next); err != nil {
			return err
		}
		locked := s.inUse(ctx, t)
		if locked == nil {
			_, locked = conn.ExecContext(ctx, fmt.Sprintf("ALTER TABLE %s AUTO_INCREMENT = %d", t.quoted(), next))
		}
		if !isLocked(locked) || !t.transactional {
			return locked
		}
		// An insert that is rolled back needs no lock on the table, but a constraint may refuse its empty values.
		tx, err := conn.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		_, refused := tx.ExecContext(ctx, fmt.Sprintf("INSERT INTO %s SET %s = %d", t.quoted(), quoted(t.counter), next-1))
		if err := tx.Rollback(); err != nil || refused == nil {
			return err
		}
		return locked
	})
}

// tablesOf reads the text of the query and of its views. EXPLAIN only checks it: the plan has aliases instead of names,
// and lacks tables in which the planner found no row.
func (s *mysqlServer) TablesOf(ctx context.Context, sql string) (names []string, err error) {
	if err := eachRow(ctx, s.db, "EXPLAIN "+sql, func([]string) error { return nil }); err != nil {
		return nil, err
	}
	tables, err := s.listTables(ctx)
	if err != nil {
		return nil, err
	}
	views := map[string]string{}
	err = eachRow(ctx, s.db, `SELECT table_schema, table_name, view_definition FROM information_schema.views
		WHERE `+s.scope("table_schema"), func(v []string) error {
		views[s.tableName(v[0], v[1])] = v[2]
		return nil
	})
	for found := namesAfterFrom(sql); len(found) > 0; found = found[1:] {
		name := strings.TrimPrefix(found[0], s.database+".")
		if tables[name] != nil {
			names = append(names, name)
		}
		found = append(found, namesAfterFrom(views[name])...)
		delete(views, name)
	}
	return names, err
}

const mysqlName = "(?:`(?:[^`]|``)*`|[\\pL\\pN_$]+)"

var (
	namePart   = regexp.MustCompile(mysqlName)
	mysqlToken = regexp.MustCompile(`(?s)(/\*.*?\*/|(?:#|--[ \t])[^\n]*)|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|` +
		mysqlName + `(?:\s*\.\s*` + mysqlName + `)*|\S`)
)

// namesAfterFrom returns the names that stand where a query has tables.
func namesAfterFrom(sql string) (names []string) {
	inFrom, expected := []bool{false}, false // inFrom has one value for each open parenthesis
	for _, token := range mysqlToken.FindAllStringSubmatch(sql, -1) {
		if isComment := token[1] != ""; isComment {
			continue
		}
		switch depth := len(inFrom) - 1; strings.ToLower(token[0]) {
		case "from", "join", "straight_join", "table":
			inFrom[depth], expected = true, true
		case "select", "with", "where", "group", "having", "window", "order", "limit":
			inFrom[depth], expected = false, false
		case "(":
			inFrom = append(inFrom, expected)
		case ")":
			inFrom, expected = inFrom[:max(depth, 1)], false
		case ",":
			expected = inFrom[depth]
		default:
			if expected {
				parts := namePart.FindAllString(token[0], -1)
				for i, part := range parts {
					parts[i] = strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(part, "`"), "`"), "``", "`")
				}
				names, expected = append(names, strings.Join(parts, ".")), false
			}
		}
	}
	return names
}
