package record

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

func TestARouteIsNamedWithoutItsIds(t *testing.T) {
	n := Names{Base: "/api", Documented: []string{"POST /cards/{card}", "POST /cards/default"}}
	n.learn(Request{}, answer{body: []byte(`{"slug": "jazz-night", "status": "cancel"}`)})
	for path, want := range map[string]string{
		"/v1/invoices/7/pay?now=1":   "POST /v1/invoices/{id}/pay",
		"/orders/ord_x97/":           "POST /orders/{id}",
		"/events/jazz-night/cancel":  "POST /events/{id}/cancel",
		"/oauth2/token":              "POST /oauth2/token",
		"/users/ann@example.com/ban": "POST /users/{id}/ban",
		"/":                          "POST /",
		"/api/cards/gold":            "POST /cards/{card}",
		"/api/cards/default":         "POST /cards/default",
	} {
		if got := n.of(Request{Method: "POST", Path: path}); got != want {
			t.Errorf("%s is %s, want %s", path, got, want)
		}
	}
}

// fakeStores show the changes that a test has set.
type fakeStores struct {
	changes []effect.Change
	size    int
	stores  []userdata.StoreState
	late    map[int][]effect.Change // by the number of the wait that shows them
	sent    statements
	waits   int // for a late write
}

func (s *fakeStores) statements() statements { return s.sent }

func (s *fakeStores) watch(context.Context) (*userdata.State, func(bool) []effect.Change, error) {
	const mebibyte = 1 << 20
	files := store.State{}
	files.Change("file", slices.Repeat([]store.Entry{{Value: strings.Repeat(" ", min(s.size, mebibyte))}}, s.size/mebibyte))
	return &userdata.State{Stores: s.stores, Folders: map[string]store.State{".": files}}, func(wait bool) []effect.Change {
		if wait {
			s.waits++
		}
		if late := s.late[s.waits]; wait && late != nil {
			return late
		}
		return s.changes
	}, nil
}

func (s *fakeStores) send(t *testing.T, r *recorder, path, body string, status int, tables ...string) {
	s.changes = nil
	for _, table := range tables {
		s.changes = append(s.changes, effect.Change{Table: table, New: []byte("{}")})
	}
	method := "POST"
	if rest, is := strings.CutPrefix(path, "GET "); is {
		method, path = "GET", rest
	}
	r.begin(t.Context(), Request{Method: method, Path: path, Body: []byte(body)})(answer{status: status})
}

func outcome(r Recording) (lines []string) {
	for _, k := range r.Kept {
		lines = append(lines, k.Name+" "+string(k.Body))
	}
	for _, k := range r.Quiet {
		lines = append(lines, fmt.Sprint(k.Name, " is quiet: ", k.Status))
	}
	for _, m := range r.Missed {
		lines = append(lines, fmt.Sprint(m.Name, " is needed: ", !m.Reads))
	}
	return lines
}

func TestOneSuccessIsKeptForEachKindOfChange(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{Documented: []string{"POST /never", "POST /events"}})
	s.send(t, r, "/events", `{"type": "paid"}`, 400)
	s.send(t, r, "/events", `{"type": "paid", "id": 1}`, 200, "payments")
	s.send(t, r, "/events", `{"type": "paid", "id": 2}`, 200, "payments", "noise")
	s.send(t, r, "/events", `{"type": "settled"}`, 200, "payments")
	s.send(t, r, "/events", `{"type": "refunded"}`, 200, "refunds")
	s.send(t, r, "/search", `{}`, 200)
	s.send(t, r, "/typo", `{}`, 404)
	s.send(t, r, "/admin", `{}`, 401)
	want := []string{
		`POST /events paid {"type": "paid", "id": 1}`, `POST /events settled {"type": "settled"}`, `POST /events refunded {"type": "refunded"}`,
		"POST /search is quiet: 200", "POST /never is needed: true", "POST /admin is needed: true", "POST /typo is needed: false",
	}
	if got := outcome(r.result()); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestFewerTablesAndAGETWithChangesOfItsOwnAreKept(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	s.send(t, r, "/events/17", `{"type": "failed"}`, 200, "payouts", "ledger")
	s.send(t, r, "/events/18", `{"type": "deposit"}`, 200, "ledger")
	s.send(t, r, "/events/absent", `{}`, 404)
	s.send(t, r, "GET /health", "", 200)
	s.send(t, r, "GET /buy/cup", "", 200, "items")
	s.send(t, r, "GET /buy/pen", "", 200, "items")
	want := []string{`POST /events/{id} failed {"type": "failed"}`, `POST /events/{id} deposit {"type": "deposit"}`, "GET /buy/cup "}
	if got := outcome(r.result()); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestARouteWithoutAChangeKeepsTheRequestThatPromisesMost(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	s.send(t, r, "/exports", `{"dry": true}`, 200)
	s.send(t, r, "/exports", `{}`, 202)
	s.send(t, r, "/imports", `{"kind": "empty"}`, 202)
	s.send(t, r, "/imports", `{"kind": "full"}`, 202, "rows")
	want := []string{`POST /imports {"kind": "full"}`, "POST /exports is quiet: 202", "POST /imports empty is quiet: 202"}
	if got := outcome(r.result()); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestARecordingPastItsLimitSaysSo(t *testing.T) {
	s := &fakeStores{size: mostBytes * 3 / 4}
	r := newRecorder(s, Names{})
	s.send(t, r, "/first", "", 200, "a")
	s.send(t, r, "/second", "", 200, "b")
	if got := r.result(); !strings.Contains(got.Full, "512 MiB") || !slices.Equal(outcome(got), []string{"POST /first ", "POST /second is needed: true"}) {
		t.Errorf("%q, %q", got.Full, outcome(got))
	}
}

// The handler calls a mock of the same suite, through the relay, while it has the turn.
func TestARequestThatAnotherOneWaitsForPassesUnchanged(t *testing.T) {
	r := newRecorder(&fakeStores{changes: []effect.Change{{Table: "orders"}}}, Names{})
	relay := newRelay(r.begin)
	defer relay.stop()
	var server *httptest.Server
	client := clientOf(relay, func() string { return server.Listener.Addr().String() })
	post := func(path string) string {
		req, _ := http.NewRequest("POST", "http://shop.test"+path, strings.NewReader("body"))
		req.Header.Set("X-Forwarded-For", "192.0.2.1")
		answer, err := client.Do(req)
		if err != nil {
			return err.Error()
		}
		defer answer.Body.Close()
		text, _ := io.ReadAll(answer.Body)
		return string(text)
	}
	server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		body, _ := io.ReadAll(in.Body)
		if in.URL.Path == "/orders" {
			fmt.Fprint(w, post("/charges?a=%20;b"))
		} else {
			fmt.Fprintln(w, in.Host, in.RequestURI, in.Header.Get("X-Forwarded-For"), string(body))
		}
	}))
	defer server.Close()
	if got := post("/orders"); got != "shop.test /charges?a=%20;b 192.0.2.1 body\n" {
		t.Errorf("the mock got %q", got)
	}
	if got := outcome(r.result()); !slices.Equal(got, []string{"POST /orders body", "POST /charges is needed: false"}) {
		t.Errorf("%q", got)
	}
}

func TestARivalIsAimedAtTheRowAndTheUsersOfAnotherRoute(t *testing.T) {
	updates := func(table, id string) []effect.Change {
		return []effect.Change{{Table: table, Row: id, Old: []byte("{}")}}
	}
	as := func(user string) http.Header { return http.Header{"Authorization": {user}} }
	void := &Kept{
		Route: "POST /invoices/{id}/void", Request: Request{Path: "/invoices/7/void", Header: as("seller")},
		Changes: updates("invoices", "7"), Senders: []http.Header{as("seller"), as("buyer")},
	}
	pay := &Kept{
		Route: "POST /payments", Request: Request{Path: "/payments", Header: as("other"), Body: []byte(`{"cents": 3, "invoice_id": 3}`)},
		Changes: updates("invoices", "3"),
	}
	var got []string
	for _, way := range pay.Aim(void) {
		got = append(got, way.Header.Get("Authorization")+" "+string(way.Body))
	}
	const body = ` {"cents": 3, "invoice_id": 7}`
	if !slices.Equal(got, []string{"seller" + body, "buyer" + body, "other" + body}) {
		t.Errorf("%q", got)
	}
	if ways := (&Kept{Route: "POST /close", Request: Request{Path: "/close"}, Changes: updates("invoices", "3")}).Aim(void); ways != nil {
		t.Errorf("a request that cannot be led to the other's row is a rival: %+v", ways)
	}
	book := func(name string) *Kept {
		return &Kept{Route: "POST /" + name, Request: Request{Method: "POST", Path: "/" + name}, Changes: updates("books", name)}
	}
	if ways := book("sales").Aim(book("taxes")); ways != nil {
		t.Errorf("a route is its own rival under another name: %+v", ways)
	}
	if ways := (&Kept{Route: "PATCH /me", Changes: updates("users", "3")}).Aim(void); ways != nil {
		t.Errorf("routes without a common table are a pair: %+v", ways)
	}
}
