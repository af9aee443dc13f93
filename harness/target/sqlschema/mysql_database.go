package sqlschema

import (
	"regexp"
	"slices"
)

const mySQLName = "(`[^`\n]+`|[\\w$]+)"

var (
	uses       = lazyRegexp(`(?i)^USE\s+` + mySQLName + `\s*;`)
	ofDatabase = lazyRegexp(`(?is)^(?:/\*!\d+ )?(?:USE|(?:CREATE|DROP)\s+(?:DATABASE|SCHEMA))\s+` +
		`(?:/\*.*?\*/\s*|IF\s+(?:NOT\s+)?EXISTS\s+)?` + mySQLName)
	withCollation = lazyRegexp(`(?is)^CREATE\s.*?(\s(?:DEFAULT\s+)?(?:CHARACTER\s+SET|CHARSET|COLLATE)\b[^/]*)$`)
)

// intoDatabase makes dumps and init scripts that switch to a database of their own fill the test's instead. Init
// scripts that fill several databases stay as they are.
func (m MySQL) intoDatabase(scripts []Script) (adapted []Script, err error) {
	if m.OwnName {
		return scripts, nil
	}
	var all []string
	for _, s := range scripts {
		all = append(all, mySQL.names(s, uses())...)
	}
	all = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(all))), func(name string) bool { return name == "mysql" })
	for _, s := range scripts {
		own := all
		if dumpMark().MatchString(s.SQL) {
			if own = mySQL.names(s, uses()); len(own) > 1 {
				return nil, mySQL.secondDatabase(s, uses(), own[1])
			}
		}
		if len(own) == 1 {
			s.SQL = m.rename(s.SQL, own[0])
		}
		adapted = append(adapted, s)
	}
	return adapted, nil
}

// rename puts the test's database in the place of another one.
func (m MySQL) rename(sql, name string) string {
	ours := "`" + m.database() + "`"
	qualifier := regexp.MustCompile(`\b((?i:TABLES?|EXISTS|REFERENCES|INTO|FROM|JOIN|ON|UPDATE|VIEW|TRIGGER|PROCEDURE|FUNCTION)\s+)` +
		"`?" + regexp.QuoteMeta(name) + "`?\\.")
	altered := regexp.MustCompile("^((?i:ALTER\\s+(?:DATABASE|SCHEMA))\\s+)`?" + regexp.QuoteMeta(name) + "`?(\\s)")
	return mySQL.rewrite(sql, func(statement string) string {
		if mySQL.name(statement, ofDatabase()) != name {
			return altered.ReplaceAllString(outsideTexts(statement, func(code string) string {
				return qualifier.ReplaceAllString(code, "${1}"+ours+".")
			}), "${1}"+ours+"$2")
		}
		if options := withCollation().FindStringSubmatch(statement); options != nil { // it decides which keys are equal
			return "ALTER DATABASE " + ours + linesOf(statement[:len(statement)-len(options[1])]) + options[1]
		}
		if uses().MatchString(statement) {
			return "USE " + ours + ";" + linesOf(statement)
		}
		return linesOf(statement)
	})
}

// outsideTexts changes the parts of a statement between its quoted texts.
func outsideTexts(statement string, change func(code string) string) string {
	var out []byte
	done := 0
	for at := 0; at < len(statement); {
		end := at + mySQL.token(statement[at:])
		if statement[at] == '\'' || statement[at] == '"' {
			out, done = append(append(out, change(statement[done:at])...), statement[at:end]...), end
		}
		at = end
	}
	return string(out) + change(statement[done:])
}
