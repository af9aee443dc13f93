package rig

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Compared takes the values out of a row or an answer that a target file excludes. It leaves none of an excluded kind of row.
func Compared(notCompared []string, place string, values map[string]string) map[string]string {
	for column, text := range values {
		if slices.Contains(notCompared, effect.KindOfRow(place, column, text)) {
			clear(values)
		}
	}
	maps.DeleteFunc(values, func(name, _ string) bool { return evidence.Declares(notCompared, place+"."+name) })
	return values
}

// exclude takes further places out of a saved end, which may be nil.
func exclude(notCompared []string, e *serial.End) {
	if e == nil || len(notCompared) == 0 {
		return
	}
	e.Rows = slices.DeleteFunc(e.Rows, func(r serial.Row) bool {
		if len(r.Values) == 0 { // a call or a message
			return effect.Place{Table: r.Table}.In(notCompared)
		}
		return len(Compared(notCompared, r.Table, r.Values)) == 0
	})
	for _, a := range e.Answers {
		Compared(notCompared, target.AnswersPlace, a.Values)
	}
}
