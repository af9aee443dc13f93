package target

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/loopback"

	"github.com/google/go-cmp/cmp"
)

const goodTarget = `name: orders
start:
  command: [node, server.js]
  env: {LOG: "off"}
  ready: /up
  stop: SIGINT
schema: {file: schema.sql}
request:
  method: POST
  path: /orders
  headers: {X-Tenant: acme}
  body: '{"quantity": {{number}}, "reference": "{{unique}}"}'
other_body: '{"quantity": 1, "reference": "{{unique}}"}'
key: {header: Idempotency-Key, format: uuid4}
auth: {Authorization: Bearer abc}
answers: {executed: [201], replayed: [200], in_flight: [409], mismatch: [422]}
recovers_within: 2s
evidence:
  executions: SELECT id, reference AS token FROM orders
  by: token
`

// The error is one line: the place, the field, and what to write.
func TestABadTargetFileIsRefusedWithLineFieldAndExample(t *testing.T) {
	if _, err := Parse("t.yaml", []byte(goodTarget)); err != nil {
		t.Fatalf("the good file is refused: %v", err)
	}
	for _, c := range []struct{ name, from, to, place, cure string }{
		{"unknown field", "name: orders", "nam: orders", `1:1: unknown field "nam"`, "what may stand here is version, name, url, env_file, start"},
		{"unknown field inside", "ready: /up", "readiness: /up", `5:3: unknown field "readiness"`, "in start; what may stand here is command, env, files, dir, ready"},
		{"a text for a list", "[201]", "created", "16:21: answers.executed: ", "write a list, such as [a, b]"},
		{"a text for a mapping", "{file: schema.sql}", "schema.sql", "7:9: schema: ", "write a mapping of file, sql, command"},
		{"a list for a text", "path: /orders", "path: [/orders]", "10:9: request.path: ", "write a text"},
		{"no such body", `'{"quantity": 1, "reference": "{{unique}}"}'`, "{file: none.json}", "13:20: other_body.file: open none.json", "starts in the directory of the target file"},
		{"a list for headers", "headers: {X-Tenant: acme}", "headers: [acme]", "11:12: request.headers: ", "such as {name: value}"},
		{"a status that is none", "executed: [201]", "executed: [created]", "16:22: answers.executed[0]: ", "write a whole number"},
		{"a status out of range", "mismatch: [422]", "mismatch: [42]", "16:74: answers.mismatch[0]: 42", "from 200 to 599"},
		{"an error that executes", "executed: [201]", "executed: [409]", "16:22: answers.executed[0]: 409", "move it to in_flight, mismatch or failed"},
		{"a status twice", "replayed: [200]", "replayed: [201]", "16:39: answers.replayed[0]: 201", "remove it from both"},
		{"no command", "[node, server.js]", "[]", "3:12: start.command: missing", "such as [node, server.js]"},
		{"ready is no path", "ready: /up", "ready: up", `5:10: start.ready: "up"`, "such as /healthz, or tcp"},
		{"no such signal", "SIGINT", "INTERRUPT", `6:9: start.stop: "INTERRUPT"`, "SIGTERM, SIGINT or SIGQUIT"},
		{"unknown address", `"off"`, `"{{redis}}"`, "4:14: start.env.LOG: there is no field {{redis}}", "write one of {{port}}, {{replica}}, {{database_url}}"},
		{"unknown address in a command", "{file: schema.sql}", "{command: [migrate, '{{db}}']}", "7:29: schema.command[1]: there is no field {{db}}", "write one of {{port}}"},
		{"schema twice", "{file: schema.sql}", "{file: schema.sql, sql: SELECT 1}", "7:", "keep one"},
		{"a method that changes nothing", "method: POST", "method: HEAD", `9:11: request.method: "HEAD"`, "POST, PUT, PATCH, DELETE"},
		{"a whole URL", "path: /orders", "path: http://shop/orders", "10:9: request.path: ", "such as /orders"},
		{"unknown generated field", "{{number}}", "{{amount}}", "12:9: request.body: there is no field {{amount}}", "write one of {{unique}}, {{number}}"},
		{"other body is the same", `'{"quantity": 1, "reference": "{{unique}}"}'`, `'{"quantity": {{number}}, "reference": "{{unique}}"}'`, "13:13: other_body: ", "something else"},
		{"other body without token", `1, "reference": "{{unique}}"`, `1, "reference": "none"`, "13:13: other_body: ", "where request.body has it"},
		{"another request that is the same", "\nkey: {", "\nother_requests: [{}]\nkey: {", "14:18: other_requests[0]: nothing in it is different", "currency=EUR"},
		{"another request with a bad path", "\nkey: {", "\nother_requests: [{path: orders}]\nkey: {", "other_requests[0]: path: ", "/orders/2/pay"},
		{"unknown key format", "format: uuid4", "format: uuid9", `14:40: key.format: "uuid9"`, "uuid4, uuid7, opaque or quoted"},
		{"a companion without a command", "request:\n", "companions: [{name: worker}]\nrequest:\n", "companions[0].command: missing", "such as [node, worker.js]"},
		{"a companion named as the server", "request:\n", "companions: [{name: server, command: [a]}]\nrequest:\n", `companions[0].name: "server" is taken`, "write another one"},
		{"two resets", "request:\n", "reset: {file: a.sql, command: [a]}\nrequest:\n", "reset: more than one of command, file and request", "keep one"},
		{"setup without a slash", "request:\n", "setup: [{request: {path: login}}]\nrequest:\n", `8:26: setup[0].request.path: "login"`, "such as /login"},
		{"setup for nobody", "request:\n", "setup: [{for: cart, request: {path: /login}}]\nrequest:\n", `8:15: setup[0].for: "cart"`, "write run, user or key"},
		{"a value that comes later", "request:\n", "setup: [{for: user, request: {path: '/{{cart}}'}}, {request: {path: /carts}, save: {cart: id}}]\nrequest:\n", "setup[0].request.path: there is no field {{cart}}", "a request for each user can use what an earlier one has saved for the same user"},
		{"a name that is taken", "request:\n", "setup: [{request: {path: /a}, save: {key: id}}]\nrequest:\n", `setup[0].save: "key" cannot be a placeholder`, "such as session"},
		{"a header that nothing fills", "Bearer abc", "'Bearer {{session}}'", "auth.Authorization: there is no field {{session}}", "write one of"},
		{"Redis in a bad variable", "request:\n", "redis: {env: A-B}\nrequest:\n", `8:14: redis.env: "A-B"`, "such as REDIS_URL"},
		{"unknown place of the key", "key: {", "key: {in: cookie, ", `14:11: key.in: "cookie"`, "write header, body, path, query or form"},
		{"no member for the key", "key: {", "key: {in: body, ", "key.name: missing", "such as request_id"},
		{"a name for a header", "key: {", "key: {name: reference, ", "14:13: key.name: ", "the header Idempotency-Key"},
		{"no key in the path", "key: {", "key: {in: path, ", "10:9: request.path: there is no {{key}}", "/payments/{{key}}"},
		{"no object for the key", "1, \"reference\": \"{{unique}}\"}'\nkey: {", "1, \"reference\": \"{{unique}}\"'\nkey: {in: body, name: id, ", "13:13: other_body: must be a JSON object", "such as {"},
		{"key header with a space", "header: Idempotency-Key", "header: Idempotency Key", "14:15: key.header: ", "such as Idempotency-Key"},
		{"key among the headers", "{X-Tenant: acme}", "{Idempotency-Key: 1}", "11:30: request.headers.Idempotency-Key: ", "leave it out"},
		{"recovery is no time", "recovers_within: 2s", "recovers_within: soon", `17:18: recovers_within: "soon"`, "such as 2s"},
		{"no evidence", "  executions: SELECT id, reference AS token FROM orders\n", "", "evidence.executions: missing", "SELECT id, idem_key AS key FROM orders"},
		{"two statements", "FROM orders", "FROM orders; SELECT 1", "19:15: evidence.executions: ", "one SELECT without a semicolon"},
		{"a rule that is no query", "name: orders", "always: {mine: DELETE FROM orders}\nname: orders", "1:16: always.mine: ", "write one SELECT"},
		{"a rule of two statements", "name: orders", "always: [SELECT 1; SELECT 2]\nname: orders", "1:9: always.1: ", "without a semicolon"},
		{"a rule that is cut at its comma", "name: orders", "always: {mine: SELECT a, b FROM orders}\nname: orders", "always.b FROM orders: the query is missing", "put it in quotes"},
		{"rules of the wrong kind", "name: orders", "always: 5\nname: orders", "1:9: always: ", "write them by name"},
		{"unknown by", "by: token", "by: hash", `20:7: evidence.by: "hash"`, "write key or token"},
		{"token that is not sent", `"reference": "{{unique}}"}'` + "\nother", `"reference": "x"}'` + "\nother", "20:7: evidence.by: ", "put it into a field that the service stores"},
		{"a field twice", "name: orders", "name: orders\nname: shop", "2:1: ", `"name" already defined`},
		{"no YAML", "name: orders", "name: {[orders}", "1:", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(goodTarget, c.from) {
				t.Fatalf("%q is not in the good file", c.from)
			}
			_, err := Parse("t.yaml", []byte(strings.Replace(goodTarget, c.from, c.to, 1)))
			if err == nil {
				t.Fatal("it was accepted")
			}
			text := err.Error()
			if !regexp.MustCompile(`^t\.yaml:\d+:\d+: `).MatchString(text) || strings.Contains(text, "\n") ||
				!strings.Contains(text, c.place) || !strings.Contains(text, c.cure) {
				t.Errorf("got:  %s\nwant: t.yaml:%s … %s", text, c.place, c.cure)
			}
		})
	}
}

// All requests under a key are the same. Requests under different keys differ.
func TestPlaceholdersDependOnTheKeyOnly(t *testing.T) {
	target, err := Parse("t.yaml", []byte(goodTarget))
	if err != nil {
		t.Fatal(err)
	}
	one, two := target.Key.NewKey(), target.Key.NewKey()
	endpoint, _ := target.Endpoint("target")
	body := func(key string) string { return string(endpoint.Render(Usual, Values{Key: key}).Body) }
	if first, again, other := body(one), body(one), body(two); one == two || first != again || first == other {
		t.Errorf("keys %s and %s, bodies %s, %s and %s", one, two, first, again, other)
	}
	if !strings.Contains(body(one), target.RowName(one)) {
		t.Errorf("the rows' token %s is not in %s", target.RowName(one), body(one))
	}
}

// A program that creates tables often loads the whole service, which asks for every variable.
func TestACommandGetsTheEnvironmentOfTheServer(t *testing.T) {
	const command = `{command: [sh, -c, 'test $PORT = {{port}} && test $PORT -gt 0 && test "$LOG $KEYS $DATABASE_URL {{replica}}" = "off {{database_url}} {{database_url}} 0"']}`
	target, err := Parse("t.yaml", []byte(strings.NewReplacer("{file: schema.sql}", command, "ready: /up", "store_env: KEYS").Replace(goodTarget)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := target.Prepare(t.Context(), Addresses{Database: "postgres://h/d"}, UserSpec{}, nil); err != nil {
		t.Error(err)
	}
}

func TestABodyMayLieInAFile(t *testing.T) {
	dir := t.TempDir()
	path, digests := filepath.Join(dir, "target.yaml"), map[string]bool{}
	if err := os.WriteFile(path, []byte(strings.Replace(goodTarget, `'{"quantity": {{number}}, "reference": "{{unique}}"}'`, "{file: order.json}", 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, item := range []string{"book", "pen"} {
		if err := os.WriteFile(filepath.Join(dir, "order.json"), []byte(`{"`+item+`": "{{unique}}"}`), 0o644); err != nil {
			t.Fatal(err)
		}
		target, err := Load(path)
		if err != nil {
			t.Fatal(err)
		}
		endpoint, _ := target.Endpoint("target")
		if got := string(endpoint.Render(Usual, Values{Key: "k"}).Body); got != `{"`+item+`": "k"}` {
			t.Errorf("the body is %s", got)
		}
		digests[target.Digest()] = true
	}
	if len(digests) != 2 {
		t.Error("the digest does not tell the bodies apart")
	}
}

func TestAKeyIsPutIntoItsPlace(t *testing.T) {
	const path, body = "/pay/{{key}}?a=1", `{"b": {"c": "x"}, "d": 1}` + "\n"
	for _, c := range []struct {
		key        Key
		sent       []string
		path, body string // "" is the same as before
	}{
		{Key{In: KeyInHeader}, []string{"k"}, path, body},
		{Key{In: KeyInPath}, []string{"a/b"}, "/pay/a%2Fb?a=1", body},
		{Key{In: KeyInPath}, nil, "/pay/?a=1", body},
		{Key{In: KeyInQuery, Name: "id"}, []string{"a&b"}, path + "&id=a%26b", body},
		{Key{In: KeyInQuery, Name: "a"}, []string{"2"}, "/pay/{{key}}?a=2", body},
		{Key{In: KeyInQuery, Name: "a"}, nil, "/pay/{{key}}", body},
		{Key{In: KeyInBody, Name: "b.c"}, []string{`"`}, path, `{"b": {"c": "\""}, "d": 1}` + "\n"},
		{Key{In: KeyInBody, Name: "e.f"}, []string{"k"}, path, `{"b": {"c": "x"}, "d": 1,"e":{"f":"k"}}` + "\n"},
		{Key{In: KeyInBody, Name: "d"}, nil, path, `{"b": {"c": "x"}}` + "\n"},
		{Key{In: KeyInBody, Name: "e"}, nil, path, body},
	} {
		gotPath, gotBody, placed := c.key.Place(path, []byte(body), c.sent)
		if gotPath != c.path || string(gotBody) != c.body || !placed {
			t.Errorf("%+v, %q: %s %q %t", c.key, c.sent, gotPath, gotBody, placed)
		}
		if again, _, _ := c.key.Place(gotPath, gotBody, c.sent); again != gotPath {
			t.Errorf("%+v: placed twice it is %s", c.key, again)
		}
	}
	for _, bad := range []string{"", "null", `[{}]`, `{"a": `} {
		if _, _, placed := (Key{In: KeyInBody, Name: "id"}).Place(path, []byte(bad), []string{"k"}); placed {
			t.Errorf("%q has a place for the key", bad)
		}
	}
}

func TestAKeyInAnArrayStandsInTheElementThatItsNameBeginsWith(t *testing.T) {
	const body = `[{"v":{"id":"a"}},"b",5]`
	for _, c := range []struct {
		name string
		sent []string
		want string // "" if there is no place
	}{
		{"0.v.id", []string{"k"}, `[{"v":{"id":"k"}},"b",5]`},
		{"0.v.id", nil, `[{"v":{}},"b",5]`},
		{"1", []string{"k"}, `[{"v":{"id":"a"}},"k",5]`},
		{"1", nil, `[{"v":{"id":"a"}},null,5]`},
		{"0", []string{"k"}, ""},
		{"1.id", []string{"k"}, ""},
		{"3.id", []string{"k"}, ""},
	} {
		_, got, placed := Key{In: KeyInBody, Name: c.name}.Place("/", []byte(body), c.sent)
		if placed != (c.want != "") || placed && string(got) != c.want {
			t.Errorf("%s, %q: %s, %t", c.name, c.sent, got, placed)
		}
	}
}

func TestTheOtherKeysOfABatchFollowTheKey(t *testing.T) {
	const other = "9a8b7c6d-1111-4222-8333-444455556666"
	k := Key{In: KeyInBody, Name: "0.key"}
	place := func(body, key string) string {
		_, placed, _ := k.Place("/", []byte(body), []string{key})
		return string(placed)
	}
	const body = `[{"key":"a"},{"input":{"key":"` + other + `"}},{"key":"b","cart":"` + other + `"}]`
	first, second := place(body, "k1"), place(body, "k2")
	if strings.Replace(first, "k1", "k2", 1) == second || place(first, "k1") != first || place(first, "k2") != second {
		t.Errorf("under two keys:\n%s\n%s", first, second)
	}
	if !strings.HasSuffix(first, `{"key":"b","cart":"`+other+`"}]`) {
		t.Errorf("another value has changed: %s", first)
	}
}

func TestAKeyIsSentInItsFormat(t *testing.T) {
	const id = `[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`
	for format, pattern := range map[string]string{"uuid4": "^" + id + "$", "quoted": `^"` + id + `"$`, "opaque": "^[a-z2-7]{24}$", "uuid7": `^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`} {
		target, err := Parse("t.yaml", []byte(strings.Replace(goodTarget, "uuid4", format, 1)))
		if err != nil {
			t.Fatal(err)
		}
		endpoint, _ := target.Endpoint("target")
		h := endpoint.RequestHeaders(target.ListedAccounts().Users[0].Headers)
		if got := target.Key.HeaderValue(target.Key.NewKey()); !regexp.MustCompile(pattern).MatchString(got) {
			t.Errorf("%s: %s", format, got)
		}
		if h.Get("X-Tenant") != "acme" || h.Get("Authorization") != "Bearer abc" || h.Get("Content-Type") != "application/json" {
			t.Errorf("headers %v", h)
		}
	}
}

func TestTheDocumentedExamplesLoad(t *testing.T) {
	if first := documented(t, "../../docs/guides/target-file.md", "# Describe your service"); first.Running() || first.Version != Version {
		t.Errorf("the first example starts no service of the newest version: %+v", first)
	}
	if running := documented(t, "../../docs/guides/target-file.md", "## A service that runs already"); !running.Running() || !running.Database.Disposable {
		t.Errorf("the example is of no running service: %+v", running)
	}
}

// documented is the first block of YAML after a heading of a document.
func documented(t *testing.T, doc, heading string) Target {
	t.Helper()
	text, err := os.ReadFile(doc)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), heading+"\n")
	_, example, _ := strings.Cut(section, "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	target, err := Parse(doc, []byte(example))
	if err != nil {
		t.Fatal(err)
	}
	return target
}

func TestADraftIsAFileThatLoads(t *testing.T) {
	for name, d := range map[string]Draft{
		"started":   {Executions: "SELECT key FROM t"},
		"running":   {URL: "http://127.0.0.1:3000", Name: "shop: \"the\" one", Body: "{\"it's\": {{number}}}", Auth: map[string]string{"X-Api-Key": "a: b #c"}, Listing: "/a: b"},
		"with rows": {URL: "http://127.0.0.1:3000", Database: "postgres://u:p@127.0.0.1/shop", Executions: "SELECT 'a' AS key, \"id\" FROM t"},
		"marked":    {Marker: "X-Again: true", Method: "DELETE", Path: "/orders/1", Notes: []string{"request.path: it is 1 here"}, Executions: "SELECT key FROM t"},
	} {
		if _, err := Parse("t.yaml", written(t, d)); err != nil {
			t.Errorf("%s: %v in\n%s", name, err, written(t, d))
		}
	}
}

func TestTheFrameworkOfAServiceIsRecognisedByItsFiles(t *testing.T) {
	for file, want := range map[string]string{
		"manage.py":         "command: [python3, manage.py, runserver, --noreload, '{{port}}']   #|schema: {command: [python3, manage.py, migrate]}",
		"bin/rails":         "command: [bin/rails, server]|schema: {command: [bin/rails, 'db:migrate']}",
		"index.php":         "command: [php, -S, '127.0.0.1:{{port}}', index.php]",
		"target/shop-1.jar": "command: [java, -jar, target/shop-1.jar]|env: {SERVER_PORT: '{{port}}', SPRING_DATASOURCE_URL: '{{jdbc_url}}'}",
		"schema.sql":        "command: [node, server.js]|schema: {file: schema.sql}",
		"unknown":           "command: [node, server.js]|# schema:",
	} {
		dir := t.TempDir()
		if err := errors.Join(os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o755), os.WriteFile(filepath.Join(dir, file), nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		d := DetectFramework(dir)
		d.Executions = "SELECT key FROM t"
		text := written(t, d)
		if _, err := Parse("t.yaml", text); err != nil {
			t.Errorf("%s: %v", file, err)
		}
		for _, line := range strings.Split(want, "|") {
			if !bytes.Contains(text, []byte(line)) {
				t.Errorf("%s: %s is not in\n%s", file, line, text)
			}
		}
		if lines := bytes.Count(text, []byte("\n")); lines > 25 {
			t.Errorf("%s: the file has %d lines", file, lines)
		}
	}
}

func TestOnlyTheDraftOfARunningServiceAsksForEvidence(t *testing.T) {
	for _, url := range []string{"", "http://127.0.0.1:3000"} {
		text := written(t, Draft{URL: url})
		if _, err := Parse("t.yaml", text); (err == nil) != (url == "") || err != nil && !strings.Contains(err.Error(), "evidence.executions: missing") {
			t.Errorf("%v in\n%s", err, text)
		}
	}
}

func written(t *testing.T, d Draft) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := d.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestAHostBeyondThisMachineMustBeNamedTwice(t *testing.T) {
	target := Target{URL: []string{"http://127.0.0.1:1", "https://shop.example.com/v1"}, Evidence: Evidence{HTTP: HTTPSource{Path: "http://logs.example.com/"}}}
	for want, owned := range map[string][]string{
		"shop.example.com is another machine": nil,
		"logs.example.com is another machine": {"shop.example.com"},
		"does not name that host":             {"shop.example.com", "logs.example.com", "shop.example.org"},
		"":                                    {"logs.example.com", "shop.example.com"},
	} {
		err := target.CheckOwnHosts(owned)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("owned %v: %v, want %q", owned, err, want)
		}
	}
	for host, is := range map[string]bool{"localhost": true, "127.9.9.9": true, "::1": true, "0.0.0.0": false, "localhost.example.com": false, "10.0.0.1": false} {
		if loopback.Is(host) != is {
			t.Errorf("%s: loopback %t", host, !is)
		}
	}
}

func FuzzATargetFileIsReadOrRefusedInOneLine(f *testing.F) {
	for _, seed := range []string{goodTarget, "", "- a", "name: [", "start: {command: {a: b}}", "answers: {executed: [1, {a: 2}]}", "auth: {? [a]: b}", "\x00", "name: *a", "a: &a [*a]"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, err := Parse("t.yaml", data)
		if err != nil && (!strings.HasPrefix(err.Error(), "t.yaml:") || strings.Contains(err.Error(), "\n")) {
			t.Errorf("%q", err)
		}
	})
}

func TestRulesAreNamedOrListed(t *testing.T) {
	for text, want := range map[string]string{
		"{b: SELECT ';' -- one;, a: WITH x AS (SELECT 1) SELECT 2}": "a b", "[SELECT 1, SELECT 2;]": "1 2", "SELECT 1": "1", "": "",
	} {
		parsed, err := Parse("t.yaml", []byte(goodTarget+"always: "+text))
		if err != nil {
			t.Errorf("%s: %v", text, err)
		}
		var names []string
		for _, q := range parsed.AlwaysQueries() {
			names = append(names, q.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func TestAnotherBodyHasAnotherNumber(t *testing.T) {
	for body, want := range map[string]string{
		`{"amount": {{number:1-2}}}`:        `{"amount": 1} {"amount": 2}`,
		`{"item": "book 7", "amount": 12 }`: `{"item": "book 7", "amount": 12 } {"item": "book 7", "amount": 13 }`,
		`{"item": "book"}`:                  `{"item": "book"} `,
		``:                                  ` `,
	} {
		described, err := Target{
			URL: []string{"http://127.0.0.1:1"}, Request: Request{Path: "/payments", Body: Body{Text: body}}, Evidence: Evidence{Counted: []string{"answers"}},
		}.Complete("test")
		if err != nil {
			t.Fatal(err)
		}
		described = described.WithOtherBodies()
		e, _ := described.Endpoint("target")
		usual, other := e.Render(Usual, Values{Key: "a"}), ""
		if e.Has(Other) {
			other = string(e.Render(Other, Values{Key: "a"}).Body)
		}
		if got := string(usual.Body) + " " + other; got != want {
			t.Errorf("%s: %s, want %s", body, got, want)
		}
	}
}

// The headers of auth are those of every user, as a log-in before the requests fills them.
func TestEachUserHasTheHeadersOfAuth(t *testing.T) {
	const file = `
name: shop
url: [http://127.0.0.1:1]
setup: [{for: user, request: {path: /login, body: '{"name": "{{user}}"}'}, save: {session: token}}]
auth: {Authorization: "Bearer {{session}}"}
users: [{name: ann}, {name: ben, headers: {X-Branch: north}}]
request: {path: /orders}
evidence: {http: {path: /orders, key: key}}
`
	got, err := Parse("shop.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	const bearer = "Bearer {{session}}"
	want := []User{{Name: "ann", Headers: map[string]string{"Authorization": bearer}}, {Name: "ben", Headers: map[string]string{"Authorization": bearer, "X-Branch": "north"}}}
	if diff := cmp.Diff(want, got.Users); diff != "" {
		t.Error(diff)
	}
	if _, err := Parse("shop.yaml", []byte(strings.Replace(file, bearer, "Bearer abc", 1))); err == nil || !strings.Contains(err.Error(), "users[0].headers: missing") {
		t.Errorf("two users that cannot be told apart: %v", err)
	}
}
