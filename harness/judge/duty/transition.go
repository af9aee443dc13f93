package duty

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Transition is how an execution has changed a row, apart from the lengths of its arrays. The row may have been the
// last free one of a pool.
type Transition struct {
	Shared  []string // the columns whose earlier values other rows may have too, unlike a token or a holder
	Cleared []string // those that have lost such a value of their own
	States  []string // all but amounts and times that have moved
}

// PoolOf names the rows of a table as a place with a limit.
func PoolOf(table string) string { return "the pool of " + table }

var stateName = regexp.MustCompile(`^[\pL_ -]*$`)

// TransitionIn compares two states of a row.
func TransitionIn(old, now []byte, request Words) (t Transition) {
	before, after := delta.Columns(old), delta.Columns(now)
	from, to := delta.Lengths(old), delta.Lengths(now)
	arrays := slices.DeleteFunc(namesInEither(from, to), func(path string) bool { return from[path] == to[path] })
	states := slices.DeleteFunc(delta.Of(old, now), isAmountOrTime)
	for _, column := range namesInEither(before, after) {
		was, is := before[column], after[column]
		holds := func(array string) bool { return strings.HasPrefix(array, column+".") }
		if was.String() == is.String() || isWithin(column, arrays) || slices.ContainsFunc(arrays, holds) {
			continue
		}
		if slices.ContainsFunc(states, func(d delta.Delta) bool { return d.Path.Column == column }) {
			t.States = append(t.States, column)
		}
		switch {
		case is.String() == "":
			t.Cleared = append(t.Cleared, column)
		case isShared(was, is, request):
			t.Shared = append(t.Shared, column)
		}
	}
	return t
}

// isShared is false for a value by which a request may find its row. A copy would let the retry find another.
func isShared(was, is delta.Node, request Words) bool {
	switch {
	case was.IsBool(), was.String() == "", was.String() == "0", was.String() == "1":
		return true
	case isTime(was.String()) && !delta.IsDecimal(was.String()): // a number such as 1700000042 may be a code
		return true
	case request[was.String()]:
		return false
	case delta.IsDecimal(was.JSON()):
		return is.Float() != 0
	}
	return stateName.MatchString(was.String())
}

// isAmountOrTime reports whether a time has moved, or a number that is no flag: from 9 to 7, but not from 0 to 1.
func isAmountOrTime(d delta.Delta) bool {
	m := Move{Was: delta.Parse(d.Old).Float(), Is: delta.Parse(d.New).Float()}
	return d.Difference() != nil && !m.MayBeFlag() || isTime(d.Old) && isTime(d.New)
}

func isTime(text string) bool { return delta.IsTime(text) || delta.Parse(text).Time }

// Words are the values that a request may hold.
type Words map[string]bool

var requestWord = regexp.MustCompile(`[\pL\d_.@+-]+`)

// WordsIn takes the parts of a request apart.
func WordsIn(parts ...string) Words {
	all := Words{}
	for _, part := range parts {
		unescaped, _ := url.PathUnescape(part) // it may be no URL or form
		for _, word := range requestWord.FindAllString(part+" "+unescaped, -1) {
			all[word] = true
		}
	}
	return all
}
