package mysqlstore

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// A folder has one dump for each table. With --tab, the rows are in a second file.

func inFolder(name string, head []byte) bool {
	return strings.HasSuffix(name, ".sql") && dumpHeading.Match(head)
}

var (
	createsTable = regexp.MustCompile("^CREATE TABLE (`[^`]+`)")
	sandboxLine  = regexp.MustCompile(`^/\*M?!999999.*`) // the loader expects it only in the first line
)

func sqlOfFolder(o store.Origin) (string, error) {
	var tables, others strings.Builder // views and routines come last
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(o.Files)) {
		if !strings.HasSuffix(name, ".sql") {
			continue
		}
		sql, err := sqlOfFile(store.Origin{Dump: o.Files[name]})
		rows := o.Files[strings.TrimSuffix(name, ".sql")+".txt"]
		if len(rows) > 0 && !bytes.HasSuffix(rows, []byte("\n")) {
			err = store.ErrCutShort
		}
		to := &others
		sql = sqlschema.RewriteMySQL(sql, func(statement string) string {
			m := createsTable.FindStringSubmatch(statement)
			if m == nil {
				return statement
			}
			if seen[m[1]] {
				err = fmt.Errorf("another file has the table %s too; name one dump", m[1])
			}
			to, seen[m[1]] = &tables, true
			return statement + insertsOf(m[1], rows) // before its triggers
		})
		if err != nil {
			return "", fmt.Errorf("%s: %w", name, err)
		}
		to.WriteString("SET foreign_key_checks = 0;\n" + sandboxLine.ReplaceAllString(sql, "") + "\n")
	}
	return tables.String() + others.String(), nil
}

// tabField has a value, and the tab or line end after it. Its escapes are those of a text in SQL.
var tabField = regexp.MustCompile(`(?s)((?:[^\\\t\n]|\\.)*)([\t\n])`)

func insertsOf(table string, rows []byte) string {
	if len(rows) == 0 {
		return ""
	}
	var sql strings.Builder
	sql.WriteString("\nSET NAMES utf8mb4; SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; BEGIN;\n")
	var values []string
	for m := tabField.FindSubmatch(rows); m != nil; m = tabField.FindSubmatch(rows) {
		value := "'" + strings.ReplaceAll(string(m[1]), "'", "''") + "'"
		if value == `'\N'` {
			value = "NULL"
		}
		rows, values = rows[len(m[0]):], append(values, strings.NewReplacer("\\\n", `\n`, "\r", `\r`).Replace(value))
		if m[2][0] == '\n' {
			fmt.Fprintf(&sql, "INSERT INTO %s VALUES (%s);\n", table, strings.Join(values, ","))
			values = nil
		}
	}
	return sql.String() + "COMMIT;"
}
