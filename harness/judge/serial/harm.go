package serial

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file chooses the difference in the data that a reader should see first. No verdict depends on it.

// harm is what a schedule has done. Its headline names no row, since ids are long and differ between tests.
type harm struct{ headline, details string }

// isWrong reports whether no serial order ends like this line.
func (l line) isWrong() bool { return !slices.ContainsFunc(l.Then, l.matches) }

// harmToData is empty if some serial order leaves the same literal values.
func (x *explanation) harmToData() harm {
	cells, counts := x.cellLines(), x.countLines(tableOfRow)
	slices.SortStableFunc(cells, func(a, b line) int { return rankOfCell(a) - rankOfCell(b) })
	slices.SortStableFunc(counts, func(a, b line) int { return x.rankOfCount(a) - x.rankOfCount(b) })
	value, count := cmp.Or(x.wrongValue(cells), x.twoStates(cells)), wrongCount(counts)
	length := x.wrongLength()
	worst := slices.IndexFunc(cells, line.isWrong)
	switch {
	case worst >= 0 && rankOfCell(cells[worst]) <= rankOfAmount:
	case length != (harm{}):
		value = length
	case worst >= 0 && rankOfCell(cells[worst]) >= rankOfCounter && count != (harm{}): // it may be a version
		return harm{count.headline, "Also: " + value.headline + "."}
	}
	if value != (harm{}) && count != (harm{}) {
		value.details += " Also: " + count.headline + "."
	}
	return cmp.Or(value, count, x.wrongNewValue(counts), x.wrongTogether(append(cells, counts...)))
}

// Two results of rankOfCell.
const (
	rankOfAmount  = 2
	rankOfCounter = 4
)

// rankOfCell puts an overdraft first, then what was taken from, other amounts, states, and last counters and times.
// A value that is back where it was is a state, whatever it looks like.
func rankOfCell(l line) int {
	now, err := strconv.ParseFloat(l.Here, 64)
	was, _ := strconv.ParseFloat(l.was, 64)
	isNumber := err == nil && l.Changed // a new member has moved no amount
	isGenerated := slices.ContainsFunc(append([]string{l.Here}, l.Then...), func(v string) bool { return v == filled || v == replaced })
	isState := !isNumber && !isGenerated || l.Changed && l.Here == l.was
	return slices.Index([]bool{isNumber && now < 0, isNumber && now < was, isNumber && now > was+2, isState, isNumber, true}, true)
}

// rankOfCount puts calls and messages first, then rows with an amount, rows that the service reads again, and last those
// that seem to store an answer.
func (x *explanation) rankOfCount(l line) int {
	stored := false
	for column, value := range l.row.Values {
		isStatus := slices.ContainsFunc(x.end.Answers, func(a Answer) bool { return fmt.Sprint(a.shown()) == value })
		stored = stored || isStatus || strings.Contains(column, ".")
	}
	hasAmount, isRead := l.Added && !stored, !stored && effect.IsAmong(l.row.Table, x.end.Read)
	return slices.Index([]bool{l.row.isSent(), hasAmount && isRead, hasAmount, isRead, !stored, true}, true)
}

func (l line) before() string {
	return fmt.Sprintf("In row %s, it was %s before the requests.", l.cell.id, short(l.was))
}

func (x *explanation) wrongValue(cells []line) harm {
	at := slices.IndexFunc(cells, line.isWrong)
	if at < 0 {
		return harm{}
	}
	l := cells[at]
	switch by := x.changedBy(l); {
	case l.Here == gone && x.here.lacksRow(l.cell):
		return harm{"A row of " + l.cell.table + " was deleted", "Requests in turn keep row " + l.cell.id + "."}
	case !slices.ContainsFunc(x.then, func(s state) bool { return !s.lacksRow(l.cell) }):
		return harm{"A row of " + l.cell.table + " is still there", "Requests in turn delete row " + l.cell.id + "."}
	case !l.Changed && l.Here == Null:
		return harm{l.cell.place() + " was lost", fmt.Sprintf("In row %s, it should be %s.", l.cell.id, anyOf(l.Then))}
	case l.Here == l.was && by != "":
		return harm{
			fmt.Sprintf("%s is %s again", l.cell.place(), short(l.Here)),
			fmt.Sprintf("In row %s, it should be %s, since %s succeeded.", l.cell.id, anyOf(l.Then), by),
		}
	}
	return harm{fmt.Sprintf("%s is %s instead of %s", l.cell.place(), short(l.Here), anyOf(l.Then)), l.before()}
}

// wrongLength finds an array in an older row that has lost an entry, or has got an entry twice.
func (x *explanation) wrongLength() harm {
	var lengths []map[cell]float64 // by run
	arrays, before := map[cell]float64{}, map[cell]string{}
	for _, s := range x.states() {
		maps.Copy(before, s.before)
	}
	for _, s := range x.states() {
		left := maps.Clone(before)
		maps.DeleteFunc(left, func(at cell, _ string) bool { return s.after[at] == gone })
		maps.Copy(left, s.gained)
		lengths = append(lengths, lengthsOf(left))
		maps.Copy(arrays, lengths[len(lengths)-1])
	}
	byPlace := func(a, b cell) int { return cmp.Or(cmp.Compare(a.place(), b.place()), cmp.Compare(a.id, b.id)) }
	for _, at := range slices.SortedFunc(maps.Keys(arrays), byPlace) {
		var counts []string
		for _, ofRun := range lengths {
			counts = append(counts, fmt.Sprint(ofRun[at]))
		}
		if slices.Contains(counts[1:], counts[0]) || x.anyDeletesRow(at) {
			continue
		}
		entries := counts[0] + " entries"
		if counts[0] == "1" {
			entries = "1 entry"
		}
		return harm{
			fmt.Sprintf("%s has %s instead of %s", at.place(), entries, anyOf(counts[1:])),
			fmt.Sprintf("In row %s, it had %v before the requests.", at.id, lengthsOf(before)[at]),
		}
	}
	return harm{}
}

// lengthsOf finds the arrays among some values: files.0.name and files.1.name give 2 for files.
func lengthsOf(values map[cell]string) map[cell]float64 {
	paths := map[cell][]string{} // by row
	for at := range values {
		row := cell{table: at.table, id: at.id}
		paths[row] = append(paths[row], at.column)
	}
	lengths := map[cell]float64{}
	for row, list := range paths {
		for array, n := range delta.LengthsAmong(slices.Values(list)) {
			lengths[cell{row.table, row.id, array}] = n
		}
	}
	return lengths
}

// anyDeletesRow reports whether some run has deleted the row of a cell.
func (x *explanation) anyDeletesRow(of cell) bool {
	return slices.ContainsFunc(x.states(), func(s state) bool { return s.lacksRow(of) })
}

// lacksRow reports whether a run has deleted the row of a cell. One column alone may hold the word for that.
func (s state) lacksRow(of cell) (lacks bool) {
	for at := range s.before {
		if at.table != of.table || at.id != of.id {
			continue
		}
		if s.after[at] != gone {
			return false
		}
		lacks = true
	}
	return lacks
}

// changedBy names a request that has succeeded, and by itself gives a cell its expected value; "" if there is none.
func (x *explanation) changedBy(l line) string {
	for _, e := range x.orders.ends {
		if len(e.Order) == 1 && x.end.Answers[e.Order[0]].IsSuccess() && slices.Contains(l.Then, x.orders.state(e).value(l.cell, l.was)) {
			return x.names[e.Order[0]]
		}
	}
	return ""
}

// twoStates finds a word that two requests each change in their own way, although the first one keeps out the second.
func (x *explanation) twoStates(cells []line) harm {
	for _, l := range cells {
		states := distinct(l.Then)
		isState := len(states) == 2 && !slices.Contains(l.Then, l.was) && !number.MatchString(l.was)
		if isState && x.tooManySuccesses() != "" {
			return harm{
				fmt.Sprintf("%s became both %s and %s", l.cell.place(), states[0], states[1]),
				fmt.Sprintf("In row %s, it was %s and is now %s.", l.cell.id, short(l.was), short(l.Here)),
			}
		}
	}
	return harm{}
}

func wrongCount(counts []line) harm {
	if at := slices.IndexFunc(counts, line.isWrong); at >= 0 {
		return harm{headline: counts[at].count() + " instead of " + anyOf(counts[at].Then)}
	}
	return harm{}
}

// count says how many rows are new or deleted.
func (l line) count() string {
	switch {
	case l.row.isSent():
		return l.Here + " × " + l.row.Table
	case l.Here == "1":
		return "1 " + strings.Replace(l.What, "rows", "row", 1)
	}
	return l.Here + " " + l.What
}

// wrongNewValue finds a column whose values in the new rows are those of no serial order.
func (x *explanation) wrongNewValue(counts []line) harm {
	for _, table := range counts {
		for _, column := range slices.Sorted(maps.Keys(table.row.Values)) {
			l := x.newLine(table.row.Table+"."+column, func(s state) string { return s.newValues(table.row.Table, column) })
			if table.row.Added && l.isWrong() {
				expected := slices.DeleteFunc(l.Then, func(values string) bool { return values == "" })
				return harm{fmt.Sprintf("%s is %s instead of %s", l.What, short(l.Here), anyOf(expected)), "The requests left " + table.count() + "."}
			}
		}
	}
	return harm{}
}

func (s state) newValues(table, column string) string {
	var values []string
	for _, row := range s.counted {
		if row.Table == table && row.Added {
			values = append(values, row.Values[column])
		}
	}
	slices.Sort(values)
	return strings.Join(values, " and ")
}

// wrongTogether names a few lines of which each fits some serial order, while no order fits them all.
func (x *explanation) wrongTogether(lines []line) harm {
	var chosen []line
	for order := range x.then {
		differs := func(l line) bool { return !l.matches(l.Then[order]) }
		at := slices.IndexFunc(lines, differs)
		if at < 0 {
			return harm{}
		}
		if !slices.ContainsFunc(chosen, differs) {
			chosen = append(chosen, lines[at])
		}
	}
	slices.SortFunc(chosen, byWhat)
	var facts, rows []string
	for i, l := range chosen {
		switch {
		case l.cell == cell{}:
			facts = append(facts, "the requests left "+l.count())
			continue
		case x.here.lacksRow(l.cell):
			facts = append(facts, "a row of "+l.cell.table+" is deleted")
		case i > 0 && chosen[i-1].cell.place() == l.cell.place():
			facts = append(facts, "it is "+short(l.Here)+" in another row")
		default:
			facts = append(facts, l.cell.place()+" is "+short(l.Here))
		}
		rows = append(rows, fmt.Sprintf("Row %s of %s had %s %s.", l.cell.id, l.cell.table, l.cell.column, short(l.was)))
	}
	if len(facts) == 0 {
		return harm{}
	}
	if chosen[0].cell == (cell{}) || x.here.lacksRow(chosen[0].cell) {
		facts[0] = capitalize(facts[0])
	}
	return harm{strings.Join(facts, ", while "), strings.Join(append(rows, "No order of the requests leaves these together."), " ")}
}

// mislinked names the columns without whose generated values the rows would be those of a serial order.
func (x *explanation) mislinked() string {
	sameRows := func(o *Orders) bool {
		return slices.ContainsFunc(x.serial, func(s End) bool { return isomorphic(o.facts(x.end, nil), o.facts(s, nil)) })
	}
	if sameRows(x.orders) {
		return "the answers"
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(x.orders.places)) {
		if len(x.orders.places[name].varies) == 0 {
			continue
		}
		without := Orders{places: maps.Clone(x.orders.places)}
		without.places[name] = &place{varies: map[kind]bool{identity: true, instant: true, small: true}}
		if sameRows(&without) {
			names = append(names, name)
		}
	}
	return cmp.Or(strings.Join(names, " and "), "several columns")
}
