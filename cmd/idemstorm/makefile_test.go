//go:build live

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAMissingDatabaseFailsInCIAndIsNamedElsewhere(t *testing.T) {
	for ci, want := range map[string]string{"true": "CI must test MySQL", "": "NOT RUN: the tests with MySQL and MongoDB"} {
		cmd := exec.Command("make", "--no-print-directory", "mysql-protocol", "mongo", "not-run",
			"NEED_CONDA=false", "NOT_RUN="+filepath.Join(t.TempDir(), "not-run"))
		cmd.Dir, cmd.Env = "../..", append(os.Environ(), "CI="+ci, "MAKEFLAGS=")
		out, err := cmd.CombinedOutput()
		if (err != nil) != (ci != "") || !strings.Contains(string(out), want) {
			t.Errorf("CI=%s: %v: %s", ci, err, out)
		}
	}
}
