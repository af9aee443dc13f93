package probe

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestARunThatIsTakenBackLeavesTheFilesOfTheUser(t *testing.T) {
	dir := t.TempDir()
	err := os.WriteFile(filepath.Join(dir, "mine.js"), nil, 0o600)
	takeBack := MarkFolder(dir)
	err = errors.Join(err, os.WriteFile(filepath.Join(dir, "result.json"), nil, 0o600), takeBack())
	left, _ := os.ReadDir(dir)
	if err != nil || len(left) != 1 || left[0].Name() != "mine.js" {
		t.Error(err, left)
	}
}
