// Package flow finds work that two steps of a recorded flow both do for one object, such as taking the stock of an
// order when it is packed and again when it is shipped. It is pure.
package flow

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Step is a request that has succeeded, with its net changes.
type Step struct {
	Route   string
	Request string // method, path and body
	Changes []effect.Change
}

// Twice is a change that two steps have both made.
type Twice struct {
	Route  string `json:"route"` // of the second step
	First  string `json:"first"`
	Second string `json:"second"`
	Table  string `json:"table"` // of the object
	Row    string `json:"row"`
	Place  string `json:"place"`
	Change string `json:"change"` // for people, such as "changed products.stock by -2"
}

// Name is how may_repeat and must_not_repeat name it.
func (t Twice) Name() string { return t.Place + " for one row of " + t.Table }

// Sentence shows both steps.
func (t Twice) Sentence() string {
	return fmt.Sprintf("Two steps each %s, for row %s of %s: first %.160s, and then %.160s.", t.Change, t.Row, t.Table, t.First, t.Second)
}

// Find lists each such change once. Two steps are about one object if the second names a row, and moves it on from a
// state in which the first has left it.
func Find(steps []Step) (found []Twice) {
	earlier := map[[2]string][]Step{} // by row: those that have created it, or moved it on
	for _, step := range steps {
		for _, c := range step.Changes {
			row := [2]string{c.Table, c.Row}
			switch {
			case c.Row == "" || c.New == nil || c.Expires:
			case c.Old == nil: // a test may use the ids of an earlier one
				earlier[row] = []Step{step}
			case movesOn(c) && names(step.Request, c):
				if before := earlier[row]; len(before) > 0 && !hasLeft(before[len(before)-1], c) {
					earlier[row] = nil
				}
				for _, first := range earlier[row] {
					found = addCommon(found, first, step, c)
				}
				earlier[row] = append(earlier[row], step)
			}
		}
	}
	return found
}

func addCommon(found []Twice, first, second Step, object effect.Change) []Twice {
	done := workOf(first, object)
	for _, w := range workOf(second, object) {
		t := Twice{second.Route, first.Request, second.Request, object.TableName(), strings.Trim(object.Row, `"`), w.place, w.text}
		isKnown := func(known Twice) bool { return known.Name() == t.Name() }
		if first.Request != second.Request && slices.Contains(done, w) && !slices.ContainsFunc(found, isKnown) {
			found = append(found, t)
		}
	}
	return found
}

// movedStates lists the columns of an updated row that have got another word.
func movedStates(c effect.Change) (columns []string) {
	old := gjson.ParseBytes(c.Old).Map()
	for column, value := range gjson.ParseBytes(c.New).Map() {
		isFirst := old[column].Type == gjson.Null // such as shipped_at
		if value.Raw != old[column].Raw && (isFirst || !strings.ContainsAny(value.Raw, "0123456789")) {
			columns = append(columns, column)
		}
	}
	return columns
}

func movesOn(c effect.Change) bool { return len(movedStates(c)) > 0 }

// hasLeft reports whether a step has left a row in the state from which a change begins.
func hasLeft(step Step, next effect.Change) bool {
	return slices.ContainsFunc(step.Changes, func(c effect.Change) bool {
		left, found := gjson.ParseBytes(c.New).Map(), gjson.ParseBytes(next.Old).Map()
		differs := func(column string) bool { return left[column].Raw != found[column].Raw }
		return c.Table == next.Table && c.Row == next.Row && !slices.ContainsFunc(movedStates(next), differs)
	})
}

var word = regexp.MustCompile(`[\w-]+`)

// names reports whether a request has the id of a row, or another of its codes.
func names(request string, c effect.Change) bool {
	words := word.FindAllString(request, -1)
	for _, value := range gjson.ParseBytes(c.Old).Map() {
		if _, isNumber := number(value); !isNumber && strings.ContainsAny(value.Str, "0123456789") && slices.Contains(words, value.Str) {
			return true
		}
	}
	return slices.Contains(words, strings.Trim(c.Row, `"`))
}

// work is a change in a form that is equal for two steps which do the same.
type work struct{ place, detail, text string }

// workOf lists the amounts that a step moves, and its new rows and calls, apart from those of the object itself.
func workOf(step Step, object effect.Change) (list []work) {
	for _, c := range step.Changes {
		old, now := gjson.ParseBytes(c.Old).Map(), gjson.ParseBytes(c.New).Map()
		switch {
		case c.Expires, c.New == nil, c.Table == object.Table && c.Row == object.Row:
		case c.Leaves():
			list = append(list, work{c.TableName(), contentOf(c), "sent the same " + c.TableName()})
		case c.Old == nil:
			list = append(list, work{c.TableName(), contentOf(c), "added the same row to " + c.TableName()})
		default:
			for _, column := range slices.Sorted(maps.Keys(now)) {
				was, wasNumber := number(old[column])
				is, isNumber := number(now[column])
				if place := c.TableName() + "." + column; wasNumber && isNumber && was != is {
					list = append(list, work{place, c.Row, fmt.Sprintf("changed %s by %+.10g", place, is-was)})
				}
			}
		}
	}
	return list
}

func number(value gjson.Result) (float64, bool) {
	n, err := strconv.ParseFloat(value.String(), 64)
	return n, err == nil
}

var moment = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ][\d:.]+`)

// contentOf is a new row without its times and its id, or a call without its key.
func contentOf(c effect.Change) string {
	var values []string
	hasID := c.Row != "" && !c.Leaves()
	gjson.ParseBytes(c.New).ForEach(func(column, value gjson.Result) bool {
		switch {
		case hasID && value.String() == strings.Trim(c.Row, `"`):
			hasID = false
		case !c.Leaves() || column.Str != "key":
			values = append(values, column.Str+"="+moment.ReplaceAllString(value.Raw, ""))
		}
		return true
	})
	return strings.Join(values, "\n")
}
