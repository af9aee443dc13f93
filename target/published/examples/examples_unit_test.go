package examples_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// Otherwise npm would always use the registry from which the lock file was written.
func TestLockFilesNameNoRegistry(t *testing.T) {
	locks, err := filepath.Glob("*/package-lock.json")
	if err != nil || len(locks) == 0 {
		t.Fatal("no lock files: ", err)
	}
	for _, lock := range locks {
		text, err := os.ReadFile(lock)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte(`"resolved"`)) || !bytes.Contains(text, []byte(`"integrity"`)) {
			t.Errorf("%s: write it by npm install --package-lock-only --omit-lockfile-registry-resolved", lock)
		}
	}
}
