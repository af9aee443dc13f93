//go:build live

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// The scripts test the commands and their exit codes with real servers and a real PostgreSQL.
func TestCommandLine(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/script")
}

func runScripts(t *testing.T, dir string) {
	testscript.Run(t, testscript.Params{
		Dir: dir,
		Setup: func(e *testscript.Env) error {
			// The throwaway PostgreSQL runs as another user, which cannot enter a test's private folders.
			e.Setenv("TMPDIR", os.TempDir())
			e.Setenv("HOME", e.WorkDir)
			if cache, err := os.UserCacheDir(); err == nil {
				e.Setenv("XDG_CACHE_HOME", cache) // clusters start from a template that is kept there
			}
			e.Setenv("GOGC", os.Getenv("GOGC")) // the Makefile sets it, since short processes then need less of the processors
			e.Setenv("NO_COLOR", "1")
			e.Setenv("COLUMNS", "100")
			service, err := filepath.Abs("testdata/node")
			if err != nil {
				return err
			}
			e.Setenv("SERVICE", service)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "fits": fits, "fits-run": fitsRun, "postgres": startCluster, "await": awaitFile, "fetch": fetch, "dashboard": dashboard},
	})
}
