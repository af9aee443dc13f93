package record

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

func TestAGETThatOnlyKeepsUpItsSessionIsNoRoute(t *testing.T) {
	const session = `"k3J9x2LmQ8"`
	for _, c := range []struct {
		does, row, old, new string
		isRoute             bool
	}{
		{"renews its session", session, `{"data": "a", "until": PAST}`, `{"data": "b", "until": FUTURE}`, false},
		{"notes the visit", "1", `{"seen": PAST}`, `{"seen": NOW}`, false},
		{"confirms an address", "1", `{"confirmed": null}`, `{"confirmed": NOW}`, true},
		{"extends a subscription", "1", `{"until": PAST}`, `{"until": FUTURE}`, true},
		{"pays the user in its cookie", session, `{"credit": 1}`, `{"credit": 2}`, true},
	} {
		fill := strings.NewReplacer("PAST", `"2020-01-01T00:00:00"`, "FUTURE", `"2099-01-01T00:00:00"`,
			"NOW", time.Now().Format(`"`+time.RFC3339+`"`)).Replace
		change := effect.Change{Store: effect.Postgres, Table: "a", Row: c.row, Old: []byte(fill(c.old)), New: []byte(fill(c.new))}
		r := newRecorder(&fakeStores{changes: []effect.Change{change}}, Names{})
		r.begin(t.Context(), Request{Method: "GET", Path: "/page", Header: http.Header{"Cookie": {"sid=s%3Ak3J9x2LmQ8.signed"}}})(answer{status: 200})
		if got := r.result(); len(got.Kept) > 0 != c.isRoute || len(got.Kept)+len(got.Notes) != 1 {
			t.Errorf("a GET that %s: %q, %q", c.does, outcome(got), got.Notes)
		}
	}
}
