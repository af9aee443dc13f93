//go:build live

package api_test

import (
	"os"
	"path/filepath"
	"testing"
)

// installDesk puts another service in the place of boxoffice, whose packages it uses.
func installDesk(t *testing.T) project {
	t.Helper()
	p := install(t)
	src := filepath.Join(p.dir, "src")
	if err := os.RemoveAll(src); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(src, os.DirFS("testdata/desk")); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestOnlyARouteThatReplaysAsRecordedGetsAVerdict(t *testing.T) {
	t.Parallel()
	flags := []string{"--schema", "src/schema.sql", "--only", "explore", "--route", "POST /guarded", "--route", "POST /bonus", "--route", "POST /photo"}
	installDesk(t).expect(t, "", record("node src/suite.js", flags...), 5,
		"POST /guarded: the recorded request got 200, but its replay got 409",
		"POST /bonus: the replay does less than the recorded request, which also added a row to bonuses",
		"✓ POST /photo")
}

func TestASessionInMemoryIsMadeAnewAndNoKillEndsIt(t *testing.T) {
	t.Parallel()
	flags := []string{"--schema", "src/schema.sql", "--only", "crash-points", "--route", "POST /private"}
	installDesk(t).expect(t, "", record("node src/suite.js", flags...), 0, "logged in again", "✓ POST /private")
}
