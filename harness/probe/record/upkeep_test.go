package record

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestAGETThatOnlyKeepsUpItsSessionIsNoRoute(t *testing.T) {
	const session = `"k3J9x2LmQ8w7Zr5T"`
	for _, c := range []struct {
		does, row, old, new string
		isRoute             bool
	}{
		{"renews its session", session, `{"data": {"page": 1}, "until": PAST}`, `{"data": {"page": 2}, "until": FUTURE}`, false},
		{"renews its token", session, `{"user": 1, "until": PAST}`, `{"user": 1, "until": FUTURE}`, false},
		{"closes the cart in its cookie", session, `{"state": "open"}`, `{"state": "paid"}`, true},
		{"notes the visit", "1", `{"seen": PAST}`, `{"seen": NOW}`, false},
		{"confirms an address", "1", `{"confirmed": null}`, `{"confirmed": NOW}`, true},
		{"extends a subscription", "1", `{"until": PAST}`, `{"until": FUTURE}`, true},
		{"pays the user in its cookie", session, `{"credit": 1}`, `{"credit": 2}`, true},
	} {
		fill := strings.NewReplacer("PAST", `"2020-01-01T00:00:00"`, "FUTURE", `"2099-01-01T00:00:00"`,
			"NOW", time.Now().Format(`"`+time.RFC3339+`"`)).Replace
		change := effect.Change{Store: effect.Postgres, Table: "a", Row: c.row, Old: []byte(fill(c.old)), New: []byte(fill(c.new))}
		r := newRecorder(&fakeStores{changes: []effect.Change{change}}, Names{})
		r.begin(t.Context(), Request{Method: "GET", Path: "/page", Header: http.Header{"Cookie": {"sid=s%3Ak3J9x2LmQ8w7Zr5T.signed"}}})(answer{status: 200})
		if got := r.result(); len(got.Kept) > 0 != c.isRoute || len(got.Kept)+len(got.Notes) != 1 {
			t.Errorf("a GET that %s: %q, %q", c.does, outcome(got), got.Notes)
		}
	}
}

func TestAClickNeedNotRenewItsSessionAgain(t *testing.T) {
	save := func(items string) effect.Change {
		return effect.Change{
			Store: effect.Postgres, Table: "a", Row: "k3J9x2LmQ8w7Zr5T",
			Old: []byte(`{"data": {"items": 1}, "until": "2099-01-01T00:00:00"}`),
			New: []byte(`{"data": {"items": ` + items + `}, "until": "2099-01-01T00:00:01"}`),
		}
	}
	order := effect.Change{Store: effect.Postgres, Table: "orders", Row: "1", New: []byte(`{}`)}
	for wanted, changes := range map[string][]effect.Change{"orders": {order, save("1")}, "a": {save("2")}, "": {save("1")}} {
		req := Request{Method: "POST", Path: "/form", click: &click{}}
		set := http.Header{"Set-Cookie": {"sid=k3J9x2LmQ8w7Zr5T; HttpOnly"}}
		newRecorder(&fakeStores{changes: changes}, Names{}).begin(t.Context(), req)(answer{status: 200, header: set})
		if got := strings.Join(req.click.mainWork, " "); got != wanted {
			t.Errorf("the click must change %q again, want %q", got, wanted)
		}
	}
}
