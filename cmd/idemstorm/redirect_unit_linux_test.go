package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func partsProject(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	if out, err := exec.Command("cp", "testdata/parts/server.js", "testdata/node/pg.js", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestANewTargetFileNeedsOneAgreementOnEachMachine(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("CI", "true")
	var f testFlags
	f.file = filepath.Join(partsProject(t, map[string]string{"a.yaml": "start: {command: [./docker]}\nrequest: {path: /a}"}), "a.yaml")
	var err error
	if f.target, err = target.Load(f.file); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		version    int
		flag, runs bool
	}{{3, false, true}, {4, false, false}, {4, true, true}, {4, false, true}} {
		f.target.Version, f.curl.unguarded = c.version, c.flag
		if err := f.agreeToFile(t.Context(), t.Output()); (err == nil) != c.runs {
			t.Errorf("test %d, %+v: %v", i+1, c, err)
		}
	}
}
