package serial

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// cell is a value of a row that was there before.
type cell struct{ table, id, column string }

func (c cell) place() string { return c.table + "." + c.column }

// state is how a run left the rows.
type state struct {
	before, after map[cell]string    // of rows that were there; after has only what is different
	renewed       map[cell]string    // those that got a generated value, with a word for it
	gained        map[cell]string    // the members that those rows did not have before, such as files.1.name
	counted       []Row              // new ones, and deleted ones without an id; all without their generated values
	sums          map[string]float64 // by column, against the beginning
}

// The words that stand for values.
const (
	gone     = "deleted"
	filled   = "set"
	replaced = "a new value"
)

func (o *Orders) state(e End) state {
	s := state{before: map[cell]string{}, after: map[cell]string{}, renewed: map[cell]string{}, sums: map[string]float64{}}
	s.gained = map[cell]string{}
	for _, row := range e.Rows {
		for column, value := range row.Values {
			if !row.Added && row.ID != "" {
				s.before[cell{row.Table, row.ID, column}], s.after[cell{row.Table, row.ID, column}] = value, gone
			}
			n, ok := o.amount(row.Table, column, value)
			if !ok {
				continue
			}
			if !row.Added {
				n = -n
			}
			s.sums[row.Table+"."+column] += n
		}
	}
	for _, row := range e.Rows {
		known := !row.Added && row.ID != ""
		literal := maps.Clone(row.Values)
		for column, value := range row.Values {
			at := cell{row.Table, row.ID, column}
			generated := o.generated(at.place(), value)
			if _, was := s.before[at]; was && row.Added {
				known = true
				s.update(at, value, generated)
			}
			if generated {
				literal[column] = filled
			}
		}
		if !known {
			s.counted = append(s.counted, Row{Table: row.Table, Added: row.Added, Values: literal})
			continue
		}
		for column, value := range literal {
			at := cell{row.Table, row.ID, column}
			if _, was := s.before[at]; !was {
				s.gained[at] = value
			}
		}
	}
	return s
}

func (s state) update(at cell, value string, generated bool) {
	delete(s.after, at)
	switch before := s.before[at]; {
	case value == before:
	case !generated:
		s.after[at] = value
	case before == Null:
		s.renewed[at] = filled
	case kindOf(value) == identity:
		s.renewed[at] = replaced
	}
}

// amount is the number that a value is; ok is false if it is none, or an id.
func (o *Orders) amount(table, column, value string) (n float64, ok bool) {
	n, err := strconv.ParseFloat(value, 64)
	return n, err == nil && !o.generated(table+"."+column, value) && !strings.HasSuffix(strings.ToLower(column), "id")
}

// generated says whether a value is not compared literally.
func (o *Orders) generated(name, value string) bool {
	p, k := o.places[name], kindOf(value)
	if p.isNumbered() {
		return value != Null && !p.fixed[value]
	}
	return p != nil && value != Null && p.varies[k] && (k != identity || !p.fixed[value])
}

// answer is the status of a request, with the members in which answers of that status differ.
func (x *explanation) answer(e End, request int) string {
	if !e.sent(request) {
		return notSent
	}
	own := e.Answers[request]
	var text []string
	for _, member := range slices.Sorted(maps.Keys(own.Values)) {
		value := own.Values[member]
		differs := func(other End) bool {
			return other.sent(request) && other.Answers[request].shown() == own.shown() && other.Answers[request].Values[member] != value
		}
		if value != "" && !x.orders.generated(answerPlace(request, member), value) && (differs(x.end) || slices.ContainsFunc(x.serial, differs)) {
			text = append(text, strings.TrimSpace(member+" "+value))
		}
	}
	if len(text) == 0 {
		return fmt.Sprint(own.shown())
	}
	return fmt.Sprintf("%d (%s)", own.shown(), strings.Join(text, ", "))
}

func (e End) sent(request int) bool { return e.Order == nil || slices.Contains(e.Order, request) }

// explanation compares the end of a schedule with the serial runs that it could have ended like.
type explanation struct {
	orders *Orders
	names  []string // of the requests
	end    End
	serial []End // one for each order; orders that end in the same way stand there once
	here   state
	then   []state
	lines  []line
}

// line is a line of the comparison, and the value of a row that it is about, if it is.
type line struct {
	schedule.ComparisonLine
	cell    cell
	was     string
	row     Row  // one of those that it counts
	refused bool // it is the answer to a request that may as well not have run
}

func (l line) matches(then string) bool { return then == l.Here || l.refused && then == notSent }

// notSent is the answer to a request that did not run.
const notSent = "not sent"

// Explain says how a schedule that no serial run matches differs from them. names are those of the requests.
func (o *Orders) Explain(e End, names []string) (sentence string, c schedule.Comparison) {
	harm, details, c := Describe(o, e, names)
	return strings.TrimSpace(harm + ". " + details), c
}

// Describe is Explain with the two parts of its sentence.
func Describe(o *Orders, e End, names []string) (harm, details string, c schedule.Comparison) {
	x := explanation{orders: o, names: names, end: e, here: o.state(e)}
	seen := map[string]bool{}
	for _, s := range o.ends {
		name := Name(s.Order, names)
		if seen[name] || !e.without(s.Order) {
			continue
		}
		seen[name] = true
		same := slices.IndexFunc(x.serial, func(other End) bool {
			return len(s.Order) == len(other.Order) && isomorphic(o.facts(s, s.Order), o.facts(other, s.Order))
		})
		if same >= 0 {
			c.Orders[same] += "; " + name
			continue
		}
		x.serial, x.then, c.Orders = append(x.serial, s), append(x.then, o.state(s)), append(c.Orders, name)
	}
	x.compare()
	for _, l := range x.lines {
		c.Lines = append(c.Lines, l.ComparisonLine)
	}
	c.Damage, c.Amount = x.damage()
	harm, details = x.sentence(c.Damage)
	return harm, details, c
}

// Name names a serial order by its requests.
func Name(order []int, requests []string) string {
	if len(order) == 0 {
		return "no request"
	}
	var names []string
	for _, request := range order {
		names = append(names, requests[request])
	}
	return strings.Join(names, ", then ")
}

// Difference says in what two runs differ.
func (o *Orders) Difference(a, b End, names []string) string {
	x := explanation{orders: o, names: names, end: a, serial: []End{b}, here: o.state(a), then: []state{o.state(b)}}
	x.compare()
	for _, l := range x.lines {
		if l.Differs {
			return fmt.Sprintf("%s: %s, and then %s", l.What, l.Here, l.Then[0])
		}
	}
	return "the generated values of " + x.mislinked()
}

// compare lists the answers, and everything in the rows that is not the same after all runs.
func (x *explanation) compare() {
	for request, name := range x.names {
		l := line{refused: x.end.Answers[request].Refused(), ComparisonLine: schedule.ComparisonLine{What: "answer to " + name, Here: x.answer(x.end, request)}}
		for _, s := range x.serial {
			l.Then = append(l.Then, x.answer(s, request))
		}
		x.lines = append(x.lines, l)
	}
	more := append(x.cellLines(), x.countLines(x.kindOfRow)...)
	slices.SortFunc(more, byWhat)
	for _, l := range more {
		if slices.ContainsFunc(l.Then, func(then string) bool { return then != l.Here }) {
			x.lines = append(x.lines, l)
		}
	}

	// Where no line alone differs from all orders, those are marked that differ from the nearest one.
	alone, nearest, fewest := false, 0, math.MaxInt
	for i := range x.lines {
		l := &x.lines[i]
		l.Differs = !slices.ContainsFunc(l.Then, l.matches)
		alone = alone || l.Differs
	}
	for n := range x.serial {
		differ := 0
		for _, l := range x.lines {
			if !l.matches(l.Then[n]) {
				differ++
			}
		}
		if differ < fewest {
			nearest, fewest = n, differ
		}
	}
	for i := range x.lines {
		if l := &x.lines[i]; !alone && len(x.serial) > 0 {
			l.Differs = !l.matches(l.Then[nearest])
		}
	}
}

func byWhat(a, b line) int { return strings.Compare(a.What, b.What) }

func (x *explanation) states() []state { return append([]state{x.here}, x.then...) }

// newLine reads one thing from the state of each run.
func (x *explanation) newLine(what string, read func(state) string) line {
	l := line{ComparisonLine: schedule.ComparisonLine{What: what, Here: read(x.here)}}
	for _, s := range x.then {
		l.Then = append(l.Then, read(s))
	}
	return l
}

// cellLines has a line for each value that any run has changed, or has added to an older row.
func (x *explanation) cellLines() (lines []line) {
	before, isNew := map[cell]string{}, map[cell]bool{}
	for _, s := range x.states() {
		for at, was := range s.before {
			if s.value(at, was) != was {
				before[at] = was
			}
		}
		for at := range s.gained {
			before[at], isNew[at] = Null, true
		}
	}
	for at, was := range before {
		l := x.newLine(fmt.Sprintf("%s %s: %s (was %s)", at.table, at.id, at.column, was), func(s state) string { return s.value(at, was) })
		l.cell, l.was, l.Changed = at, was, !isNew[at]
		lines = append(lines, l)
	}
	slices.SortFunc(lines, byWhat)
	return lines
}

// countLines counts the new and deleted rows of each run by their names.
func (x *explanation) countLines(name func(Row) string) (lines []line) {
	states, at := x.states(), map[string]int{}
	var counts [][]int // by line and run
	for run, s := range states {
		for _, row := range s.counted {
			what := name(row)
			if _, known := at[what]; !known {
				at[what] = len(lines)
				lines = append(lines, line{row: row, ComparisonLine: schedule.ComparisonLine{What: what, Added: x.hasAmount(row)}})
				counts = append(counts, make([]int, len(states)))
			}
			counts[at[what]][run]++
		}
	}
	for i := range lines {
		lines[i].Here = strconv.Itoa(counts[i][0])
		for _, n := range counts[i][1:] {
			lines[i].Then = append(lines[i].Then, strconv.Itoa(n))
		}
	}
	slices.SortFunc(lines, byWhat)
	return lines
}

func (r Row) isSent() bool { return r.Added && len(r.Values) == 0 }

// tableOfRow names all rows that have come to a table, or have left it.
func tableOfRow(r Row) string {
	switch {
	case r.isSent():
		return "sends of " + r.Table
	case r.Added:
		return "new rows in " + r.Table
	}
	return "deleted rows of " + r.Table
}

// kindOfRow adds the values that tell a row from others of its table.
func (x *explanation) kindOfRow(r Row) string {
	var text []string
	for _, column := range slices.Sorted(maps.Keys(r.Values)) {
		differs := func(other Row) bool { return other.Table == r.Table && other.Values[column] != r.Values[column] }
		if slices.ContainsFunc(x.states(), func(s state) bool { return slices.ContainsFunc(s.counted, differs) }) {
			text = append(text, column+" "+r.Values[column])
		}
	}
	if len(text) == 0 {
		return tableOfRow(r)
	}
	return tableOfRow(r) + " (" + strings.Join(text, ", ") + ")"
}

// hasAmount tells whether a new row has a number that is no id. Others may be notes, such as that a duplicate came.
func (x *explanation) hasAmount(r Row) bool {
	for column, value := range r.Values {
		if _, isAmount := x.orders.amount(r.Table, column, value); isAmount {
			return r.Added
		}
	}
	return false
}

func (s state) value(at cell, was string) string {
	if value, changed := s.after[at]; changed {
		return value
	}
	if value, isNew := s.gained[at]; isNew {
		return value
	}
	return cmp.Or(s.renewed[at], was)
}

func (x *explanation) damage() (d schedule.Damage, amount float64) {
	o := x.orders
	if slices.ContainsFunc(x.serial, func(s End) bool {
		sameSuccess := slices.EqualFunc(x.end.Answers, s.Answers, func(a, b Answer) bool { return a.IsSuccess() == b.IsSuccess() })
		return sameSuccess && isomorphic(o.facts(x.end, nil), o.facts(s, nil))
	}) {
		return schedule.WrongAnswers, 0
	}
	sums := maps.Clone(x.here.sums)
	for _, s := range x.then {
		for name := range s.sums {
			sums[name] = x.here.sums[name]
		}
	}
	for name, sum := range sums {
		nearest := math.Inf(1)
		for _, s := range x.then {
			nearest = min(nearest, math.Abs(s.sums[name]-sum))
		}
		if nearest > 1e-6 && len(x.then) > 0 {
			d, amount = schedule.WrongAmounts, max(amount, nearest)
		}
	}
	return max(d, schedule.WrongRows), amount
}
