package record

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestNoTypedPasswordIsShown(t *testing.T) {
	const (
		form, parts = "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"
		page        = `<input type=PASSWORD name="f[word][first]"><input type=password id=code><button value=Register>`
		row         = `{"mail": "ann@example.test", "plain": "Stored-41", "cents": 1234567}`
	)
	part := func(name, text string) string {
		return "--b\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + text + "\r\n--b--\r\n"
	}
	for _, c := range []struct{ kind, body, log, hidden, shown string }{
		{form, "f%5Bword%5D%5Bfirst%5D=xyz&do=Register", "{ first: 'xyz' }", "xyz", "do=Register"},
		{form, "code=Stored-41&cents=1234567", "got Stored-41", "Stored", "1234567"},
		{form, "p1=Un*seen%7E+1&mail=Ann%40example.test", "got Un*seen~ 1", "seen", "Ann%40example"},
		{form, "p1=sunshine&amount=12.50", `{"p1": "sunshine"}`, "sunshine", "12.50"},
		{"", `{"a": {"b": "Gr\u00fcn-Typed"}, "c": "/x", "d": "SignUp"}`, "got Grün-Typed", "Typed", "SignUp"},
		{"", `{"variables": "{\"b\": \"sunshine\"}"}`, "b=sunshine", "sunshine", "variables"},
		{"", `{"query": "mutation { join(w: \"Typed-1\") }"}`, "got Typed-1", "Typed", "mutation { join"},
		{"text/plain", `["ann@example.test","sunshine"]`, `POST / ["a","sunshine"]`, "sunshine", "ann@example"},
		{"text/xml", "<join>\n<w>Typed-1</w></join>", "got Typed-1", "Typed", "<join>"},
		{parts, part("1_code", "Stored-41"), "got Stored-41", "Stored", "1_code"},
		{parts, part("0", `["Typed-1"]`), "got Typed-1", "Typed", "form-data"},
		{parts, part("w", "sunshine"), "w=sunshine", "sunshine", "form-data"},
	} {
		typed := newTyping()
		begin := typed.watch(func(context.Context, Request) func(answer) { return func(answer) {} })
		begin(t.Context(), Request{click: &click{}})(answer{200, http.Header{"Content-Type": {"text/html"}}, []byte(page)})
		stores := &click{changes: []effect.Change{{New: []byte(row)}}}
		begin(t.Context(), Request{"POST", "/SignUp", http.Header{"Content-Type": {c.kind}}, []byte(c.body), stores})(answer{})
		r := redact.New()
		redact.AddTyped(r, typed.secrets()...)
		r = r.Fork()
		r.Learn(c.body)
		if got := r.Text(c.body) + "\n" + r.Text(c.log); strings.Contains(got, c.hidden) || !strings.Contains(got, c.shown) {
			t.Errorf("want %q without %q: %s", c.shown, c.hidden, got)
		}
		if got := r.Text("the table sunshine"); got != "the table sunshine" {
			t.Errorf("a word outside its field is hidden: %s", got)
		}
	}
}
