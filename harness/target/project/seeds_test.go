package project

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSeedsAreFoundByTheirNames(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"db/seeds/wallets.sql": "", "db/002_seed.down.sql": "", "db/schema.sql": "", "node_modules/a/seed.sql": "", "exceeded.sql": "",
		"package.json": `{"scripts": {"db:seed": "a", "db:seed:undo": "b", "start": "c"}}`, "Makefile": "run:\n\ta\nseed: run\n\tb\n",
	} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want := []Seed{{Command: "npm run db:seed"}, {Command: "make seed"}, {File: "db/seeds/wallets.sql"}}
	if got := (Project{Dir: dir}).Seeds(nil); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
