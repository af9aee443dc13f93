package preflight

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAnAnswerIsWrittenBesideTheComments(t *testing.T) {
	const head = "version: 6 # now\nstart: {command: [serve]}\nrequest: {path: /pay}\n"
	list := result.Fix{Field: "not_compared", Value: "log", List: true}
	wait := result.Fix{Field: "effects_within", Value: "5s"}
	row := result.Fix{Field: "contract", Value: "{replay: {does: refuses, status: [409]}}"}
	lost := result.Fix{Field: "calls", Value: "{BANK: {may_be: lost}}"}
	named := result.Fix{Field: "stores", Value: `{"db:3306": {kind: mysql, database: "shop"}}`}
	for _, c := range []struct {
		fix           result.Fix
		before, after string // after is "" if the file must stay
	}{
		{list, "# last", "# last\nnot_compared: [log]\n"},
		{list, "not_compared: [a] # why\n", "not_compared: [log, a] # why\n"},
		{list, "not_compared: # why\n  - a\n", "not_compared: # why\n  - log\n  - a\n"},
		{list, "once: [log]\n", ""},
		{list, "x-places: &p [a]\nnot_compared: *p\n", ""},
		{wait, "", "effects_within: 5s\n"},
		{wait, "effects_within: 1s # a queue\n", "effects_within: 5s # a queue\n"},
		{row, "", "contract: {replay: {does: refuses, status: [409]}}\n"},
		{row, "contract: {profile: ietf}\n", "contract: {replay: {does: refuses, status: [409]}, profile: ietf}\n"},
		{row, "contract:\n  # why\n  profile: ietf\n", "contract:\n  # why\n  replay: {does: refuses, status: [409]}\n  profile: ietf\n"},
		{row, "contract: {replay: {does: replays}}\n", ""},
		{lost, "calls: {BANK: {url: 'http://b'}}\n", "calls: {BANK: {may_be: lost, url: 'http://b'}}\n"},
		{lost, "calls:\n  BANK:\n    url: http://b\n", "calls:\n  BANK:\n    may_be: lost\n    url: http://b\n"},
		{named, `stores: {"db:3306": mysql}`, `stores: {"db:3306": {kind: mysql, database: "shop"}}`},
		{named, "stores:\n  db:3306: mysql # why\n", "stores:\n  db:3306: {kind: mysql, database: \"shop\"} # why\n"},
		{named, `stores: {"db:3306": redis}`, ""},
		{named, "stores: # why\n  \"a:1\": redis\n", "stores: # why\n  \"db:3306\": {kind: mysql, database: \"shop\"}\n  \"a:1\": redis\n"},
	} {
		file := filepath.Join(t.TempDir(), "idemstorm.yaml")
		if err := os.WriteFile(file, []byte(head+c.before), 0o600); err != nil {
			t.Fatal(err)
		}
		err, want := Declare(file, c.fix), head+c.after
		if c.after == "" {
			want = head + c.before
		}
		if got, _ := os.ReadFile(file); string(got) != want || (err != nil) != (c.after == "") {
			t.Errorf("%s into %q: %v\n%s", c.fix.Line(), c.before, err, got)
		}
	}
}

func TestEachFixFitsIntoAFileThatACurlLineHasWritten(t *testing.T) {
	text := `# More fields: docs/guides/target-file.md
version: 6
start:
  command: [npm, start]   # gets PORT and DATABASE_URL
  port: 3000
  downloads: false
schema:
  command: [npm, run, migrate]   # release in Procfile
stores:   # throwaway stores answer at these addresses
  "localhost:5432": postgres
companions:
  - {name: worker, command: [npm, run, worker]}   # from Procfile
request:
  method: POST
  path: /exports
  headers:
    Accept: application/json
    Content-Type: application/json
  body: '{"id": "{{key}}", "dataset": "rain"}'
key: {in: body, name: id, format: uuid4}
# other_body: ''   # a different request; it is sent under a used key
# contract: {profile: ietf}   # the answers that the service promises, see docs/reference/profiles.md
`
	for _, fix := range []result.Fix{
		{Field: "stores", Value: `{"sqs.us-east-1.amazonaws.com:443": sqs}`},
		{Field: "stores", Value: `{"localhost:5432": {kind: postgres, database: "shop"}}`},
		{Field: "start", Value: "{ready: http}"},
		{Field: "contract", Value: "{replay: {does: refuses, status: [409]}}"},
		{Field: "calls", Value: "{bank.example: {once: [POST /a]}}"},
		{Field: "calls", Value: "{bank.example: {once: [POST /b]}}"},
		{Field: "calls", Value: "{bank.example: {may_be: lost}}"},
		{Field: "answers", Value: "{success: [{status: 307}]}"},
		{Field: "answers", Value: `{try_again: [{status: 400, json: {error: "busy"}}]}`},
		{Field: "answers", Value: `{success: [{redirect: "/done"}]}`},
	} {
		var done bool
		if text, done = withDeclaration(text, fix); !done {
			t.Fatalf("%s does not fit:\n%s", fix.Line(), text)
		}
	}
}

func TestAnAnswerIsWrittenWithoutTheSecretsOfItsTest(t *testing.T) {
	const text = "version: 6\nstart: {command: [serve]}\nrequest: {path: /pay, headers: {Cookie: '${IDEMSTORM_UNSET_COOKIE}'}}\n"
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	err := Declare(file, result.Fix{Field: "not_compared", Value: "log", List: true})
	if got, _ := os.ReadFile(file); err != nil || string(got) != text+"not_compared: [log]\n" {
		t.Errorf("%v:\n%s", err, got)
	}
}
