package record

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// behaviour is what one success has asked for and done. It decides whether two requests of a route are one operation.
// All lists are sets.
type behaviour struct {
	intent
	choices []string // the selectors and the words of the query that were not stored, so they are no data
	words   []string // the same for all words of the request, apart from secrets
	data    []string // the words by which the service has asked for rows. They never name an operation
	codes   []string // small numbers that are no ids, such as t=2
	fields  []string // the names in the query and the body

	marks    []string // see marksOf; without the times that have only moved on
	tables   []string
	up, down []string // the places of numbers and flags, by the direction of their change
	statements
}

var (
	smallNumber = regexp.MustCompile(`^\d{1,2}$`)
	secretField = regexp.MustCompile(`(?i)^$|^\d+$|pass|pw|secret|key|pin|code|confirm|answer`)
)

func behaviourOf(k *Kept, asked intent, sent statements) behaviour {
	b := behaviour{intent: asked, statements: sent, data: k.data}
	b.lookups = nil // their values may be large
	fields := k.fields(request.Query, request.Body)
	b.readRequest(k, fields)
	b.readChanges(k.Changes, fields)
	b.writes = slices.DeleteFunc(slices.Clone(b.writes), func(form string) bool { // such as that of a session
		return !slices.ContainsFunc(b.tables, func(table string) bool { return namesTable(form, table) })
	})
	for _, list := range []*[]string{&b.choices, &b.words, &b.codes, &b.fields, &b.up, &b.down} {
		*list = setOf(*list)
	}
	return b
}

// namesTable reports whether the form of a statement has the name of a table, with or without its schema.
func namesTable(form, table string) bool {
	return strings.Contains(form+" ", " "+wordsOf(table[strings.LastIndex(table, ".")+1:])+" ")
}

func (b *behaviour) readRequest(k *Kept, fields []request.Field) {
	var rows strings.Builder
	for _, c := range k.Changes {
		rows.WriteString(strings.ToLower(c.Row + string(c.Old) + string(c.New)))
	}
	isStored := func(word string) bool { return strings.Contains(rows.String(), strings.ToLower(word)) }
	b.choices = slices.DeleteFunc(slices.Clone(b.selectors), isStored)
	for _, f := range fields {
		b.fields = append(b.fields, slices.DeleteFunc(strings.Split(f.Name, "."), generated.MatchString)...)
		switch {
		case f.Middle || f.Syntax == request.File || ofSession.MatchString(f.Name):
		case smallNumber.MatchString(f.Value) && !namesSomething.MatchString(f.Key):
			b.codes = append(b.codes, f.Key+"="+f.Value)
		case secretField.MatchString(f.Key) || !identifier.MatchString(f.Value) || isStored(f.Value) || slices.Contains(b.data, f.Value):
		case f.Syntax == request.JSONLiteral:
			b.words = append(b.words, f.Key+"="+f.Value)
		case f.In == request.Query:
			b.choices = append(b.choices, f.Value)
		default:
			b.words = append(b.words, f.Value)
		}
	}
}

func (b *behaviour) readChanges(changes []effect.Change, fields []request.Field) {
	sent := map[string]bool{}
	for _, f := range fields {
		sent[f.Value] = true
	}
	var times []string
	for _, c := range changes {
		if c.Expires || c.New == nil || c.Store == effect.Files {
			continue
		}
		for _, d := range delta.Of(c.Old, c.New) {
			place := c.TableName() + "." + d.Path.String()
			switch {
			case delta.IsTime(d.Old) && delta.IsTime(d.New): // it stays if two requests come within one second
				times = append(times, place)
			case d.Path.Element || namesRow.MatchString(place):
			case c.Old != nil && sent[d.New] && !isAddedToZero(d): // a price is set in one way, whatever it was
			case directionOf(d) > 0:
				b.up = append(b.up, place)
			case directionOf(d) < 0:
				b.down = append(b.down, place)
			}
		}
	}
	b.marks, b.tables = without(setOf(marksOf(changes)), setOf(times)), mainWorkOf(changes)
}

func isAddedToZero(d delta.Delta) bool {
	old, isNumber := delta.Number(d.Old)
	return isNumber && old == 0
}

// directionOf is 1 for a number that rises or a flag that is set, and -1 for the opposite. A new number begins at 0.
func directionOf(d delta.Delta) int {
	switch {
	case d.Old == "false" && d.New == "true":
		return 1
	case d.Old == "true" && d.New == "false":
		return -1
	case d.Old == delta.Null:
		d.Old = "0"
	}
	if by := d.Difference(); by != nil {
		return by.Sign()
	}
	return 0
}

// contradicts reports a difference that no job or test beside the request explains, since those only add to its work.
func (b behaviour) contradicts(other behaviour) bool {
	opposes := func(x, y behaviour) bool { return len(common(without(x.up, x.down), without(y.down, y.up))) > 0 }
	return opposes(b, other) || opposes(other, b) || diverge(b.writes, other.writes) || diverge(b.tables, other.tables)
}

// isSame reports whether two requests are one operation. The more their texts differ, the smaller a difference in their
// work counts. repeats says that a test has sent the second one as it sent the first, with other data.
func (b behaviour) isSame(other behaviour, repeats bool) bool {
	sameMarks := slices.Equal(b.marks, other.marks)
	switch {
	case b.procedure != other.procedure, !slices.Equal(b.choices, other.choices), b.contradicts(other):
		return false
	case !slices.Equal(b.selectors, other.selectors), !slices.Equal(b.words, other.words), !slices.Equal(b.data, other.data),
		diverge(b.fields, other.fields):
		return sameMarks && slices.Equal(b.all, other.all)
	}
	return sameMarks || repeats && slices.Equal(b.codes, other.codes)
}
