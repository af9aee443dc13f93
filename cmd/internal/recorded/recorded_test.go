package recorded

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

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
	if err != nil || loaded.Running() || loaded.Version != target.Version {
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
		f, err := FromCurl([]string{c.line}, os.Getenv, shop)
		got := load(t, f, err)
		name, _, _ := strings.Cut(c.header, ":")
		r, key := got.Request, string(got.Key.In)+" "+string(got.Key.Format)
		if d := cmp.Diff([]string{c.path, c.body, c.header, c.key}, []string{r.Path, r.Body.Text, name + ": " + r.Headers[name], key}); d != "" {
			t.Errorf("%s:\n%s", c.line, d)
		}
	}
}

func TestAKeyThatCannotBeAUUIDKeepsItsForm(t *testing.T) {
	const body = `{"email": "ann@example.com", "order": {"number": 7}}`
	har := filepath.Join(t.TempDir(), "flow.har")
	entry := `{"request": {"method": "POST", "url": "http://shop.invalid/o", "postData": {"text": ` + strconv.Quote(body) + `}}}`
	if err := os.WriteFile(har, []byte(`{"log": {"entries": [`+entry+`]}}`), 0o644); err != nil {
		t.Fatal(err)
	}
	for key, generated := range map[string]string{
		"email":        `{"email": "ann{{unique}}@example.com", "order": {"number": 7}}`,
		"order.number": `{"email": "ann@example.com", "order": {"number": {{number:100000000-999999999}}}}`,
	} {
		s := shop
		s.Key = key
		f, err := FromCurl([]string{"curl localhost/o --json '" + body + "'"}, os.Getenv, s)
		if got := load(t, f, err); got.Request.Body.Text != body || got.Key.In != target.KeyInNone {
			t.Errorf("--key %s:\n%s", key, f.Text)
		}
		f, err = FromHAR(har, s)
		if got := load(t, f, err); got.Request.Body.Text != generated || got.Key.In != target.KeyInNone {
			t.Errorf("--har --key %s:\n%s", key, f.Text)
		}
	}
}

func TestAKeptFileGetsTheKeyOfTheNewLine(t *testing.T) {
	first, _ := FromCurl([]string{"curl localhost/o -d idempotency_key=a"}, os.Getenv, shop)
	second, err := FromCurl([]string{"curl localhost/o -d idempotency_key=b%2Fc"}, os.Getenv, shop)
	if !second.IsSavedAs(first.Text) {
		t.Error("another key makes another file")
	}
	if first.Text = second.WithKey(first.Text); load(t, first, err).Key.Value != "b/c" {
		t.Errorf("got:\n%s", first.Text)
	}
}

func TestALineForThisMachineKeepsItsHostAndOrigin(t *testing.T) {
	for line, want := range map[string]string{
		"localhost:3000/a": " ",
		"localhost:3000/a -H Origin:http://localhost:3000":    "localhost:3000 http://localhost:3000",
		"localhost:3000/a -H Origin:http://localhost:5173":    " http://localhost:5173",
		"127.0.0.1:3000/a -H Host:acme.example":               "acme.example ",
		"127.0.0.1:3000/a":                                    "127.0.0.1:3000 ",
		"[::1]:3000/a":                                        "[::1]:3000 ",
		"acme.localhost:3000/a":                               "acme.localhost:3000 ",
		"https://localhost/a -H Origin:https://localhost":     " ",
		"https://localhost:1/a -H Origin:https://localhost:1": "localhost:1 https://localhost:1",
		"shop.example/a -H Origin:http://shop.example":        " ",
		"localhost/a -H 'Host: {{a}}' -H 'Origin: ${SECRET}'": " ",
	} {
		f, err := FromCurl([]string{"curl -H Idempotency-Key:1 -d a=1 " + line}, os.Getenv, shop)
		if h := load(t, f, err).Request.Headers; h["Host"]+" "+h["Origin"] != want {
			t.Errorf("%s: %v", line, h)
		}
	}
}

func TestOnlyAWriteKeepsItsPrecondition(t *testing.T) {
	for method, want := range map[string]string{"PUT": "*", "GET": ""} {
		f, err := FromCurl([]string{"curl localhost:3000/a -H 'If-None-Match: *' -X " + method}, os.Getenv, shop)
		if got := load(t, f, err).Request.Headers["If-None-Match"]; got != want {
			t.Errorf("%s sends %q, want %q", method, got, want)
		}
	}
}

func TestAFileOfAReleaseThatDroppedTheHostIsKept(t *testing.T) {
	earlier, _ := FromCurl([]string{"curl -X PUT localhost:3000/a"}, os.Getenv, shop)
	for host, want := range map[string]bool{"127.0.0.1": true, "acme.localhost": false} {
		now, err := FromCurl([]string{"curl -X PUT " + host + ":3000/a"}, os.Getenv, shop)
		if err != nil || now.IsSavedAs(earlier.Text) != want {
			t.Errorf("%s: want %t (%v)", host, want, err)
		}
	}
}

// sent is the request of a file under the key K: method, path, cookies and body.
func sent(loaded target.Target) string {
	e := &loaded.AllEndpoints()[0]
	r, header := loaded.Sent(e, target.Usual, "K", target.Values{Key: "K"}, nil)
	return strings.Join(strings.Fields(e.Method+" "+r.Path+" "+header.Get("Cookie")+" "+string(r.Body)), " ")
}

func write(t testing.TB, name, text string) string {
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func inUTF16(text string) string {
	data, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	return string(data)
}

func TestALineFromDocumentationOrABrowserSendsWhatCurlWould(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "scan.txt", "{{raw}}")
	write(t, "order.json", `{"a": 1}`)
	write(t, "jar", "# Netscape HTTP Cookie File\n#HttpOnly_.shop.invalid\tTRUE\t/\tFALSE\t0\tsid\thidden1\r\n"+
		"bank.invalid\tFALSE\t/\tFALSE\t0\tother\thidden2\n")
	const start, part = "curl www.shop.invalid/o -H Idempotency-Key:1 ", "--idemstorm-7c1e5a90d3b8f246"
	const named = part + " Content-Disposition: form-data; name="
	for line, want := range map[string]string{
		start + "-d a=1 2>&1 | jq . | tee ran":                             "POST /o a=1",
		start + "-d a=1 > ran":                                             "POST /o a=1",
		"$ " + start + "\\\n> -d a=1\n{\"id\": (1)}":                       "POST /o a=1",
		"# Create one\nexport N=7\n" + start + "-d a=$N":                   "POST /o a=7",
		"$ N=7\n$ " + start + "--json @- <<EOF | jq\n{\"a\": $N}\nEOF\n{}": `POST /o {"a": 7}`,
		"$ " + start + "--json @- <<'EOF'\n[\"$N\\\\\"]\nEOF\n":            `POST /o ["$N\\"]`,
		start + `--json @- <<< '{}'`:                                       "POST /o {}",
		start + "--json @- < order.json":                                   `POST /o {"a": 1}`,
		start + "-b jar -d a=1":                                            "POST /o sid=hidden1 a=1",
		start + "-G -d a=1 --data-urlencode 'b= {{key}}'":                  "GET /o?a=1&b=+K",
		start + `--json '{"text": "Hi {{ name }} {{key}}", "{{a}}": 1}'`:   `POST /o {"text": "Hi {{ name }} K", "{{a}}": 1}`,
		`curl 'shop.invalid/o?a\[b\]=1' -H Idempotency-Key:1 -XPUT`:        "PUT /o?a[b]=1",
		"curl shop.invalid/o -d idempotency_key=1 -d a=1":                  "POST /o a=1&idempotency_key=K",
		"@" + write(t, "line", inUTF16(start+"\\\r\n -d a=é\r\n")):         "POST /o a=é",
		`curl shop.invalid/o -F idempotency_key=1 -F 'a="b;c"' -F 'f=@scan.txt;type=text/plain'`: "POST /o " + named + `"a" b;c ` +
			named + `"f"; filename="scan.txt" Content-Type: text/plain {{raw}} ` +
			named + `"idempotency_key" K ` + part + "--",
	} {
		t.Run("", func(t *testing.T) {
			f, err := FromCurl([]string{line}, os.Getenv, shop)
			if got := sent(load(t, f, err)); got != want {
				t.Errorf("%s\nsends %s\nwant  %s", line, got, want)
			}
		})
	}
	if _, err := os.Stat("ran"); err == nil {
		t.Error("a command was run")
	}
}

func TestEarlierLinesBecomeTheSetup(t *testing.T) {
	f, err := FromCurl([]string{
		"TOKEN=$(curl -c jar -b theme=dark shop.invalid/login -d password=hidden | jq -r '.users[0].token')",
		`curl shop.invalid/o -b jar -b "theme=dark; sid=stale; jwt=$TOKEN" -H Idempotency-Key:1 -H "Authorization: Bearer $TOKEN" -d a=1`,
	}, os.Getenv, shop)
	got := load(t, f, err)
	want := []any{"password=hidden", map[string]string{"saved_token": "users.0.token"}, "Bearer {{saved_token}}", "theme=dark; jwt={{saved_token}}"}
	login, headers := got.Setup[0], got.Request.Headers
	if d := cmp.Diff(want, []any{login.Request.Body.Text, login.Save, headers["Authorization"], headers["Cookie"]}); d != "" {
		t.Error(d)
	}
}

func TestALineIsNeverRunAndItsMistakeIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	const start = "curl localhost -H Idempotency-Key:1 "
	for line, want := range map[string]string{
		"":          "one curl command",
		"touch ran": "begin with curl",

		`curl ^"localhost^"`:                "Windows",
		start + "; touch ran":               "one curl command",
		start + "& touch ran":               "one curl command",
		start + "-d @-":                     "has no input",
		start + "-b absent":                 "earlier line, with -c absent",
		start + "-F a=@absent":              "absent",
		start + "-F a=1 -F b":               "name=@FILE",
		start + "-F a=1 -d b=2":             "keep one",
		"T=$(curl localhost | touch ran)":   "jq -r .member",
		start + "-d a=$(touch ran)":         "form a has $(…)",
		start + "-d @<(touch ran)":          "never run",
		start + `-d "{\"a\":$(touch ran)}"`: "never run",
		start + "-u a:$NO_SUCH_PASSWORD":    "not exported",
		start + "-d 'a":                     "closing quote",
		start + "-d @absent":                "absent",
		start + "-T a":                      `"T" is not supported`,
		start + "-H Accept: text":           "2 URLs",
		start + "{1..2000}":                 "more than 1000 words",
	} {
		if _, err := FromCurl([]string{line}, os.Getenv, shop); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
	if _, err := os.Stat("ran"); err == nil {
		t.Error("a command was run")
	}
}

func TestAFlowCarriesValuesFromAnswersToLaterRequests(t *testing.T) {
	f, err := FromHAR(filepath.Join("testdata", "checkout.har"), shop)
	if first := load(t, f, err).Endpoints["post_carts"]; len(first.Setup) != 1 {
		t.Fatalf("want each route with a key, and the requests before it:\n%s", f.Text)
	}
	f.Text = target.ForRoute(f.Text, "post_carts_pay", "shop.yaml")
	got := load(t, f, nil).Endpoints["post_carts_pay"]
	var steps []any
	for _, s := range got.Setup {
		steps = append(steps, s.Request.Path, s.Save)
	}
	want := []any{
		"/login",
		map[string]string{"saved_jwt": "session.jwt"},
		"/carts",
		map[string]string{"saved_id": "id"},
		"/carts/{{saved_id}}/pay", `{"cart_id": {{saved_id}}, "quantity": 1}`,
		map[string]string{"Authorization": "Bearer {{saved_jwt}}"},
	}
	if d := cmp.Diff(want, append(steps, got.Path, got.Body.Text, got.Headers)); d != "" {
		t.Error(d)
	}
}
