//go:build live

package bench_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAnAPIIsRecordedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		command         string
		guesses, starts int
	}{
		"its tests make their tables anew in each file": {"node test/route.js /notes && node test/route.js /tags", 0, 2},
		"its script needs the migration and the seed":   {"sh smoke.sh", 1, 3}, // a server that has answered it is not kept
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(0, os.CopyFS(dir, os.DirFS("testdata/notes")))
			must(0, os.WriteFile(filepath.Join(dir, "pg.js"), must(os.ReadFile("../idemstorm/testdata/node/pg.js")), 0o644))
			saved := count(t, dir, 0, "--only", "explore", "--record", c.command, "--", "node", "server.js")
			expectAtMost(t, saved, c.starts, 60) // each further recording would cost a start
			if len(saved.Routes) != 2 {
				t.Errorf("the routes are %+v", saved.Routes)
			}
			if file := string(must(os.ReadFile(filepath.Join(dir, "idemstorm.yaml")))); strings.Count(file, "found: true") != c.guesses {
				t.Errorf("the file must mark %d guesses:\n%s", c.guesses, file)
			}
		})
	}
}
