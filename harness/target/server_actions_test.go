package target

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestRecordedServerActionsGetOneKeyUnlessTheProjectHasItsOwn(t *testing.T) {
	t.Setenv(ServerActionsKey, "")
	dir := t.TempDir()
	service, err := Parse(filepath.Join(dir, "a.yaml"), []byte("version: 6\nlisten: true\nstart: {command: npm start}\n"))
	if err != nil {
		t.Fatal(err)
	}
	given := func() string {
		return strings.TrimPrefix(strings.Join(service.serverActionsKey(), ""), ServerActionsKey+"=")
	}
	if key, err := base64.StdEncoding.DecodeString(given()); err != nil || len(key) != 32 {
		t.Errorf("%q is no key for AES-256", given())
	}
	err = os.CopyFS(dir, fstest.MapFS{
		".next/BUILD_ID": {}, ".next/server/server-reference-manifest.json": {Data: []byte(`{"encryptionKey": "built"}`)},
	})
	if err != nil || given() != "built" {
		t.Errorf("with a build: %q, %v", given(), err)
	}
	t.Setenv(ServerActionsKey, "own")
	if given() != "" {
		t.Errorf("beside the user's key: %q", given())
	}
}
