package invariant

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestADifferenceIsNamedByWhatItCounts(t *testing.T) {
	orders, stock := effect.Place{Table: "orders"}, effect.Place{Table: "items", Column: "stock"}
	for want, d := range map[string]effect.Difference{
		"20 new rows in orders instead of 16":             {Place: orders, During: effect.Tested, More: true, Expected: "16", Seen: "20"},
		"Lost work: 0 new rows in orders instead of 1":    {Place: orders, During: effect.Tested, Expected: "1", Seen: "0"},
		"orders lost 1 more row":                          {Place: orders, During: effect.Tested, More: true, Existing: true, Sentence: "orders lost 1 more row."},
		"Lost work: items.stock changed by -2":            {Place: stock, During: effect.Tested, Sum: true, Sentence: "items.stock changed by -2."},
		"A duplicate changed items.stock":                 {Place: stock, During: effect.Repetition, Sum: true},
		"A duplicate caused one more message NOTIFY ship": {Place: effect.Place{Table: "NOTIFY ship"}, Store: effect.Messages, During: effect.Repetition},
	} {
		var j Judgement
		if j.violateAs(idAtMostOnce, effectViolation(d)); j.Violated[0].Harm != want || j.Violated[0].Witness != nil {
			t.Errorf("%+v, want %q", j.Violated[0], want)
		}
	}
}

func TestASchedulesViolationHasItsRowsAndIsAddedOnce(t *testing.T) {
	var all Judgement
	for _, id := range []string{"7", "9"} {
		var j Judgement
		j.violateAs(idAtMostOnce, effectViolation(effect.Difference{During: effect.Tested, Example: []effect.Example{{Table: "orders", Row: id}}}))
		all.Add(j)
	}
	if v := all.Violated; len(v) != 1 || len(v[0].Witness.Rows) != 1 || v[0].Witness.Rows[0].ID != "7" {
		t.Errorf("%+v", v)
	}
}

func TestASentenceNamesNoKeyAndNoUserThatTheFileLacks(t *testing.T) {
	in := replies(oneEndpoint(contract.Spec{}).Contract(), 2, reply{done: 5, status: 201})
	in.Contract.NoKeys, in.Contract.NoUsers = true, true
	f := findingOf(Judge(in), idAtMostOnce)
	if f.Status != result.Violated || !strings.HasPrefix(f.Violations[0].Sentence, "One operation on ") {
		t.Errorf("%+v", f)
	}
}

func TestTheAnswerOfAnotherUserIsCalledThat(t *testing.T) {
	answered := func(key string, user int64, bodies ...uint64) *scope {
		sc := &scope{name: name{key: key, user: user}, details: noDetails}
		for _, body := range bodies {
			a := attempt{op: &operation{scope: sc}, body: body, out: returned, status: 201, means: meaningOf(contract.AnswerDone)}
			sc.loose = append(sc.loose, a)
		}
		return sc
	}
	own := answered("k", 1, 10, 20)
	for want, others := range map[bool][]*scope{true: {answered("k", 2, 20)}, false: {answered("k", 2, 20), answered("other", 3, 20)}} {
		_, of := new(answerOwners).mixUp(&index{scopes: append(others, own)}, &own.loose[1], replaySource{body: 10, attempt: &own.loose[0]})
		if (of != nil) != want {
			t.Errorf("%d other scopes: %v", len(others), of)
		}
	}
}

func TestAHeadlineNamesTheWorstPlaceAndWhatElseHurts(t *testing.T) {
	rows := func(table string, store effect.Store) effect.Difference {
		return effect.Difference{Place: effect.Place{Table: table}, Store: store, Class: effect.Effect, During: effect.Tested, More: true, Expected: "16", Seen: "20"}
	}
	orders, lines, stock := rows("orders", effect.Postgres), rows("lines", effect.Postgres), rows("items", effect.Postgres)
	stock.Column, stock.Sum = "stock", true
	for want, list := range map[string][]effect.Difference{
		"":                                     {orders},
		"; 20 new rows in lines instead of 16": {orders, lines},
		"; items.stock is wrong too: 20 instead of 16 (and 1 more place)": {orders, lines, stock},
		"; 20 calls of POST /pay instead of 16 (and 2 more places)":       {orders, lines, stock, rows("POST /pay", effect.Calls)},
	} {
		if got := JudgeEffects(effect.Comparison{Differences: list}).Violated[0].Harm; got != "20 new rows in orders instead of 16"+want {
			t.Errorf("%q, want the ending %q", got, want)
		}
	}
}

func TestAHeadlineSaysWhoGotThe5xx(t *testing.T) {
	for want, sent := range map[string]int64{"The loser of a race between duplicates was answered 500": 5, "A repeated request was answered 500": 50} {
		in := pairs{status: 500, took: 60}.input()
		events := in.Events
		in.Events = func(yield func(history.Event, error) bool) {
			for e, err := range events {
				if a := e.Attempt; a.Status == 500 {
					a.SentNS = a.DoneNS - (60-sent)*ms
				}
				if !yield(e, err) {
					return
				}
			}
		}
		if f := findingOf(Judge(in), "someone-succeeds"); len(f.Violations) == 0 || f.Violations[0].Harm != want {
			t.Errorf("%+v, want %q", f, want)
		} else if seen := f.Violations[0].Seen; !strings.HasPrefix(seen, "operation 2 was answered 500") {
			t.Errorf("the failure is not told first: %s", seen)
		}
	}
}

func TestAMissingRowIsNotShownByTheRowOfAnotherRequest(t *testing.T) {
	var j Judgement
	j.violateAs(idAckedDurable, effectViolation(effect.Difference{
		Place: effect.Place{Table: "orders"}, During: effect.Tested, Expected: "1", Seen: "0", Example: []effect.Example{{Table: "orders", Row: "7"}},
	}))
	if w := j.Violated[0].Witness; w != nil {
		t.Errorf("%+v", w)
	}
}

func TestTheRowsOfALogDoNotLeadWhenAWorsePlaceIsDoubled(t *testing.T) {
	doubled := func(table string, rank int) effect.Difference {
		return effect.Difference{
			Place: effect.Place{Table: table}, Class: effect.Effect, During: effect.Tested, More: true, Expected: "1", Seen: "2", Rank: rank,
			Example: []effect.Example{{Table: table, Row: "1"}},
		}
	}
	asked := doubled("orders", 0)
	asked.Class = effect.Ambiguous
	row := orderRow(&evidence.Order{ID: "7", Columns: map[string]string{"id": "7", "key": "k", "table": "log"}, Values: map[string]string{"n": "7"}})
	if row.In != "log" || row.Fields["n"] != "7" || len(row.Fields) != 1 || listIDs(rowsOf(row, row)) != "rows 7 and 7 of log" {
		t.Errorf("%+v", row)
	}
	for want, c := range map[string]struct {
		table string
		found []effect.Difference
	}{
		"2 new rows in orders instead of 1; 2 new rows in log instead of 1":        {"orders", []effect.Difference{doubled("orders", 0), doubled("log", 6)}},
		"One operation was saved 2 times in log; 2 new rows in notes instead of 1": {"log", []effect.Difference{doubled("notes", 6), doubled("log", 6)}},
		"One operation was saved 2 times in log":                                   {"log", []effect.Difference{asked, doubled("log", 6)}},
	} {
		if v := withWorstPlace(violation{Harm: harmOfExecutions(2, row), Rows: rowsOf(row)}, c.found); v.Harm != want || v.Rows[0].In != c.table {
			t.Errorf("%+v, want %q", v, want)
		}
	}
}

func TestASuccessWithoutItsRowsIsCalledLost(t *testing.T) {
	f := findingOf(Judge(replies(oneEndpoint(contract.Spec{}).Contract(), 0, reply{done: 5, status: 201})), idAckedDurable)
	if len(f.Violations) == 0 || f.Violations[0].Harm != "A request was answered 201, but its work was lost" {
		t.Errorf("%+v", f)
	}
}

func TestAWrongStateLeadsSpareRowsAndKeepsTheNamesOfTheHarms(t *testing.T) {
	const open = `baskets.status is "open" instead of "ordered"`
	state := effect.Difference{
		Place: effect.Place{Table: "baskets", Column: "status"}, Class: effect.Effect, During: effect.Tested, Existing: true, Headline: open, Rank: 2,
	}
	spare := effect.Difference{
		Place: effect.Place{Table: "addresses"}, Class: effect.Effect, During: effect.Tested, More: true, Expected: "1", Seen: "2", Rank: 4,
	}
	paid := spare
	paid.Carries = true
	for want, doubled := range map[string]effect.Difference{open + "; 2 new rows in addresses instead of 1": spare, "2 new rows in addresses instead of 1": paid} {
		got := JudgeEffects(effect.Comparison{Differences: []effect.Difference{state, doubled}}).Violated
		if got[0].Harm != want || got[0].Invariant != idAtMostOnce || got[0].Harms != "doubled addresses" || got[1].Harms != "lost baskets.status" {
			t.Errorf("want %s: %+v", want, got)
		}
	}
}

func TestOnlyAnAmountOfTheWorkLeadsTheRowsOfAKeyWithoutConfirmation(t *testing.T) {
	log := effect.Difference{
		Place: effect.Place{Table: "log"}, Class: effect.Effect, During: effect.Tested, More: true, Usual: true, Main: true, Expected: "1", Seen: "2", Rank: 3,
	}
	notes, credit := log, log
	notes.Table, notes.Rank = "notes", 1
	credit.Place, credit.Sum, credit.Rank, credit.Sentence = effect.Place{Table: "users", Column: "credit"}, true, 1, "users.credit changed by 1000."
	for want, worst := range map[string]effect.Difference{"users.credit changed by 1000; 2 new rows in log instead of 1": credit, "saved twice": notes} {
		keyed := violation{Harm: "saved twice", Harms: "doubled log", Rows: []history.Row{{In: "log"}}}
		if v := withDoubledAmount(keyed, []effect.Difference{worst, log}); v.Harm != want || v.Harms != keyed.Harms {
			t.Errorf("%+v, want %q", v, want)
		}
	}
}
