package serial

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// ended reads changes such as "seats 4 state free>held", and new rows such as "fees + cents 5". now stands for a time.
func ended(run int, order []int, statuses [2]int, changes ...string) End {
	e := End{Order: order}
	for _, status := range statuses {
		e.Answers = append(e.Answers, Answer{Status: status, Values: map[string]string{"shop": "north"}})
	}
	for _, change := range changes {
		f := strings.Fields(strings.ReplaceAll(change, "now", fmt.Sprintf("2026-01-01T10:00:%02dZ", run)))
		was, is, updated := strings.Cut(f[3], ">")
		if !updated {
			e.Rows = append(e.Rows, Row{f[0], "", true, map[string]string{f[2]: was, "shop": "north"}})
			continue
		}
		e.Rows = append(e.Rows, Row{f[0], f[1], false, map[string]string{"id": f[1], f[2]: was}})
		if is != "" {
			e.Rows = append(e.Rows, Row{f[0], f[1], true, map[string]string{"id": f[1], f[2]: is}})
		}
	}
	return e
}

func TestTheHarmIsTheWorstValueAndNoLineShowsWhatAllRunsShare(t *testing.T) {
	for want, c := range map[string]struct{ first, second, here string }{
		"purses.cents is -20 instead of 10": {
			"purses 1 cents 0>30, purses 2 cents 40>10", "purses 1 cents 0>30, purses 2 cents 40>10", "purses 1 cents 0>60, purses 2 cents 40>-20",
		},
		"users.banned_at is empty again":                             {"users 1 banned_at null>now", "users 1 banned_at null>now", "users 1 banned_at null>null"},
		"seats.state became both held and sold":                      {"seats 4 state free>held", "seats 4 state free>sold", "seats 4 state free>sold, fees + cents 5"},
		"keys.text is a text of 60 characters instead of b":          {"keys 1 text a>b", "keys 1 text a>b", "keys 1 text a>" + strings.Repeat("s", 60)},
		"2 new rows in fees instead of 1":                            {"fees + cents 5", "fees + cents 7", "fees + cents 5, fees + cents 7"},
		"2 new rows in votes instead of 1":                           {"polls 1 v 0>1, votes + n 5", "polls 1 v 0>1, votes + n 5", "polls 1 v 0>2, votes + n 5, votes + n 5"},
		"carts.state is 1 again":                                     {"carts 1 state 1>2", "carts 1 state 1>2", "carts 1 state 1>1, places + town x"},
		"fees.cents is 6 instead of 5 or 7":                          {"fees + cents 5", "fees + cents 7", "fees + cents 6"},
		"A row of carts is still there":                              {"carts 1 n 1>", "carts 1 n 1>", "carts 1 n 1>2"},
		"posts.state is deleted instead of live":                     {"posts 1 state new>live", "posts 1 state new>live", "posts 1 state new>deleted"},
		"staff.awake is no, while it is no in another row":           {"staff 1 awake yes>no", "staff 2 awake yes>no", "staff 1 awake yes>no, staff 2 awake yes>no"},
		"bars.open is no, while the requests left 1 new row in tabs": {"bars 1 open yes>no", "tabs + n 1", "bars 1 open yes>no, tabs + n 1"},
	} {
		var o Orders
		for run := range 2 {
			o.Add(ended(run, []int{0, 1}, [2]int{200, 400}, strings.Split(c.first, ", ")...))
			o.Add(ended(run, []int{1, 0}, [2]int{400, 200}, strings.Split(c.second, ", ")...))
			o.Add(ended(run, []int{0}, [2]int{200, 0}, strings.Split(c.first, ", ")...))
		}
		got, sentence, compared := Describe(&o, ended(9, nil, [2]int{200, 200}, strings.Split(c.here, ", ")...), []string{"a", "b"})
		if got != want || !strings.HasSuffix(sentence, "one gets 400.") || strings.Contains(fmt.Sprint(compared.Lines), "north") {
			t.Errorf("want %s\ngot  %s\n%v", want, sentence, compared.Lines)
		}
	}
}

func TestAWrongReferenceNamesItsColumn(t *testing.T) {
	e := order(0, 1, 60)
	e.Order = nil
	e.Rows[1].Values["order"] = e.Rows[2].Values["id"]
	got, _, _ := Describe(learned(), e, []string{"a", "b"})
	if !slices.Contains(strings.Fields(got), "lines.order") {
		t.Error(got)
	}
}

func TestTheHarmInADocumentLeadsAndNotItsVersion(t *testing.T) {
	for want, c := range map[string]struct{ before, first, second, here string }{
		"posts.doc has 2 entries instead of 1": {`[], "_v": 0`, `[{"stars": 5}], "_v": 1`, `[{"stars": 5}], "_v": 1`, `[{"stars": 5}, {"stars": 5}], "_v": 2`},
		"posts.doc has 1 entry instead of 2":   {`null`, `["a", "b"]`, `["b", "a"]`, `["b"]`},
		"posts.doc.a was lost":                 {`{}`, `{"a": "x", "b": "y"}`, `{"a": "x", "b": "y"}`, `{"b": "y"}`},
	} {
		end := func(order []int, doc string) End {
			values := func(doc string) map[string]string { return Values([]byte(`{"id": 1, "doc": `+doc+`}`), nil) }
			e := ended(0, order, [2]int{200, 200})
			e.Rows = []Row{{"posts", "1", false, values(c.before)}, {"posts", "1", true, values(doc)}}
			return e
		}
		var o Orders
		o.Add(end([]int{0, 1}, c.first))
		o.Add(end([]int{1, 0}, c.second))
		got, _, compared := Describe(&o, end(nil, c.here), []string{"a", "b"})
		if got != want || !strings.Contains(fmt.Sprint(compared.Lines), "posts 1: doc.") {
			t.Errorf("want %s\ngot  %s\n%v", want, got, compared.Lines)
		}
	}
}

func TestRowsThatTheServiceReadsLeadThoseOfALog(t *testing.T) {
	once := []string{"activity + what in", "shifts + note early"}
	var o Orders
	o.Add(ended(0, []int{0, 1}, [2]int{200, 200}, once...))
	e := ended(1, nil, [2]int{200, 200}, slices.Concat(once, once)...)
	e.Read = []string{"public.shifts"}
	if got, _, _ := Describe(&o, e, []string{"a", "b"}); got != "2 new rows in shifts instead of 1" {
		t.Error(got)
	}
}

func TestAnswersThatDoNotFitTheRowsSayWhatHappened(t *testing.T) {
	const deleted = "users 1 name ann>"
	var o Orders
	o.Add(ended(0, []int{0, 1}, [2]int{200, 204}, deleted, "edits + name bea"))
	o.Add(ended(0, []int{1, 0}, [2]int{404, 204}, deleted))
	o.Add(ended(0, []int{1}, [2]int{0, 204}, deleted))
	got, details, _ := Describe(&o, ended(0, nil, [2]int{200, 204}, deleted), []string{"PUT /user", "DELETE /user"})
	if got != "PUT /user was answered 200, although DELETE /user had deleted the row of users" || !strings.Contains(details, "it gets 404") {
		t.Error(got, details)
	}
}
