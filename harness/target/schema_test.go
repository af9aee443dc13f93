package target

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAMissingExtensionIsNoMistakeInTheSchema(t *testing.T) {
	for text, want := range map[string]string{
		`schema.sql:1: ERROR: extension "vector" is not available`:                                "install the extension",
		`ERROR: could not open extension control file "/share/extension/vector.control": No such`: "install the extension",
		`schema.sql:1: ERROR: function uuidv7() does not exist (SQLSTATE 42883)`:                  "--pg-bin",
		`schema.sql:1: ERROR: type "vector" does not exist`:                                       "correct it",
	} {
		if got := schemaError("schema.file", 1, errors.New(text)).Error(); !strings.Contains(got, text) || !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestAFailedFolderOfMigrationsTellsItsOrder(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"add_key.sql", "create_orders.sql"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("SELECT 1;"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]bool{dir: true, filepath.Join(dir, "add_key.sql"): false} {
		var shop Target
		shop.Schema.File = path
		err := shop.executeSchema(func(string) error { return errors.New("no such table") })
		if err == nil || strings.Contains(err.Error(), "order of their names") != want {
			t.Errorf("%s: %v", path, err)
		}
	}
}
