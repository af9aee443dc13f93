package target

import (
	"path/filepath"
	"testing"
)

func TestWithTwoSQLServersTheSchemaGoesToThatOfItsDialect(t *testing.T) {
	for _, c := range []struct {
		columns, url string
		inMySQL      bool
	}{
		{"id serial) -- not `mysql`", "mysql://b:3306/x", false},
		{"id int AUTO_INCREMENT)", "postgres://a:5432/x", true},
		{"id int)", "postgres://a:5432/x", false},
		{"id int)", "mysql://b:3306/x", true},
	} {
		t.Setenv("DATABASE_URL", c.url)
		text := `{version: 6, start: {command: [sh]}, request: {path: /}, stores: {"a:5432": postgres, "b:3306": mysql},
  schema: {sql: "CREATE TABLE t (` + c.columns + `"}}`
		parsed, err := Parse(filepath.Join(t.TempDir(), "idemstorm.yaml"), []byte(text))
		if err != nil || SQLRunsInMySQL(parsed) != c.inMySQL {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
