package record

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestCodeThatMakesItsTablesIsToldFromAMigration(t *testing.T) {
	for _, c := range []struct {
		command, file, line string
		want                bool
	}{
		{"npm test", "test/helpers.js", "before(() => migrate())", true},
		{"npm test", "test/utils.ts", "synchronize: true,", true},
		{"bash smoke.sh", "src/server.js", "query('CREATE TABLE IF NOT EXISTS notes ()')", true},
		{"bash smoke.sh", "test/helpers.js", "before(() => migrate())", false},
		{"npm test", "migrations/1.js", "query('CREATE TABLE notes ()')", false},
		{"npm test", "tables.sql", "CREATE TABLE notes ()", false},
	} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{c.file: {Data: []byte(c.line)}, "smoke.sh": {Data: []byte("curl")}})
		if err != nil {
			t.Fatal(err)
		}
		of, err := target.Parse(filepath.Join(dir, "idemstorm.yaml"), []byte("{version: 6, start: {command: [serve]}, record: "+c.command+"}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := MayMakeTables(of); got != c.want {
			t.Errorf("%s with %q in %s: %v", c.command, c.line, c.file, got)
		}
	}
}
