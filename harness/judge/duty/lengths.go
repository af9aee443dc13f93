package duty

import (
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// LengthsIn compares the arrays in two states of a row. The column of each move is the path to its array, with dots.
// An array that shrinks counts only if too little is left for the same move again.
func LengthsIn(table string, old, now []byte) (moves []Move) {
	before, after := delta.Lengths(old), delta.Lengths(now)
	var outer []string
	for _, path := range namesInEither(before, after) {
		m := Move{Place: effect.Place{Table: table, Column: path}, Was: before[path], Is: after[path]}
		if m.Step() == 0 || isWithin(path, outer) {
			continue
		}
		outer = append(outer, path)
		m.Limits = ColumnsBetween(old, m.Is, m.Is+m.Step())
		if m.Step() > 0 || m.Is+m.Step() < 0 {
			moves = append(moves, m)
		}
	}
	return moves
}

// LengthOf names the arrays in a column as a place with a limit.
func LengthOf(p effect.Place) string { return "the length of " + wholeColumn(p) }

func wholeColumn(p effect.Place) string {
	p.Column, _, _ = strings.Cut(p.Column, ".")
	return p.String()
}

func namesInEither[V any](a, b map[string]V) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(names)
	return slices.Compact(names)
}

func isWithin(path string, outer []string) bool {
	return slices.ContainsFunc(outer, func(o string) bool { return strings.HasPrefix(path+".", o+".") })
}
