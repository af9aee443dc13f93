package target

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func TestSecretsAreKnownByWhereTheyComeFrom(t *testing.T) {
	t.Setenv("SOME_HOOK", "http://127.0.0.1:1/hooks/planted0inherited")
	t.Setenv("SOME_BRANCH", "feature/shop-2")
	dir := filepath.Join(t.TempDir(), "my-shop-2")
	const env = "HOOK=http://127.0.0.1:1/services/T0/planted-hook-1\nANY=planted-file-1\nAPP=my-shop-2\n" +
		"QUEUE=order_events\nLIMIT=100000000000000\nCACHE=cache.internal:6379\nSTAGE=at-most-once\n"
	if err := os.MkdirAll(dir, 0o755); err != nil || os.WriteFile(filepath.Join(dir, "test.env"), []byte(env), 0o600) != nil {
		t.Fatal("cannot write the env file:", err)
	}
	loaded, err := Parse(filepath.Join(dir, "idemstorm.yaml"), []byte(`version: 6
env_file: test.env
start: {command: [serve], env: {A: planted0start, MODE: check-then-insert-2}}
setup: [{request: {path: "/login?t=planted-setup-1", headers: {X-A: planted-setup-2}}}]
request:
  path: /orders?key=planted-query-1&currency=EUR&day=2026-01-31&planted-query-2
  headers: {X-B: planted-header-1, X-Topic: orders/create, X-Ref: "{{unique}}", Accept: application/vnd.shop.v2+json}
  body: {pwd: planted-body-1, card: {number: "4000056655665556"}, house: {number: "1234567890123"}}
`))
	if err != nil {
		t.Fatal(err)
	}
	r := loaded.Redactor()
	for secret := range strings.FieldsSeq("planted0inherited planted-hook-1 planted-file-1 planted0start planted-setup-1 " +
		"planted-setup-2 planted-query-1 planted-query-2 planted-header-1 planted-body-1 4000056655665556") {
		if got := r.Text("saw " + secret); strings.Contains(got, secret) || got != r.Text("saw "+secret) {
			t.Errorf("%s became %s", secret, got)
		}
	}
	for harmless := range strings.FieldsSeq("feature/shop-2 http://127.0.0.1:1/services/T0 order_events 100000000000000 " +
		"cache.internal:6379 at-most-once check-then-insert-2 EUR 2026-01-31 orders/create application/vnd.shop.v2+json " +
		"1234567890123 PWD=/home/ann/shop2 " + dir) {
		if got := r.Text(harmless); got != harmless {
			t.Errorf("%s became %s", harmless, got)
		}
	}
}

func TestACredentialOfAnEnvFileIsHiddenHoweverShortItIs(t *testing.T) {
	const env = "SMTP_PASSWORD=tr0ub\nDOOR_PIN=4815\nADMIN_PW=tulip\nGATE=open-sesame\nDB_NAME=ledgers\nDB_PASSWORD=ledgers\nWORKERS=2\n"
	for _, sealed := range []string{"true", "false"} {
		dir := t.TempDir()
		log := filepath.Join(dir, "server.log")
		const printed = "tr0ub 4815 tulip open-sesame ledgers 2 48150 tulips u7Kq2Zx9Lm4T"
		if err := errors.Join(os.WriteFile(filepath.Join(dir, ".env"), []byte(env), 0o600), os.WriteFile(log, []byte(printed), 0o600)); err != nil {
			t.Fatal(err)
		}
		loaded, err := Parse(filepath.Join(dir, "idemstorm.yaml"), []byte("start: {command: [serve]}\nrequest: {path: /hooks/u7Kq2Zx9Lm4T}\nsealed: "+sealed))
		if err != nil {
			t.Fatal(err)
		}
		pseudonyms := regexp.MustCompile(`redacted-\w+`)
		quoted, _ := process.LastLines(log, 1)
		err = loaded.Redactor().Logs(dir)
		saved, _ := os.ReadFile(log)
		for _, c := range []struct{ what, got, want string }{
			{"a log", string(saved), "* ${DOOR_PIN} ${ADMIN_PW} ${GATE} ${DB_PASSWORD} 2 48150 tulips *"},
			{"a quoted line", loaded.Redactor().Text(quoted[0]), "${SMTP_PASSWORD} ${DOOR_PIN} ${ADMIN_PW} open-sesame ledgers 2 48150 tulips *"},
			{"a row", loaded.Redactor().Text(printed), "* 4815 tulip open-sesame ledgers 2 48150 tulips *"},
		} {
			if got := pseudonyms.ReplaceAllString(c.got, "*"); got != c.want || err != nil {
				t.Errorf("sealed: %s: %s has %q, want %q; %v", sealed, c.what, got, c.want, err)
			}
		}
	}
}
