package record

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/target"
)

func builtWith(t *testing.T, id string) target.Target {
	t.Helper()
	dir := t.TempDir()
	manifest := `{"node": {"` + id + `": {"filename": "app/actions.js", "exportedName": "refund"},
		"40cc": {"filename": "app/actions.js", "exportedName": "pay"}}}`
	built, err := target.Parse(filepath.Join(dir, "a.yaml"), []byte("version: 6\nlisten: true\nstart: {command: npm start}\n"))
	err = errors.Join(err, os.CopyFS(dir, fstest.MapFS{
		".next/BUILD_ID": {}, ".next/server/server-reference-manifest.json": {Data: []byte(manifest)},
	}))
	if err != nil {
		t.Fatal(err)
	}
	return built
}

func TestAnExportedServerActionGetsItsIDInAnotherBuild(t *testing.T) {
	for _, c := range []Click{
		{Method: "POST", Path: "/", Header: http.Header{actionHeader: {"40aa"}}},
		{Method: "POST", Path: "/", Body: part(`"$ACTION_ID_40aa"`, "")},
	} {
		text, _, err := Clicks{Requests: []*Click{&c}}.Export(builtWith(t, "40aa"), Recording{})
		var loaded Clicks
		if err := errors.Join(err, json.Unmarshal(text, &loaded), loaded.fillIn(os.Getenv)); err != nil {
			t.Fatal(err)
		}
		if id := actionID(*actionsBuiltFor(builtWith(t, "40bb")).renew(loaded.Requests[0])); id != "40bb" {
			t.Errorf("the id is %q: %s", id, text)
		}
	}
}

func TestALostServerActionNamesTheKey(t *testing.T) {
	var p Player
	lost := answer{status: http.StatusNotFound, header: http.Header{"X-Nextjs-Action-Not-Found": {"1"}}}
	p.compare(&Click{Route: "POST /", Status: http.StatusOK}, Request{click: &click{}}, lost)
	if !strings.Contains(p.stale, target.ServerActionsKey) {
		t.Error(p.stale)
	}
}
