package serial

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// End is how a run of requests ended.
type End struct {
	// Order lists the requests of a serial run in the order in which they ran. Other requests did not run. A schedule has none.
	Order   []int
	Answers []Answer // by request
	Rows    []Row
	Drawn   []Drawn  `json:",omitempty"`
	Read    []string `json:",omitempty"` // of a schedule: the tables that the steps of the service read

	WorkOnly bool `json:",omitempty"` // the values in answers do not count, nor the new rows of a refused request
	AnyOrder bool `json:",omitempty"` // all orders of the requests must leave the same rows
}

// Answer is what a request was answered.
type Answer struct {
	Status int // 0 for none
	Values map[string]string
	Busy   bool // the contract says that it tells the client to try again

	Received int // the status that the service sent, if it differs from Status
}

// shown is the status that the service sent.
func (a Answer) shown() int {
	if a.Received != 0 {
		return a.Received
	}
	return a.Status
}

// Row is a row that the requests have added or removed. A row with new values is both.
// One without any values stands for a call or a message.
type Row struct {
	Table  string
	ID     string // primary key; "" without one
	Added  bool
	Values map[string]string
}

// Refused says whether an answer tells the client to try again. Such a request may have lost against another one; then it must have left nothing.
func (a Answer) Refused() bool {
	return a.Busy || a.Status == 0 || a.Status >= 500 || slices.Contains([]int{409, 412, 423, 425, 429}, a.Status)
}

// IsSuccess says whether the request did what it was asked for.
func (a Answer) IsSuccess() bool { return contract.Success(a.Status) }

// Orders are the ends of serial runs.
type Orders struct {
	ends   []End
	places map[string]*place

	stamped  map[string]bool // see freeStamped
	unlinked map[string]bool // places whose generated values link no other place; see sameEnds
}

// place is a column of a table or a member of an answer.
type place struct {
	varies  map[kind]bool   // between two runs of one order
	fixed   map[string]bool // values that two runs of one order share
	undrawn bool            // a value that varies is from no sequence

	unshared []string // values that a run has, and another one of its order lacks
}

// remembered is the number of runs of one order that are kept.
const remembered = 6

// Add adds the end of a serial run.
func (o *Orders) Add(e End) {
	if o.Runs(e.Order) == remembered {
		oldest := slices.IndexFunc(o.ends, func(old End) bool { return slices.Equal(old.Order, e.Order) })
		o.ends = slices.Delete(o.ends, oldest, oldest+1)
	}
	o.ends = append(o.ends, e)
	o.places = map[string]*place{}
	for i, a := range o.ends {
		for _, b := range o.ends[:i] {
			if slices.Equal(a.Order, b.Order) {
				o.compare(a, b)
			}
		}
	}
	o.freeStamped()
}

// byPlace are the values in each place.
func (e End) byPlace() delta.Run {
	out := delta.Run{}
	for _, row := range e.Rows {
		if row.Added {
			for column, value := range row.Values {
				out[row.Table+"."+column] = append(out[row.Table+"."+column], value)
			}
		}
	}
	for request, answer := range e.Answers {
		for member, value := range answer.Values {
			name := answerPlace(request, member)
			out[name] = append(out[name], value)
		}
	}
	return out
}

func answerPlace(request int, member string) string {
	return fmt.Sprintf("answer %d.%s", request+1, member)
}

func (o *Orders) compare(one, other End) {
	ends, a, b := [2]End{one, other}, one.byPlace(), other.byPlace()
	generated := delta.Compare(a, b)
	for name := range maps.Keys(a) {
		p := o.places[name]
		if p == nil {
			p = &place{varies: map[kind]bool{}, fixed: map[string]bool{}}
			o.places[name] = p
		}
		for i, values := range [2][2][]string{{a[name], b[name]}, {b[name], a[name]}} {
			for _, value := range values[0] {
				switch k := kindOf(value); {
				case value == Null:
				case slices.Contains(generated[name], value), one.mayBeReused(value) && other.mayBeReused(value):
					p.varies[k] = true
					p.unshared = append(p.unshared, value)
					p.noteVarying(ends[i], name, value, values[1])
				default:
					p.fixed[value] = true
				}
			}
		}
	}
}

// Left names the columns, and as answers.… the members of answers, that are not compared because short values differ there between two runs of one order. The rows were the same at the beginning.
func (o *Orders) Left() (out []string) {
	for _, name := range slices.Sorted(maps.Keys(o.places)) {
		if p := o.places[name]; p.varies[small] && !p.isNumbered() {
			if table, member, _ := strings.Cut(name, "."); strings.HasPrefix(table, "answer ") {
				name = "answers." + member
			}
			out = append(out, name)
		}
	}
	return slices.Compact(out)
}

// FindVaryingRuns returns two serial runs of one order that ended differently although they began with the same rows. The service keeps something elsewhere.
func (o *Orders) FindVaryingRuns() (one, other End, found bool) {
	for i, a := range o.ends {
		for _, b := range o.ends[:i] {
			if slices.Equal(a.Order, b.Order) && !o.sameEnds(a.counted(), b.counted(), a.Order) && !o.isStray(a) && !o.isStray(b) {
				return b, a, true
			}
		}
	}
	return End{}, End{}, false
}

// counted returns the end without the values of its answers, if only its work counts.
func (e End) counted() End {
	if e.WorkOnly {
		e.Answers = slices.Clone(e.Answers)
		for i := range e.Answers {
			e.Answers[i].Values = nil
		}
	}
	return e
}

// Match finds a serial run that ended as the requests of a schedule did. Requests that were refused may be missing in it.
func (o *Orders) Match(e End) (order []int, found bool) {
	for _, serial := range o.ends {
		if e.without(serial.Order) && o.sameEnds(e, serial, serial.Order) {
			return serial.Order, true
		}
	}
	return nil, false
}

// without says whether all requests that an order leaves out were refused.
func (e End) without(order []int) bool {
	for request, answer := range e.Answers {
		if !slices.Contains(order, request) && !answer.Refused() {
			return false
		}
	}
	return true
}

// OrdersToCompare are the serial orders that a schedule has to be compared with: those of all requests, and those without some of the refused ones.
func (e End) OrdersToCompare() (orders [][]int) {
	var extend func(order []int)
	extend = func(order []int) {
		if e.without(order) {
			orders = append(orders, slices.Clone(order))
		}
		for request := range e.Answers {
			if !slices.Contains(order, request) {
				extend(append(order, request))
			}
		}
	}
	extend(nil)
	slices.SortStableFunc(orders, func(a, b []int) int { return len(b) - len(a) })
	return orders
}

// Runs is the number of runs of an order so far.
func (o *Orders) Runs(order []int) (n int) {
	for _, e := range o.ends {
		if slices.Equal(e.Order, order) {
			n++
		}
	}
	return n
}

// AllSucceed reports whether each request has succeeded in each serial run.
func (o *Orders) AllSucceed() bool {
	return !slices.ContainsFunc(o.ends, func(e End) bool {
		return slices.ContainsFunc(e.Order, func(request int) bool { return !e.Answers[request].IsSuccess() })
	})
}

// Refusal is an answer to a request that has succeeded in no serial run; 0 for others.
func (o *Orders) Refusal(request int) (status int) {
	for _, e := range o.ends {
		switch {
		case !slices.Contains(e.Order, request):
		case e.Answers[request].IsSuccess():
			return 0
		default:
			status = e.Answers[request].Status
		}
	}
	return status
}

// facts are the rows and the answers to some of the requests. A row that was changed and changed back is none.
func (o *Orders) facts(e End, requests []int) (out []fact) {
	var removed []fact
	for _, row := range e.Rows {
		f := o.fact(e, row.Table, row.Table+".", row.Values, row.Added)
		if row.Added {
			out = append(out, f)
		} else {
			removed = append(removed, f)
		}
	}
	for _, f := range removed {
		same := slices.IndexFunc(out, func(g fact) bool {
			return f.label == g.label && len(g.values) == 0 && sameNumbers(f.numbers, g.numbers)
		})
		if same >= 0 {
			out = slices.Delete(out, same, same+1)
			continue
		}
		f.label = "without " + f.label
		out = append(out, f)
	}
	for _, request := range requests {
		name := answerPlace(request, "")
		out = append(out, o.fact(e, fmt.Sprint(name, e.Answers[request].Status), name, e.Answers[request].Values, true))
	}
	return out
}

// fact states the values of a row or an answer. generated says that some of them may have been generated in this run.
func (o *Orders) fact(e End, name, prefix string, values map[string]string, generated bool) fact {
	var label strings.Builder
	label.WriteString(name)
	f := fact{}
	for _, column := range slices.Sorted(maps.Keys(values)) {
		value, k := values[column], kindOf(values[column])
		p := o.places[prefix+column]
		switch {
		case value != Null && p.isNumbered():
			fmt.Fprintf(&label, "\n%s#", column)
			f.numbers = append(f.numbers, numbered{value, e.sequencesOf(prefix+column, value)})
		case value == Null || p == nil || !p.varies[k] || k == identity && (p.fixed[value] || !generated):
			fmt.Fprintf(&label, "\n%s=%s", column, value)
		case k == identity && !p.varies[small]: // otherwise its length decides nothing
			fmt.Fprintf(&label, "\n%s", column)
			if o.unlinked[prefix+column] {
				value = prefix + column + "\n" + value
			}
			f.values = append(f.values, value)
		default:
			fmt.Fprintf(&label, "\n%s~", column)
		}
	}
	f.label = label.String()
	return f
}

// InOtherRows tells whether the rows that were there before have changed as in a serial order, but perhaps others of them: a request may take any free seat, or the
// courier whose turn it is.
func (o *Orders) InOtherRows(e End) bool {
	changes := o.changes(e)
	return slices.ContainsFunc(o.ends, func(serial End) bool { return e.without(serial.Order) && slices.Equal(changes, o.changes(serial)) })
}

// changes lists how values of rows have changed, without the rows.
func (o *Orders) changes(e End) (list []string) {
	s := o.state(e)
	for at, after := range s.after {
		before := s.before[at]
		change := before + " became " + after
		was, ok := o.amount(at.table, at.column, before)
		if is, too := o.amount(at.table, at.column, after); ok && too {
			change = fmt.Sprintf("%+.6f", is-was)
		}
		list = append(list, at.table+"."+at.column+" "+change)
	}
	slices.Sort(list)
	return list
}
