package record

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestASessionHasTheRequestsThatNoStateReplaces(t *testing.T) {
	var s sessions
	send := func(route string, header http.Header, body string, got http.Header, text string) *exchange {
		method, path, _ := strings.Cut(route, " ")
		return s.note(route, Request{method, path, header, []byte(body), nil}, answer{200, got, []byte(text)})
	}
	ann, page := http.Header{"Cookie": {"theme=dark; sid=ann"}}, http.Header{"Content-Type": {"text/html"}}
	send("GET /", nil, "", http.Header{"Set-Cookie": {"sid=ann; Path=/"}}, "")
	send("GET /other", nil, "", http.Header{"Set-Cookie": {"sid=bob"}}, "")
	send("POST /login", ann, "password=made-up", nil, "")
	send("POST /addresses", ann, "", nil, `{"id": "address-12345"}`)
	send("POST /basket", ann, "item=cup", nil, "")
	send("GET /checkout", ann, "", page, `<input type=hidden name=proof value="a+b/12345">`)
	order := send("POST /orders", ann, "proof=a%2Bb%2F12345&address=address-12345", nil, "")
	send("POST /basket", ann, "item=pen", nil, "")
	send("POST /tokens", nil, "", nil, `{"data": {"value": "made-up-12345"}}`)
	note := send("POST /notes", http.Header{"Authorization": {"Bearer made-up-12345"}}, `{"authorId": "address-12345"}`, nil, "")
	send("GET /calendar?month=5", ann, "", page, "")
	send("GET /calendar?month=6", ann, "", page, "")
	block := send("POST /calendar", http.Header{"Cookie": {"sid=ann"}, "Referer": {"http://localhost/calendar?month=6"}}, "day=20", nil, "")
	for last, want := range map[*exchange][]string{
		order: {"/[sid=ann] map[]", "/login[] map[]", "/basket[] map[]", `/checkout[] map[html input[name="proof"]:a+b/12345]`},
		block: {"/[sid=ann] map[]", "/login[] map[]", "/basket[] map[]", "/basket[] map[]", "/calendar?month=6[] map[]"},
		note:  {"/tokens[] map[data.value:made-up-12345]"},
	} {
		var got []string
		for _, step := range s.of(last, func(route string) bool { return route != "POST /basket" && route[0] != 'G' }) {
			got = append(got, fmt.Sprint(step.Path, step.Cookies, step.Values))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q", last.route, got)
		}
	}
}

func TestATokenInAPlainTextHasItsOrigin(t *testing.T) {
	s := sessions{origins: map[string]origin{"a1b2c3d4": {place: "html input", value: "a1b2c3d4"}}}
	for _, body := range []string{"a1b2c3d4", "item=7&csrf=a1b2c3d4"} {
		req := Request{Path: "/cart", Header: http.Header{"Content-Type": {"text/plain"}}, Body: []byte(body)}
		if len(s.usedBy(req)) == 0 {
			t.Errorf("%s: the token has no origin", body)
		}
	}
}
