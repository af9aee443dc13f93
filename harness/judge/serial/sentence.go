package serial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// sentence says what went wrong: the harm first, and then what that leaves out.
func (x *explanation) sentence(damage schedule.Damage) (headline, details string) {
	var h harm
	answers := x.tooManySuccesses()
	if damage > schedule.WrongAnswers {
		h = x.harmToData()
		if rest, refusal := x.withoutRefused(); len(rest.serial) > 0 {
			h, answers = cmp.Or(rest.harmToData(), h), refusal
		}
	}
	if h == (harm{}) {
		h = x.wrongAnswers()
	}
	if h == (harm{}) {
		h = harm{"Generated values are mixed up in " + x.mislinked(), "Values that are equal after requests in turn differ here, or the reverse."}
	}
	return h.headline, strings.Join(strings.Fields(h.details+" "+answers), " ")
}

// tooManySuccesses is "" unless all requests have succeeded, which they do in no serial order.
func (x *explanation) tooManySuccesses() string {
	failed := func(a Answer) bool { return !a.IsSuccess() }
	if len(x.serial) == 0 || slices.ContainsFunc(x.end.Answers, failed) {
		return ""
	}
	var refusals []string
	for _, s := range x.serial {
		at := slices.IndexFunc(s.Answers, failed)
		if at < 0 {
			return ""
		}
		refusals = append(refusals, fmt.Sprint(s.Answers[at].shown()))
	}
	all := "Both"
	if len(x.names) > 2 {
		all = "All"
	}
	return fmt.Sprintf("%s requests succeeded; sent in turn, one gets %s.", all, anyOf(refusals))
}

// withoutRefused keeps the serial orders that leave out all refused requests. There are none if no request was refused.
func (x *explanation) withoutRefused() (rest explanation, refusal string) {
	first := slices.IndexFunc(x.end.Answers, Answer.Refused)
	if first < 0 {
		return rest, ""
	}
	rest = explanation{orders: x.orders, names: x.names, end: x.end, here: x.here}
	for i, s := range x.serial {
		if !slices.ContainsFunc(s.Order, func(request int) bool { return x.end.Answers[request].Refused() }) {
			rest.serial, rest.then = append(rest.serial, s), append(rest.then, x.then[i])
		}
	}
	return rest, fmt.Sprintf("%s was answered %d, so it must change nothing.", capitalize(x.names[first]), x.end.Answers[first].shown())
}

// wrongAnswers names an answer that no order gives, or else all of them if they do not fit together.
func (x *explanation) wrongAnswers() harm {
	var all []string
	for i, l := range x.lines[:len(x.names)] {
		if l.isWrong() {
			return harm{headline: fmt.Sprintf("%s was answered %s instead of %s", capitalize(x.names[i]), l.Here, strings.Join(schedule.AddNew(nil, l.Then...), " or "))}
		}
		all = append(all, l.Here)
	}
	if !slices.ContainsFunc(x.lines, func(l line) bool { return l.Differs }) {
		return harm{}
	}
	together := harm{"No order of the requests is answered " + strings.Join(all, " and ") + " and leaves these rows", ""}
	return cmp.Or(x.answerAgainstRows(), together)
}

// answerAgainstRows names the request whose answer does not fit the serial order that leaves the same rows.
func (x *explanation) answerAgainstRows() harm {
	answers, rows := x.lines[:len(x.names)], x.lines[len(x.names):]
	for n, s := range x.serial {
		differs := func(l line) bool { return !l.matches(l.Then[n]) }
		request := slices.IndexFunc(answers, differs)
		turn := slices.Index(s.Order, request)
		if turn < 1 || slices.ContainsFunc(rows, differs) {
			continue
		}
		earlier := Name(s.Order[:turn], x.names)
		did := "the rows show that " + earlier + " came first"
		if table := x.tableOfDeletedRow(s.Order[:turn]); table != "" {
			did = earlier + " had deleted the row of " + table
		}
		return harm{
			fmt.Sprintf("%s was answered %s, although %s", capitalize(x.names[request]), answers[request].Here, did),
			fmt.Sprintf("Sent after %s, it gets %s.", earlier, answers[request].Then[n]),
		}
	}
	return harm{}
}

// tableOfDeletedRow names the tables of which some requests in turn delete a row that the schedule has deleted too.
func (x *explanation) tableOfDeletedRow(order []int) string {
	var tables []string
	for _, e := range x.orders.ends {
		if !slices.Equal(e.Order, order) {
			continue
		}
		s := x.orders.state(e)
		for at := range s.before {
			if !slices.Contains(tables, at.table) && s.lacksRow(at) && x.here.lacksRow(at) {
				tables = append(tables, at.table)
			}
		}
	}
	slices.Sort(tables)
	return strings.Join(tables, " and ")
}

// short is a value in a sentence. It cuts none, since a part of a secret would not be redacted.
func short(value string) string {
	const longest = 48
	switch letters := []rune(value); {
	case value == Null:
		return "empty"
	case value == "":
		return `""`
	case len(letters) > longest:
		return fmt.Sprintf("a text of %d characters", len(letters))
	}
	return value
}

// distinct lists values for a sentence, each once.
func distinct(values []string) (list []string) {
	for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
		list = append(list, short(value))
	}
	return list
}

func anyOf(values []string) string { return strings.Join(distinct(values), " or ") }

func capitalize(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
