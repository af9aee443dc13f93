package record

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// visit is a request with the statements that it causes. Each finds a row, and a success adds a row to follows.
type visit struct {
	path, body, answer string
	status             int
	sql                []string
}

func stateWith(row string) *userdata.State {
	rows := store.State{}
	rows.Change("rows", []store.Entry{{Key: "1", Value: row}})
	return &userdata.State{Stores: []userdata.StoreState{{State: rows}}}
}

func recordVisits(t *testing.T, visits ...visit) Recording {
	s := &fakeStores{stores: stateWith("1 admin 2 soh 3 sago 4 dim").Stores}
	r := newRecorder(s, Names{})
	r.firstWords.state = stateWith("1 admin")
	for _, v := range visits {
		var log statementLog
		log.begin()
		for _, sql := range v.sql {
			form, _, _ := strings.Cut(sql, "'")
			sent := &step.Step{SQL: sql, Form: form}
			log.Decide(t.Context(), sent)
			log.Ended(sent, step.Outcome{Rows: 1, Wrote: !strings.HasPrefix(sql, "select")})
		}
		s.changes, s.sent = []effect.Change{{Table: "follows", New: []byte("{}")}}, log.read()
		r.begin(t.Context(), Request{Method: "POST", Path: v.path, Body: []byte(v.body)})(answer{status: v.status, body: []byte(v.answer)})
	}
	return r.result()
}

func asksFor(name string) []string {
	return []string{"select id from users where name = '" + name + "' limit 1"}
}

func TestAWordByWhichARowIsFoundNamesNoRoute(t *testing.T) {
	visits := []visit{
		{path: "/profiles/dim/follow", status: 401},
		{path: "/profiles/soh/follow", status: 200, sql: asksFor("soh"), answer: `{"username": "soh"}`},
		{path: "/profiles/sago/follow", status: 200, sql: asksFor("sago")},
		{path: "/profiles/zed/follow", status: 422, sql: asksFor("zed")},
		{path: "/profiles/all/follow", status: 401},
	}
	for range 2 {
		got := recordVisits(t, visits...)
		want := []string{"POST /profiles/{id}/follow ", "POST /profiles/all/follow is needed: true"}
		if !slices.Equal(outcome(got), want) || got.Kept[0].Equal != 1 {
			t.Errorf("%q", outcome(got))
		}
		slices.Reverse(visits)
	}
}

func TestAConstantOfTheCodeStaysInTheNameOfItsRoute(t *testing.T) {
	for want, v := range map[string]visit{
		"POST /api/admin/products": {path: "/api/admin/products", sql: asksFor("admin")},
		"POST /api/user":           {path: "/api/user", sql: asksFor("user")},
		"POST /posts/{id}/like":    {path: "/posts/7/like", sql: []string{"select 1 from votes where post = 7 and kind = 'like'"}},
		"POST /cart/paid":          {path: "/cart/paid", sql: []string{"update orders set state = 'paid'"}},
		"POST /api/checkout": {
			path: "/api/checkout", body: "key=k-81", sql: []string{"select 1 from keys where scope = 'checkout' and key = 'k-81'"},
		},
	} {
		v.status = 200
		if got := namesOf(recordVisits(t, v).Kept); !slices.Equal(got, []string{want}) {
			t.Errorf("%q, want %s", got, want)
		}
	}
}

func TestPathsWithDataEachGetATestIfTheirStatementsDiffer(t *testing.T) {
	got := recordVisits(t,
		visit{path: "/plans/soh", status: 200, sql: asksFor("soh")},
		visit{path: "/plans/sago", status: 200, sql: append(asksFor("sago"), "select key from locks")})
	if names := namesOf(got.Kept); len(names) != 2 || !strings.HasPrefix(names[0], "POST /plans/{id} (variant") {
		t.Errorf("%q", names)
	}
}

func TestAWordByWhichARowIsFoundNamesNoOperation(t *testing.T) {
	got := recordVisits(t,
		visit{path: "/a", body: `{}`, status: 200},
		visit{path: "/a", body: `{"friends": ["soh"]}`, status: 200, sql: asksFor("soh")},
		visit{path: "/a", body: `{"friends": ["sago"]}`, status: 200, sql: asksFor("sago")})
	if names := namesOf(got.Kept); !slices.Equal(names, []string{"POST /a (plain)", "POST /a with friends"}) {
		t.Errorf("%q", names)
	}
}

func TestTheValuesOfACommandLeaveOutItsMembers(t *testing.T) {
	got := valuesIn(&step.Step{Object: "users", Full: `find users {"name":"soh","tags":{"$in":["a","b"]}}`})
	if !slices.Equal(got, []string{"soh", "a", "b"}) {
		t.Errorf("%q", got)
	}
}
