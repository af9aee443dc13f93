package serial

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// cell is a value of a row that was there before.
type cell struct{ table, id, column string }

func (c cell) row() string { return c.table + " " + c.id }

// state is how a run left the rows.
type state struct {
	before, after map[cell]string    // of rows that were there; after has only what is different
	rows          map[string]int     // new and deleted rows by their text
	sums          map[string]float64 // by column, against the beginning
	amounts       map[string]bool    // the new rows, by their text, that have a number which is no id
}

// newRows begins the text of rows that were not there before.
const newRows = "new rows in "

// sends begins the text of calls and messages.
const sends = "sends of "

// gone is the value of a deleted row.
const gone = "deleted"

func (o *Orders) state(e End) state {
	s := state{map[cell]string{}, map[cell]string{}, map[string]int{}, map[string]float64{}, map[string]bool{}}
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
		var text []string
		known, amount := !row.Added && row.ID != "", false
		for _, column := range slices.Sorted(maps.Keys(row.Values)) {
			value, at := row.Values[column], cell{row.Table, row.ID, column}
			before, was := s.before[at]
			if was && row.Added {
				known, s.after[at] = true, value
				if value == before || o.generated(row.Table+"."+column, value) {
					delete(s.after, at)
				}
			}
			if value != Null && !o.generated(row.Table+"."+column, value) {
				text = append(text, column+" "+value)
			}
			_, isAmount := o.amount(row.Table, column, value)
			amount = amount || isAmount
		}
		if !known {
			what := newRows + row.Table
			if row.Added && len(row.Values) == 0 {
				what = sends + row.Table
			} else if !row.Added {
				what = "deleted rows of " + row.Table
			}
			if len(text) > 0 {
				what += " (" + strings.Join(text, ", ") + ")"
			}
			s.rows[what]++
			s.amounts[what] = row.Added && amount
		}
	}
	return s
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

// answer is the answer to a request for people.
func (o *Orders) answer(e End, request int) string {
	if e.Order != nil && !slices.Contains(e.Order, request) {
		return notSent
	}
	var text []string
	for _, member := range slices.Sorted(maps.Keys(e.Answers[request].Values)) {
		if value := e.Answers[request].Values[member]; value != "" && !o.generated(answerPlace(request, member), value) {
			text = append(text, strings.TrimSpace(member+" "+value))
		}
	}
	return strings.TrimSpace(fmt.Sprint(e.Answers[request].shown(), " ", strings.Join(text, ", ")))
}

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
	refused bool // it is the answer to a request that may as well not have run
}

func (l line) matches(then string) bool { return then == l.Here || l.refused && then == notSent }

// notSent is the answer to a request that did not run.
const notSent = "not sent"

// Explain says how a schedule that no serial run matches differs from them. names are those of the requests.
func (o *Orders) Explain(e End, names []string) (sentence string, c schedule.Comparison) {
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
	return x.sentence(c.Damage), c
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
	return "generated values stand in other places"
}

// compare lists the answers, and everything in the rows that is not the same after all runs.
func (x *explanation) compare() {
	for request, name := range x.names {
		l := line{refused: x.end.Answers[request].Refused(), ComparisonLine: schedule.ComparisonLine{What: "answer to " + name, Here: x.orders.answer(x.end, request)}}
		for _, s := range x.serial {
			l.Then = append(l.Then, x.orders.answer(s, request))
		}
		x.lines = append(x.lines, l)
	}
	before, rows := map[cell]string{}, map[string]bool{}
	for _, s := range append(slices.Clone(x.then), x.here) {
		for at := range s.after {
			before[at] = s.before[at]
		}
		for text := range s.rows {
			rows[text] = true
		}
	}
	var more []line
	for at, was := range before {
		l := line{cell: at, was: was, ComparisonLine: schedule.ComparisonLine{What: fmt.Sprintf("%s %s: %s (was %s)", at.table, at.id, at.column, was), Here: x.here.value(at, was), Changed: true}}
		for _, s := range x.then {
			l.Then = append(l.Then, s.value(at, was))
		}
		more = append(more, l)
	}
	for text := range rows {
		l := line{ComparisonLine: schedule.ComparisonLine{What: text, Here: strconv.Itoa(x.here.rows[text]), Added: x.amounts(text)}}
		for _, s := range x.then {
			l.Then = append(l.Then, strconv.Itoa(s.rows[text]))
		}
		more = append(more, l)
	}
	slices.SortFunc(more, func(a, b line) int { return strings.Compare(a.What, b.What) })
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

// amounts tells whether a text is of new rows that have an amount. Others may be notes, such as that a duplicate came.
func (x *explanation) amounts(text string) bool {
	return x.here.amounts[text] || slices.ContainsFunc(x.then, func(s state) bool { return s.amounts[text] })
}

func (s state) value(at cell, was string) string {
	if value, changed := s.after[at]; changed {
		return value
	}
	return was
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
