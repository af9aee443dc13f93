package target

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestPlaceholdersInAnAnswerAreFilledFromTheCall(t *testing.T) {
	for _, c := range []struct{ body, key, want, warning string }{
		{`{"id": "re_{{key}}"}`, `a"b`, `^\{"id": "re_a\\"b"\}$`, ""},
		{`{"charge": "{{id}}", "amount": {{call.amount}}}`, "", `^\{"charge": "ch_7", "amount": 500\}$`, ""},
		{`{{unique}} {{number:3-3}} {{choice:a}} {{timestamp}}`, "", `^[0-9a-f-]{36} 3 a 2\d{3}-`, ""},
		{`{{key}}`, "", `has \{\{key\}\}, but this call has none`, ""},
		{`{{call.other}}`, "a", `has \{\{call.other\}\}, but this call has none`, ""},
		{`Dear {{ name }}, {{id}}`, "", `^Dear \{\{ name \}\}, ch_7$`, "calls.BANK.answers[0]: a placeholder is sent literally"},
	} {
		shop := parseShop(t, "version: 6\nrequest: {path: /pay}\ncalls: {BANK: {answers: [{request: 'POST /charges/{id}', "+
			"headers: {Location: '/of/{{id}}'}, body: '"+c.body+"'}]}}")
		r, w := httptest.NewRequest(http.MethodPost, "/charges/ch_7", strings.NewReader(`{"amount": 500}`)), httptest.NewRecorder()
		r.Header.Set("Idempotency-Key", c.key)
		shop.Calls["BANK"].Handler().ServeHTTP(w, r)
		if !regexp.MustCompile(c.want).Match(w.Body.Bytes()) || w.Code == http.StatusOK && w.Header().Get("Location") != "/of/ch_7" {
			t.Errorf("%s: %d %v %s", c.body, w.Code, w.Header(), w.Body)
		}
		if got := strings.Join(shop.Warnings(), ""); !strings.Contains(got, c.warning) || c.warning == "" && got != "" {
			t.Errorf("%s: the warning is %q", c.body, got)
		}
	}
}

func TestCustomersPayWhereStripeSendsEvents(t *testing.T) {
	const events = "webhook: {sender: stripe, secret: s}\n"
	for text, want := range map[string]bool{
		"calls: {S: {simulate: stripe}}":                                false,
		"calls: {S: {simulate: stripe, customer_pays: true}}":           true,
		events + "calls: {S: {simulate: stripe}}":                       true,
		events + "calls: {S: {simulate: stripe, customer_pays: false}}": false,
	} {
		shop := parseShop(t, "version: 6\nrequest: {path: /pay, body: {a: 1}}\n"+text)
		if got := shop.Calls["S"].Handler().(simulation).account.CustomerPays; got != want {
			t.Errorf("%s: %t", text, got)
		}
	}
}

func TestTheSignedKeyIsThatOfItsHeader(t *testing.T) {
	shop := parseShop(t, `version: 6
request: {path: /events, body: {a: 1}}
key: {header: Event-Id}
webhook: {sender: hmac, secret: s, headers: {Sign: "{{signature}}"}, signs: "{{key}}.{{body}}"}`)
	if got := shop.Webhook.Signs; got != "{{header:Event-Id}}.{{body}}" {
		t.Errorf("it signs %q", got)
	}
}

func TestASetupRequestHasItsOwnHostAndGoesToTheService(t *testing.T) {
	request := Request{Path: "/carts", Headers: map[string]string{"host": "acme.example"}}
	r, err := Target{}.newRequest("setup[0]", request, "http://127.0.0.1:1", nil, Values{})
	if err != nil || r.Host != "acme.example" || r.URL.Host != "127.0.0.1:1" {
		t.Errorf("%+v, %v", r, err)
	}
	_, err = Parse("shop.yaml", []byte(startedShop+"request: {path: /pay, headers: {Host: 'http://acme.example/'}}"))
	if err == nil || !strings.Contains(err.Error(), "request.headers.Host: the value is no host") {
		t.Errorf("a URL as host: %v", err)
	}
}

func TestOnlyEventsNeedAnEventID(t *testing.T) {
	for other, accepted := range map[string]bool{
		`{path: /refunds, body: {request: "{{key}}"}}`:          true,
		`{path: /events, body: {request: "{{key}}"}}`:           false,
		`{path: /refunds, body: {id: one, request: "{{key}}"}}`: false,
	} {
		_, err := Parse("shop.yaml", []byte(startedShop+"webhook: {sender: stripe, secret: s}\nkey: {shared: true}\nmain: echo\n"+
			`endpoints: {echo: {path: /events, body: {id: "evt_{{key}}"}}, other: `+other+"}"))
		if accepted != (err == nil) || err != nil && !strings.Contains(err.Error(), "an id of its own") {
			t.Errorf("%s: %v", other, err)
		}
	}
}

func TestATransferIsWorkUnlessTheFileListsItsOwnCalls(t *testing.T) {
	for more, want := range map[string]bool{"": true, ", once: []": false} {
		shop := parseShop(t, "request: {path: /pay}\ncalls: {S: {simulate: stripe"+more+"}}")
		if got := shop.OnceCalls(); slices.Contains(got, "POST /v1/transfers at S") != want {
			t.Errorf("%q: %q", more, got)
		}
	}
}
