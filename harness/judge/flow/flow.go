// Package flow finds work that two steps of a recorded flow both do for one object, such as taking the stock of an
// order when it is packed and again when it is shipped. It is pure.
package flow

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Step is a request that has succeeded, with its net changes.
type Step struct {
	Route   string
	Request string // method, path and body
	Changes []effect.Change
	Type    string // of an event, such as paid; "" if no field is known to hold one
	Fields  Fields
	Late    []effect.Change // the calls that came between its changes and the next step. An earlier step may have made them
}

// Twice is a change that two steps have both made.
type Twice struct {
	Route  string `json:"route"` // of the second step
	First  string `json:"first"`
	Second string `json:"second"`
	Table  string `json:"table"` // of the object; "" if only two events name it
	Row    string `json:"row"`
	Place  string `json:"place"`
	Change string `json:"change"`          // for people, such as "changed products.stock by -2"
	Types  string `json:"types,omitempty"` // of two events, such as "PENDING and PAID"
	Alias  string `json:"alias,omitempty"` // a further name, if a row and a call both show the object

	// Confirm checks these.
	differing []string // the places in which the two new rows differ, such as payments.reference
	numbers   []string // the places of the numbers that were taken for the object's state, such as orders.status
}

// Name is how may_repeat and must_not_repeat name it.
func (t Twice) Name() string {
	if t.Table == "" {
		return t.Place + " for two events"
	}
	return t.Place + " for one row of " + t.Table
}

// In reports whether a list of a target file names it.
func (t Twice) In(names []string) bool {
	return slices.Contains(names, t.Name()) || t.Alias != "" && slices.Contains(names, t.Alias)
}

// Sentence shows both steps.
func (t Twice) Sentence() string {
	steps := fmt.Sprintf("first %.160s, and then %.160s.", t.First, t.Second)
	if t.Types != "" {
		steps = "the events " + t.Types + "."
	}
	if t.Table == "" {
		return fmt.Sprintf("Two events about %s each %s: %s", t.Row, t.Change, steps)
	}
	return fmt.Sprintf("Two steps each %s, for row %s of %s: %s", t.Change, t.Row, t.Table, steps)
}

// Find lists the changes that two steps may both have made for one object; Confirm decides. Two steps are about one
// object if the second moves a row on from a state in which the first has left it. It must name that row: by its id, by a
// code, or by a value of the row that both steps have, such as the number 100042.
func Find(steps []Step) []Twice {
	return slices.Concat(find(steps, inWords), find(steps, inNumbers), findInEvents(steps), findInLateCalls(steps))
}

// Confirm keeps each change once, if two runs of the second step agree with what Find has assumed. The new rows may
// differ only in generated values. And each run must have set the same state: a number that goes on rising is a counter.
func Confirm(candidates []Twice, generated delta.Generated) (found []Twice) {
	isData := func(place string) bool { return !generated.At(place) }
	for _, t := range candidates {
		isKnown := slices.ContainsFunc(found, func(known Twice) bool { return known.In([]string{t.Name()}) })
		if isKnown || slices.ContainsFunc(t.differing, isData) || slices.ContainsFunc(t.numbers, generated.At) {
			continue
		}
		sameSteps := func(known Twice) bool {
			return known.Place == t.Place && known.First == t.First && known.Second == t.Second
		}
		if at := slices.IndexFunc(found, sameSteps); at >= 0 && t.Table == "" {
			found[at].Alias = t.Name()
			continue
		}
		found = append(found, t)
	}
	return found
}

func find(steps []Step, states stateKind) (found []Twice) {
	earlier := map[[2]string][]Step{} // by row: the steps that have created it, or moved it on
	for _, step := range steps {
		for _, c := range step.Changes {
			row := [2]string{c.Table, c.Row}
			if c.Row == "" || c.New == nil || c.Expires {
				continue
			}
			if c.Old == nil { // a test may use the ids of an earlier one
				earlier[row] = []Step{step}
				continue
			}
			object := transition{c, states, states.movedBy(c)}
			if len(object.moved) == 0 {
				continue
			}
			isNamed, values := names(step.Request, c), step.valuesOf(c)
			if !isNamed && len(values) == 0 {
				continue
			}
			if before := earlier[row]; len(before) > 0 && !object.beginsAfter(before[len(before)-1]) {
				earlier[row] = nil
			}
			for _, first := range earlier[row] {
				if (isNamed || first.sharesAny(values, c)) && object.isAnotherStep(first, step) {
					found = addCommon(found, first, step, object)
				}
			}
			earlier[row] = append(earlier[row], step)
		}
	}
	return found
}

func addCommon(found []Twice, first, second Step, object transition) []Twice {
	done := workOf(first, object.Change)
	for _, w := range workOf(second, object.Change) {
		for _, earlier := range done {
			differing, alike := w.compare(earlier)
			t := Twice{
				Route: second.Route, First: first.Request, Second: second.Request,
				Table: object.TableName(), Row: idOf(object.Change), Place: w.place, Change: w.text, Types: typesOf(first, second),
				differing: differing, numbers: object.numbers(),
			}
			if alike && !slices.ContainsFunc(found, t.addsNothingTo) {
				found = append(found, t)
			}
		}
	}
	return found
}

// addsNothingTo reports whether Confirm keeps a known candidate of the same name whenever it would keep t.
func (t Twice) addsNothingTo(known Twice) bool {
	isCertain := len(known.differing)+len(known.numbers) == 0
	return known.Name() == t.Name() &&
		(isCertain || slices.Equal(known.differing, t.differing) && slices.Equal(known.numbers, t.numbers))
}

var word = regexp.MustCompile(`[\w-]+`)

// names reports whether a request has the id of a row, or another of its codes.
func names(request string, c effect.Change) bool {
	words := word.FindAllString(request, -1)
	for _, value := range delta.Columns(c.Old) {
		if code := value.Text(); hasDigit(code) && !delta.IsDecimal(code) && slices.Contains(words, code) {
			return true
		}
	}
	return slices.Contains(words, idOf(c))
}

func idOf(c effect.Change) string { return strings.Trim(c.Row, `"`) }

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }
