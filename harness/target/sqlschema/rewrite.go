package sqlschema

import "strings"

// RewritePostgres replaces each statement, or command of psql, by what change returns for it. For "", the statement
// leaves only its lines, and so do its rows if it is a COPY.
func RewritePostgres(sql string, change func(statement string) string) string {
	return postgreSQL.filter(sql, change)
}

// RewriteMySQL is RewritePostgres for MySQL.
func RewriteMySQL(sql string, change func(statement string) string) string {
	return mySQL.filter(sql, change)
}

// RewriteMySQLCode changes the parts of a script between its quoted texts.
func RewriteMySQLCode(sql string, change func(code string) string) string {
	return outsideTexts(sql, change)
}

func (d dialect) filter(sql string, change func(statement string) string) string {
	var out strings.Builder
	end := 0
	for at, statement := range d.statements(sql) {
		out.WriteString(sql[end:at])
		end = at + len(statement)
		changed := change(statement)
		if changed == "" {
			if d == postgreSQL && copyIn().MatchString(statement) {
				end += through(sql[end:], "\n\\.")
			}
			changed = linesOf(sql[at:end])
		}
		out.WriteString(changed)
	}
	out.WriteString(sql[end:])
	return out.String()
}
