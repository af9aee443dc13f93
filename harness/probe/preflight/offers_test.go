package preflight

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	plainOrder  = "version: 6\nstart:\n  command: [serve]\nrequest:\n  path: /orders\n  body: a=1\n"
	signedOrder = plainOrder + "  headers:\n    X-Signature: sha256=0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a\n"
	hmacHeaders = `headers: {X-Signature: "sha256={{signature}}"}}`
)

// refusedIn is an answer to the first request of a target file, in a project with further files.
func refusedIn(t *testing.T, text string, files map[string]string, status int, headers ...string) *refusal {
	t.Helper()
	dir := t.TempDir()
	all := fstest.MapFS{"idemstorm.yaml": {Data: []byte(text)}}
	for name, content := range files {
		all[name] = &fstest.MapFile{Data: []byte(content)}
	}
	err := os.CopyFS(dir, all)
	if err != nil {
		t.Fatal(err)
	}
	described, err := target.Load(filepath.Join(dir, "idemstorm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return &refusal{target: described, answer: service.Answer{Status: status, Received: contract.Received{Status: status, Headers: headers}}}
}

// checkOffered fails unless a repair is tried that writes a line into the target file. No repair may write the secret.
func checkOffered(t *testing.T, r *refusal, line string) {
	t.Helper()
	text, err := os.ReadFile(r.target.File())
	if err != nil {
		t.Fatal(err)
	}
	all := ""
	for _, offer := range repairs {
		for _, repair := range offer(r) {
			edited, done := repair.edit(r.target.File(), string(text))
			if done {
				all += edited + "---\n"
			}
		}
	}
	if !strings.Contains(all, line) || strings.Contains(all, "hunter2") {
		t.Errorf("want %q and no secret in the repaired files:\n%s", line, all)
	}
}

func TestEachRefusalIsOfferedItsRepair(t *testing.T) {
	for name, c := range map[string]struct {
		refusal *refusal
		writes  string
	}{
		"another spelling": {
			refusedIn(t, plainOrder, nil, http.StatusPermanentRedirect, "Location: /orders/"),
			"path: /orders/\n",
		},
		"a redirect after success": {
			refusedIn(t, plainOrder, nil, http.StatusTemporaryRedirect, "Location: /done"),
			`success: [{redirect: "/done"}]`,
		},
		"a signature of an unknown sender": {
			refusedIn(t, signedOrder, map[string]string{".env": "HMAC_SECRET=hunter2\n"}, http.StatusUnauthorized),
			`webhook: {sender: hmac, secret: "${HMAC_SECRET}", ` + hmacHeaders,
		},
		"a seed in SQL": {
			refusedIn(t, plainOrder, map[string]string{"seed.sql": "INSERT INTO names VALUES ('ann');"}, http.StatusNotFound),
			`reset: {file: "seed.sql"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			checkOffered(t, c.refusal, c.writes)
		})
	}
}

// refusedSetup is the error of the first setup request.
type refusedSetup struct{ error }

func (refusedSetup) SetupStep() int { return 0 }

func TestASetupThatWorksOnceIsSentOnce(t *testing.T) {
	r := refusedIn(t, plainOrder+"setup:\n  - request: {path: /users, body: name=ann}\n", nil, 0)
	r.afterSuccess = true
	r.err = refusedSetup{os.ErrExist}
	checkOffered(t, r, "- for: run")
}

func TestAServiceThatDropsARequestWithoutAKeyGetsNoMore(t *testing.T) {
	c := targetCheck{Client: &service.Client{}}
	c.Target = refusedIn(t, plainOrder, nil, 0).target
	drops := func(context.Context, effect.Kind, int) (controls.Request, error) {
		return controls.Request{Send: func(context.Context) (int, []byte, error) { return 0, nil, io.EOF }}, nil
	}
	request, err := c.notingRefusals(drops)(t.Context(), effect.Keyless, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = request.Send(t.Context())
	if c.refused == nil {
		t.Fatalf("%v is no refusal", err)
	}
	checkOffered(t, c.refused, "missing_key: {does: anything}")
}

func TestASignatureWithoutItsSecretGetsTheLineToWrite(t *testing.T) {
	why := refusedIn(t, signedOrder, nil, http.StatusUnauthorized).diagnosis()
	if !strings.Contains(why, hmacHeaders) {
		t.Error(why)
	}
}

func TestAMissingRowIsNamedWithTheSeedOfTheProject(t *testing.T) {
	r := refusedIn(t, plainOrder, map[string]string{"Makefile": "seed:\n\tfalse\n"}, http.StatusNotFound)
	r.missing.Table = "names"
	why := r.diagnosis() + r.seedProposal()
	if !strings.Contains(why, "found no row in names") || !strings.Contains(why, `--seed-with "make seed"`) {
		t.Error(why)
	}
}
