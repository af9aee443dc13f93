//go:build live

package testbed

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestExportedClicksGetNoDatabaseThatGitIgnores(t *testing.T) {
	const file = "version: 6\nlisten: true\nstart: {command: [unused]}\nstores: {./own.db: sqlite}\n"
	for script, isEmpty := range map[string]bool{
		"touch ci.clicks.json":                         true,
		"touch ci.clicks.json; git add --force own.db": false,
		"touch other.clicks.json":                      false,
	} {
		dir := t.TempDir()
		prepare := exec.Command("sh", "-ec", inSQLite+`'CREATE TABLE t (n)'; git init -q; echo own.db > .gitignore; printf "$0" > ci.yaml; `+script, file)
		prepare.Dir = dir
		out, err := prepare.CombinedOutput()
		if err != nil {
			t.Fatal(err, string(out))
		}
		described, err := target.Load(filepath.Join(dir, "ci.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		b := &Testbed{Target: described, options: Options{Target: described, Dir: t.TempDir()}}
		b.enterWorkDir()
		b.openGuard()
		err = b.protectFiles(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		own, _ := os.ReadFile(filepath.Join(dir, "own.db"))
		if got := len(b.viewed.blank) > 0; got != isEmpty || len(own) == 0 {
			t.Errorf("after %q the service gets an empty database: %v; the user's has %d bytes", script, got, len(own))
		}
		err = b.Close(t.Context())
		if err != nil {
			t.Error(err)
		}
	}
}
