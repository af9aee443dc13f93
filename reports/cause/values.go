package cause

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// value is a column with what a step has read or written there.
type value struct{ column, text string }

type values []value

func valuesOf(v *schedule.Values) (list values) {
	if v == nil || len(v.Rows) == 0 {
		return nil
	}
	for i, text := range v.Rows[0][:min(len(v.Rows[0]), len(v.Columns))] {
		list = append(list, value{v.Columns[i], text})
	}
	return list
}

// Result is what a query has returned, if that is one or two values: exists = false. Otherwise it is "".
func Result(e schedule.Ended) string {
	if read := valuesOf(e.Read); len(read) <= mostValues && e.Rows == 1 {
		return read.String()
	}
	return ""
}

// mostValues bounds the values of a step in a sentence.
const mostValues = 2

// String leaves out the name of a column that is an expression.
func (list values) String() string {
	var texts []string
	for _, v := range list[:min(len(list), mostValues)] {
		if strings.ContainsAny(v.column, "?( ") {
			texts = append(texts, v.text)
		} else {
			texts = append(texts, v.column+" = "+v.text)
		}
	}
	return strings.Join(texts, ", ")
}

func (list values) where(wanted func(value) bool) values {
	return slices.DeleteFunc(slices.Clone(list), func(v value) bool { return !wanted(v) })
}

// sayNo reports whether a query has answered with a single no, as EXISTS and count(*) do.
func (list values) sayNo() bool {
	return len(list) == 1 && slices.Contains([]string{"false", "0", "NULL"}, list[0].text)
}
