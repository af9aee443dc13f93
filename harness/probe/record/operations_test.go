package record

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// deed is a request to one path with what it does. A statement that begins with "insert" writes.
type deed struct {
	query, body, old, now string
	header                http.Header
	sql                   []string
}

func recordDeeds(t *testing.T, deeds ...deed) Recording {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	for _, d := range deeds {
		var log statementLog
		log.begin()
		for _, sql := range d.sql {
			log.Ended(&step.Step{SQL: sql, Form: sql}, step.Outcome{Wrote: strings.HasPrefix(sql, "insert")})
		}
		change := effect.Change{Store: effect.Postgres, Table: "ledger", New: []byte(cmp.Or(d.now, "{}"))}
		if d.old != "" {
			change.Old = []byte(d.old)
		}
		s.changes, s.sent = []effect.Change{change}, log.read()
		r.begin(t.Context(), Request{Method: "POST", Path: "/a" + d.query, Header: d.header, Body: []byte(d.body)})(answer{status: 200})
	}
	return r.result()
}

func TestOperationsOnOnePathGetTheSameNamesInEachOrder(t *testing.T) {
	insert, guarded := []string{"insert into ledger values (?)"}, []string{"insert into ledger values (?) on conflict do nothing"}
	checked := append([]string{"select key from ledger"}, insert...)
	action := func(digit string) http.Header { return http.Header{"Next-Action": {strings.Repeat(digit, 42)}} }
	for want, pair := range map[string][2]deed{
		"topUp|refund": {
			{body: `{"query": "mutation($c: Int! = 1) { a: topUp(in: {note: \"}\"}) @live { id } }"}`},
			{body: `{"operationName": "B", "query": "fragment F on T { id } query A { me } mutation B { refund { ...F } }"}`},
		},
		"pay|void":                            {{body: `{"jsonrpc": "2.0", "method": "pay"}`}, {body: `[{"jsonrpc": "2.0", "method": "void"}]`}},
		"add|drop":                            {{query: "?/add"}, {query: "?/drop"}},
		"save|send":                           {{body: "intent=save"}, {body: "intent=send"}},
		"action-11111111|action-22222222":     {{header: action("1")}, {header: action("2")}},
		"in|out":                              {{body: "way=in", sql: checked}, {body: "way=out", sql: insert}},
		"fee|tip":                             {{body: "kind=fee", now: `{"kind": "fee"}`, sql: checked}, {body: "kind=tip", now: `{"kind": "tip"}`, sql: insert}},
		"with give|with take":                 {{body: "give=", sql: checked}, {body: "take=", sql: insert}},
		"t=1|t=2":                             {{body: "t=1", sql: guarded}, {body: "t=2", sql: insert}},
		"(variant 1)|(variant 2)":             {{sql: insert}, {sql: guarded}},
		"(raises ledger.n)|(lowers ledger.n)": {{old: `{"n": 50}`, now: `{"n": 55}`}, {old: `{"n": 55}`, now: `{"n": 50}`}},
		"(raises ledger.cents)|(lowers ledger.cents)": {{now: `{"cents": 5}`}, {now: `{"cents": -5}`}},
	} {
		forward, backward := namesOf(recordDeeds(t, pair[0], pair[1]).Kept), namesOf(recordDeeds(t, pair[1], pair[0]).Kept)
		slices.Reverse(backward)
		if got := strings.ReplaceAll(strings.Join(forward, "|"), "POST /a ", ""); got != want || !slices.Equal(forward, backward) {
			t.Errorf("got %q, and in the other order %q, want %s", forward, backward, want)
		}
	}
}

func TestOtherDataMakeNoOtherOperation(t *testing.T) {
	for name, pair := range map[string][2]deed{
		"a stored type": {{body: "type=vip", now: `{"type": "vip"}`}, {body: "type=child", now: `{"type": "child"}`}},
		"more rows":     {{sql: []string{"insert into ledger values ($1)"}}, {sql: []string{"insert into ledger values ($1), (NULL)"}}},
		"a poll beside": {{body: "password=first"}, {body: "password=second", sql: []string{"select id from jobs"}}},
		"a set price":   {{body: "n=900", old: `{"n": 800}`, now: `{"n": 900}`}, {body: "n=700", old: `{"n": 900}`, now: `{"n": 700}`}},
	} {
		if got := recordDeeds(t, pair[:]...); !slices.Equal(namesOf(got.Kept), []string{"POST /a"}) || got.Kept[0].Equal != 1 {
			t.Errorf("%s: %q", name, outcome(got))
		}
	}
}

func TestVariantsPastTheBoundAreNamed(t *testing.T) {
	var deeds []deed
	for i := range mostVariants + 1 {
		column := strings.Repeat("c", i+1)
		deeds = append(deeds, deed{body: column + "=", sql: []string{"insert into ledger " + column}})
	}
	if got := outcome(recordDeeds(t, deeds...))[mostVariants:]; !slices.Equal(got, []string{"POST /a (further requests) is needed: true"}) {
		t.Errorf("%q", got)
	}
}

func TestAKeptOperationHidesNoOtherOfItsRoute(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	mutation := func(name string) string { return `{"query": "mutation { ` + name + ` }"}` }
	s.send(t, r, "/a", mutation("pay"), 200, "ledger")
	s.send(t, r, "/a", strings.Repeat("\xff", largestRequest+1), 200, "photos")
	s.send(t, r, "/a", mutation("late"), 200)
	s.send(t, r, "/a", mutation("refused"), 403)
	s.send(t, r, "/a", `{"query": "{ me }"}`, 200)
	s.send(t, r, "/a", `{"type": "nonsense"}`, 400)
	failing := Request{Method: "POST", Path: "/a", Body: []byte(mutation("failing"))}
	r.begin(t.Context(), failing)(answer{status: 200, body: []byte(`{"errors": [{}]}`)})
	want := []string{
		"POST /a pay " + mutation("pay"), "POST /a late is quiet: 200", "POST /a (further requests) is needed: true",
		"POST /a failing is needed: true", "POST /a nonsense is needed: false", "POST /a refused is needed: true",
	}
	if got := outcome(r.result()); !slices.Equal(got, want) {
		t.Errorf("got %.80q\nwant %q", got, want)
	}
}

func TestSocketIOIsNeededOnlyIfAnEventWrites(t *testing.T) {
	const path = "/socket.io/?EIO=4&transport=polling&sid=a"
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	s.send(t, r, path, "40", 200)
	s.send(t, r, "GET "+path, "", 200, "orders")
	if got := outcome(r.result()); len(got) > 0 {
		t.Errorf("%q", got)
	}
	s.send(t, r, path, `42["buy"]`, 200, "orders")
	s.send(t, r, path, `42["look"]`, 200)
	if got := outcome(r.result()); !slices.Equal(got, []string{"POST /socket.io is needed: true"}) {
		t.Errorf("%q", got)
	}
}

func TestAPageThatReadsByPOSTWaitsAtMostOnce(t *testing.T) {
	for body, want := range map[string]int{`{"query": "query { me }"}`: 0, `{"page": 1}`: 1} {
		s := &fakeStores{sent: statements{all: []string{"select"}}}
		r := newRecorder(s, Names{})
		for range 5 {
			r.begin(t.Context(), Request{Method: "POST", Path: "/a", Body: []byte(body), click: &click{}})(answer{status: 200})
		}
		if s.waits != want {
			t.Errorf("%s has waited %d times", body, s.waits)
		}
	}
}
