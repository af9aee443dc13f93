package recorded

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target"
)

var shop = Service{
	Command:      []string{"node", "server.js", "--port", "{{port}}"},
	IsCredential: func(name, _ string) bool { return name == "password" || name == "api_key" },
}

// load reads a file as the command does. Credentials begin with "hidden", and hosts end with ".invalid".
func load(t *testing.T, f File, err error) target.Target {
	t.Helper()
	if text := string(f.Text); err != nil || strings.Contains(text, "hidden") || strings.Contains(text, ".invalid") {
		t.Fatalf("%v, or a credential or a host in:\n%s", err, text)
	}
	for name, value := range f.Variables {
		t.Setenv(name, value)
	}
	loaded, err := target.Parse("shop.yaml", f.Text)
	if err != nil || loaded.Running() || loaded.Version != 2 {
		t.Fatalf("%v:\n%s", err, f.Text)
	}
	return loaded
}

func TestACurlLineGivesItsRequestWithoutHostAndCredentials(t *testing.T) {
	t.Setenv("SHOP_LOGIN", "hidden-in-the-shell")
	const start = "curl shop.invalid/orders -H Idempotency-Key:1 "
	for _, c := range []struct{ line, path, body, header, key string }{
		{
			"curl 'https://shop.invalid/orders?api_key=hidden1#top' \\\n -H 'idempotency-key: \"a\"' -b 'sid=hidden2; a=b' \\\n" +
				` -H 'origin: https://shop.invalid' --data-raw $'{"note":"it\'s ${x}",\n"user":{"password":"hidden\\"3"}}' --compressed`,
			"/orders?api_key=hidden1", "{\"note\":\"it's ${x}\",\n" + `"user":{"password":"hidden\"3"}}`, "Cookie: sid=hidden2; a=b", "header quoted",
		},
		{start + `-sSXPUT -H "Authorization: Bearer $SHOP_LOGIN"`, "/orders", "", "Authorization: Bearer hidden-in-the-shell", "header uuid4"},
		{start + `-d a=1 --data-urlencode 'u[password]=hidden &'`, "/orders", "a=1&u[password]=hidden+%26", "Content-Type: " + formType, "header uuid4"},
		{start + `-u a:b -x proxy.invalid -H 'Host: a.invalid' -d x=1`, "/orders", "x=1", "Authorization: Basic YTpi", "header uuid4"},
		{`curl -X POST "http://a:b@shop.invalid?idempotency_key=$(uuidgen)"`, "/?idempotency_key={{key}}", "", "Authorization: Basic YTpi", "query uuid4"},
		{
			`curl $NO_SUCH_HOST/o/12345678 --json ' {"n": {{number:1-9}}, "a": [{"idempotencyKey": "12345678"}], "password": "hidden"}'`,
			"/o/{{key}}", ` {"n": {{number:1-9}}, "a": [{"idempotencyKey": "{{key}}"}], "password": "hidden"}`, "Content-Type: application/json", "body uuid4",
		},
	} {
		f, err := FromCurl(c.line, os.Getenv, shop)
		got := load(t, f, err)
		name, _, _ := strings.Cut(c.header, ":")
		r, key := got.Request, string(got.Key.In)+" "+string(got.Key.Format)
		if d := cmp.Diff([]string{c.path, c.body, c.header, c.key}, []string{r.Path, r.Body.Text, name + ": " + r.Headers[name], key}); d != "" {
			t.Errorf("%s:\n%s", c.line, d)
		}
	}
}

func TestALineIsNeverRunAndItsMistakeIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	const start = "curl localhost -H Idempotency-Key:1 "
	for line, want := range map[string]string{
		"":                                  "one curl command",
		"touch ran":                         "begin with curl",
		"curl localhost -d a=1":             "no idempotency key",
		`curl ^"localhost^"`:                "Windows",
		start + "; touch ran":               "one curl command",
		start + "> ran":                     "one curl command",
		start + "-d a=$(touch ran)":         "form a has $(…)",
		start + "-d @<(touch ran)":          "never run",
		start + `-d "{\"a\":$(touch ran)}"`: "never run",
		start + "-u a:$NO_SUCH_PASSWORD":    "not exported",
		start + "-d 'a":                     "closing quote",
		start + "-d @absent":                "absent",
		start + "-F a=1":                    `"F" is not supported`,
		start + "-H Accept: text":           "2 URLs",
		start + "{1..2000}":                 "more than 1000 words",
	} {
		if _, err := FromCurl(line, os.Getenv, shop); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
	if _, err := os.Stat("ran"); err == nil {
		t.Error("a command was run")
	}
}

func TestAFlowCarriesValuesFromAnswersToLaterRequests(t *testing.T) {
	f, err := FromHAR(filepath.Join("testdata", "checkout.har"), shop)
	got := load(t, f, err)
	var steps []any
	for _, s := range got.Setup {
		steps = append(steps, s.Request.Path, s.Save)
	}
	want := []any{
		"/login",
		map[string]string{"saved_jwt": "session.jwt", "saved_set_cookie": "header Set-Cookie"},
		"/carts",
		map[string]string{"saved_id": "id"},
		"/carts/{{saved_id}}/pay", `{"cart_id": {{saved_id}}, "quantity": 1}`,
		map[string]string{"Authorization": "Bearer {{saved_jwt}}", "Cookie": "{{saved_set_cookie}}"},
	}
	if d := cmp.Diff(want, append(steps, got.Request.Path, got.Request.Body.Text, got.Request.Headers)); d != "" {
		t.Error(d)
	}
}
