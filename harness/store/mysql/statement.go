package mysqlstore

import (
	"regexp"
	"slices"
	"strings"

	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

var (
	// sqlNoise are literals, quoted names and comments, from left to right: one may hold the signs of another.
	sqlNoise  = regexp.MustCompile(`'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"|` + "`[^`]*`" + `|(?s:/\*.*?\*/)|(?:--\s|#)[^\n]*`)
	sqlNumber = regexp.MustCompile(`\b\d+(?:\.\d+)?\b`)
	sqlCall   = regexp.MustCompile(`\b(\w+)\s*\(`)
	sqlLocks  = regexp.MustCompile(`\bfor (?:update|share)\b|\bin share mode\b|\binto\b`)
)

// harmless are functions, and words before a parenthesis, that read no table and change nothing.
var harmless = strings.Fields(`abs all and any as avg binary by case cast ceil ceiling char_length coalesce concat concat_ws connection_id convert count current_timestamp current_user
	database date date_add date_format date_sub day distinct else exists extract floor found_rows from_unixtime greatest group_concat having hex if ifnull in interval join json_extract
	json_object json_unquote last_insert_id lcase least left length lower ltrim max md5 min mod month not now nullif on or over replace right round row_count rtrim schema select session_user sha1
	sha2 substr substring sum then trim truncate ucase unhex unix_timestamp upper user using utc_timestamp uuid values version when where year`)

// formOf is a statement without its literals, comments and names in quotes, in lower case.
func formOf(sql string) string {
	text := sqlNoise.ReplaceAllStringFunc(sql, func(noise string) string {
		switch {
		case strings.HasPrefix(noise, "/*!"): // the server runs it
			return " " + strings.TrimRight(strings.TrimLeft(noise, "/*!0123456789"), "*/") + " "
		case noise[0] == '/' || noise[0] == '-' || noise[0] == '#':
			return " "
		case noise[0] == '`':
			return strings.Trim(noise, "`")
		}
		return "?"
	})
	return strings.TrimRight(strings.ToLower(strings.Join(strings.Fields(sqlNumber.ReplaceAllString(text, "?")), " ")), "; ")
}

// read returns the form of a statement, and whether it is a plain read. counts is false for a statement that
// no other session can observe.
func read(s *mysqlwire.Step) (form string, reads, counts bool) {
	form = formOf(s.SQL)
	word, _, _ := strings.Cut(form, " ")
	alone := !strings.Contains(form, ";")
	calls := slices.ContainsFunc(sqlCall.FindAllStringSubmatch(form, -1), func(m []string) bool { return !slices.Contains(harmless, m[1]) })
	reads = alone && word == "select" && !calls && !sqlLocks.MatchString(form)
	switch {
	case !alone || calls:
	case slices.Contains([]string{"set", "show", "use", "begin", "savepoint", "release"}, word) && !strings.Contains(form, "select") && !strings.Contains(form, "autocommit"),
		word == "start" && !strings.Contains(form, "snapshot"), reads && !strings.Contains(form, " from "), (word == "rollback" || word == "commit") && !s.InTx:
		return form, reads, false
	case word == "set" && !s.InTx: // it turns autocommit on or off
		return form, reads, false
	}
	return form, reads, true
}

// routinesSQL lists the stored functions that write.
const routinesSQL = `SELECT lower(routine_name) FROM information_schema.routines
WHERE routine_schema = database() AND routine_type = 'FUNCTION' AND lower(routine_definition) REGEXP 'insert|update|delete|replace +into|call'`

// isStatementBatch reports whether a message calls a procedure or one of the routines, or has several statements of which one keeps a result for another.
func isStatementBatch(form string, routines []string) bool {
	return strings.HasPrefix(form, "call ") || strings.Contains(form, ";") && (strings.Contains(form, "@") && strings.Contains(form, "select") || strings.Contains(form, "call ")) ||
		slices.ContainsFunc(sqlCall.FindAllStringSubmatch(form, -1), func(m []string) bool { return slices.Contains(routines, m[1]) })
}
