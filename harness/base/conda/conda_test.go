package conda

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fake puts a micromamba on the PATH that runs a script. Its third argument but two is the prefix.
func fake(t *testing.T, script string) {
	t.Helper()
	dir := t.TempDir()
	if script != "" {
		if err := os.WriteFile(filepath.Join(dir, "micromamba"), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":/usr/bin:/bin")
}

func TestAPackageIsInstalledOnce(t *testing.T) {
	cache := t.TempDir()
	fake(t, `echo "$@" >> `+cache+`/asked; mkdir -p "$4/bin"; touch "$4/bin/server"`)
	for range 2 {
		bin, err := Install(t.Context(), cache, "server=1")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(bin, "server")); err != nil {
			t.Error(err)
		}
	}
	asked, err := os.ReadFile(filepath.Join(cache, "asked"))
	if err != nil || strings.Count(string(asked), "\n") != 1 || !strings.Contains(string(asked), "conda-forge --override-channels server=1") {
		t.Errorf("micromamba was called with %q, %v", asked, err)
	}
}

func TestAFailedInstallationLeavesNothing(t *testing.T) {
	cache := t.TempDir()
	fake(t, `mkdir -p "$4/bin"; echo trying; echo "no such package"; exit 1`)
	if _, err := Install(t.Context(), cache, "server=1"); err == nil || !strings.HasSuffix(err.Error(), "no such package") {
		t.Errorf("got %v", err)
	}
	fake(t, `printf 'critical libmamba Errors:\n    no network\n    Please report it\n'; exit 1`)
	if _, err := Install(t.Context(), cache, "server=1"); err == nil || !strings.HasSuffix(err.Error(), ": Errors: no network") {
		t.Errorf("got %v", err)
	}
	fake(t, "")
	if _, err := Install(t.Context(), cache, "server=1"); !errors.Is(err, ErrNoInstaller) {
		t.Errorf("got %v", err)
	}
	if left, _ := os.ReadDir(cache); len(left) != 1 { // the lock
		t.Errorf("left behind: %v", left)
	}
}
