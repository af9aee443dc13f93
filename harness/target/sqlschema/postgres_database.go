package sqlschema

import (
	"slices"

	"github.com/jackc/pgx/v5"
)

// generated begins a statement that \gexec runs, which is how init scripts say CREATE DATABASE IF NOT EXISTS.
const generated = `(?:SELECT\s+')?`

var (
	connects        = lazyRegexp(`^\\c(?:onnect)?\s+(?:-reuse-previous=\w+\s+)?("[^"]+"|[^\s;]+)`)
	createsDatabase = lazyRegexp(`(?i)^` + generated + `CREATE\s+DATABASE\s+(` + identifier + `)`)
	aboutDatabase   = lazyRegexp(`(?i)^` + generated + `(?:CREATE|DROP|ALTER|(?:COMMENT|GRANT|REVOKE)[\w\s,]*\sON)` +
		`\s+DATABASE\s+(?:IF\s+EXISTS\s+)?(` + identifier + `)`)
	addsOrDrops     = lazyRegexp(`(?i)^` + generated + `(?:(?:CREATE|DROP)\s+(?:DATABASE|TABLESPACE)|ALTER\s+SYSTEM)\s`)
	databaseSetting = lazyRegexp(`(?is)^(ALTER\s+DATABASE\s+)` + identifier + `(\s+SET\s.*)`)
)

// intoDatabase makes dumps and init scripts that name a database of their own fill the given one instead. A database
// that they create and never connect to stays a separate one.
func intoDatabase(scripts []Script, database string) (adapted []Script, err error) {
	var connected []string
	separate := []string{database}
	for _, s := range scripts {
		names := slices.DeleteFunc(postgreSQL.names(s, connects()), func(name string) bool {
			return name == "postgres" || name == "template1" || name == "-" // scripts pass through them
		})
		if len(names) > 1 {
			return nil, postgreSQL.secondDatabase(s, connects(), names[1])
		}
		connected, separate = append(connected, names...), append(separate, postgreSQL.names(s, createsDatabase())...)
	}
	for _, s := range scripts {
		switches := postgreSQL.find(s.SQL, connects()) >= 0
		meansOurs := func(statement string) bool {
			name := postgreSQL.name(statement, aboutDatabase())
			takenForGranted := !slices.Contains(separate, name) && !addsOrDrops().MatchString(statement)
			return name != "" && (switches || slices.Contains(connected, name) || takenForGranted)
		}
		s.SQL = postgreSQL.rewrite(s.SQL, func(statement string) string {
			if !connects().MatchString(statement) && !meansOurs(statement) {
				return statement
			}
			if m := databaseSetting().FindStringSubmatch(statement); m != nil {
				return m[1] + pgx.Identifier{database}.Sanitize() + m[2]
			}
			return linesOf(statement)
		})
		adapted = append(adapted, s)
	}
	return adapted, nil
}
