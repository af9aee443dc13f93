package explore

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// mostValues bounds the columns that a schedule keeps of one step.
const mostValues = 8

// plainValue is a number or a short word, such as false or pending. Other texts may be secrets under any name, and are
// never kept. harness.Redact hides the values of columns that have the name of a credential.
var plainValue = regexp.MustCompile(`^(?:-?\d{1,11}(?:\.\d{1,8})?|[a-z_-]{1,16}|[A-Z_]{1,16})$`)

// plainValues are the values of a row that a schedule keeps; nil if there are none.
func plainValues(row []wire.Value) *schedule.Values {
	var columns, texts []string
	for _, v := range row {
		if len(columns) < mostValues && plainValue.MatchString(v.Text) {
			columns, texts = append(columns, v.Column), append(texts, v.Text)
		}
	}
	if columns == nil {
		return nil
	}
	return &schedule.Values{Columns: columns, Rows: [][]string{texts}}
}

var (
	quotedOrComment = regexp.MustCompile(`'(?:[^']|'')*'|(?s:/\*.*?\*/)|--[^\n]*`)
	setClause       = regexp.MustCompile(`(?is)^\s*update\s[^;]*?\sset\s([^;]*?)(?:\s(?:where|from|returning)\s[^;]*)?;?\s*$`)
	parentheses     = regexp.MustCompile(`\([^()]*\)`)
	assignment      = regexp.MustCompile(`^\s*(?:\S+\.)?["` + "`" + `]?(\w+)["` + "`" + `]?\s*=\s*(\S+?)(?:::\w+)?\s*$`)
	constant        = regexp.MustCompile(`(?i)^(?:-?[\d.]+|true|false|null|'.*')$`)
)

// assigned are the columns that an UPDATE sets to a constant or a parameter. bound are the parameters as text.
func assigned(sql string, bound []string) (row []wire.Value) {
	sql = quotedOrComment.ReplaceAllStringFunc(sql, func(text string) string {
		switch {
		case text[0] != '\'':
			return " "
		case plainValue.MatchString(strings.Trim(text, "'")):
			return text
		}
		return "''"
	})
	clause := setClause.FindStringSubmatch(sql)
	if clause == nil {
		return nil
	}
	list := clause[1]
	for parentheses.MatchString(list) {
		list = parentheses.ReplaceAllString(list, " ? ")
	}
	for part := range strings.SplitSeq(list, ",") {
		m := assignment.FindStringSubmatch(part)
		if m == nil {
			continue
		}
		if n, _ := strconv.Atoi(m[2][1:]); m[2][0] == '$' && n >= 1 && n <= len(bound) {
			row = append(row, wire.Value{Column: m[1], Text: bound[n-1]})
		} else if constant.MatchString(m[2]) {
			row = append(row, wire.Value{Column: m[1], Text: strings.Trim(m[2], "'")})
		}
	}
	return row
}

// withValues adds what a statement has returned and written.
func withValues(ended schedule.Ended, sql string, row []wire.Value, bound []string) schedule.Ended {
	if ended.Code == "" && ended.Rows > 0 {
		ended.Read, ended.Wrote = plainValues(row), plainValues(assigned(sql, bound))
	}
	return ended
}
