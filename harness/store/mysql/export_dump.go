package mysqlstore

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

var dumpedVersion = regexp.MustCompile(`(?m)^-- Server version:?\s+(?:5\.5\.5-)?(\S+)`)

func versionOfDump(o store.Origin) install.Version {
	for name, content := range o.Files {
		if o.Dump == nil && strings.HasSuffix(name, ".sql") {
			o.Dump = content
		}
	}
	if m := dumpedVersion.FindSubmatch(o.Head()); m != nil {
		return install.MySQL.VersionIn(string(m[1]))
	}
	if collationOfMySQL.Match(o.Head()) {
		return install.MySQL.VersionIn("8")
	}
	return install.Version{}
}

var (
	// ofTerminal matches what docker exec -t and 2>&1 save with a dump.
	ofTerminal     = regexp.MustCompile(`(?m)^(?:Enter password: ?|(?:/\S*)?(?:mysqldump|mariadb-dump): .*|Warning: (?:Using a|A partial) .*)`)
	dumpHeading    = regexp.MustCompile(`(?m)^-- (?:MySQL|MariaDB) dump \d`)
	createsCounted = regexp.MustCompile(`(?i)^(?:CREATE\s+(TABLE|TRIGGER)\s|/\*!50003 CREATE\*/.*/\*!50003 (TRIGGER)\s)`)
	switchesTo     = regexp.MustCompile("^(?:USE|(?:/\\*!40000 DROP|CREATE) DATABASE)\\b[^`]*`([^`]+)`")
)

func sqlOf(o store.Origin) (string, error) {
	if len(o.Files) > 1 {
		return sqlOfFolder(o)
	}
	return sqlOfFile(o)
}

func sqlOfFile(o store.Origin) (string, error) {
	sql, err := sqlschema.Decode(o.Dump)
	if err != nil {
		return "", err
	}
	head := min(len(sql), len(o.Head()))
	sql = ofTerminal.ReplaceAllString(sql[:head], "") + sql[head:]
	if isCutShort(sql, dumpHeading.Match(o.Head())) {
		return "", store.ErrCutShort
	}
	return oneDatabase(o, sql)
}

// isCutShort looks for the statements with which a dump restores the settings of its session, or else for its last line.
func isCutShort(sql string, hasHeading bool) bool {
	if saves := strings.LastIndex(sql, "\n/*!40101 SET @OLD_SQL_MODE="); saves >= 0 {
		return !strings.Contains(sql[saves:], "\n/*!40101 SET SQL_MODE=")
	}
	return hasHeading && !strings.Contains(sql, "\n-- Dump completed")
}

// oneDatabase leaves only that of the service in a dump of several.
func oneDatabase(o store.Origin, sql string) (string, error) {
	if strings.Count(sql, "\nUSE `") < 2 || !exporterMark.Match(o.Head()) {
		return sql, nil
	}
	keep := func(wanted func(database, statement string) bool) string {
		current := ""
		return sqlschema.RewriteMySQL(sql, func(statement string) string {
			if m := switchesTo.FindStringSubmatch(statement); m != nil {
				current = m[1]
			}
			if current == "" || wanted(current, statement) {
				return statement
			}
			return ""
		})
	}
	var names []string
	keep(func(database, statement string) bool {
		if createsCounted.MatchString(statement) && database != "mysql" && database != "sys" && !slices.Contains(names, database) {
			names = append(names, database)
		}
		return false
	})
	chosen, err := o.Choose(names)
	return keep(func(database, _ string) bool { return database == chosen }), err
}

func contentOf(sql string) store.Content {
	content := store.Content{}
	sqlschema.RewriteMySQL(sql, func(statement string) string {
		if m := createsCounted.FindStringSubmatch(statement); m != nil {
			content[strings.ToLower(m[1]+m[2])]++
		}
		return ""
	})
	return content
}

var collationOfMySQL = regexp.MustCompile(`\butf8mb4_0900_(?:a[is]_c[is]|bin)\b`)

// forMariaDB names the collations of MySQL 8 as MariaDB does. From version 11.4.5, it takes them as other names for these.
func forMariaDB(sql string) string {
	same := strings.NewReplacer("0900_bin", "nopad_bin", "0900", "uca1400_nopad")
	return sqlschema.RewriteMySQLCode(sql, func(code string) string {
		return collationOfMySQL.ReplaceAllStringFunc(code, same.Replace)
	})
}
