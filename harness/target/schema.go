package target

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// LoadSchema creates the tables of schema.file or schema.sql, also from a dump. binDir holds the programs of a throwaway
// SQL server, and is "" for a server of the user. Errors begin with the field.
func (t Target) LoadSchema(ctx context.Context, a Addresses, binDir string) error {
	return t.withScripts(func(scripts []sqlschema.Script) error {
		if a.MySQL == "" || t.prefersPostgres {
			return sqlschema.Postgres{DSN: a.Database, BinDir: binDir}.Load(ctx, scripts)
		}
		address, err := url.Parse(a.MySQL)
		if err != nil {
			return err
		}
		toldName := t.MySQL.Env != "" || t.DatabaseName(kindMySQL) != "" || t.usesPlaceholder("{{mysql_url") || t.usesPlaceholder("{{mysql_name")
		return sqlschema.MySQL{URL: address, OwnName: !toldName, BinDir: binDir}.Load(ctx, scripts)
	})
}

// executeSchema gives the SQL of each script to a function.
func (t Target) executeSchema(execute func(sql string) error) error {
	return t.withScripts(func(scripts []sqlschema.Script) error {
		for _, s := range scripts {
			if err := execute(s.SQL); err != nil {
				return err
			}
		}
		return nil
	})
}

// withScripts calls load if the schema has scripts.
func (t Target) withScripts(load func([]sqlschema.Script) error) error {
	field, scripts, err := t.schemaScripts()
	if err != nil {
		return fileError(field, err)
	}
	if len(scripts) == 0 {
		return nil
	}
	if t.WantsSeal() {
		if err := sqlschema.CheckContained(scripts, SQLRunsInMySQL(t)); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
	}
	if err := load(scripts); err != nil {
		return schemaError(field, len(scripts), err)
	}
	return nil
}

func (t Target) schemaScripts() (field string, scripts []sqlschema.Script, err error) {
	switch scripts, err = t.initScripts(); {
	case err != nil:
	case t.Schema.File != "":
		more, err := sqlschema.Read(t.path(t.Schema.File))
		return "schema.file", append(scripts, more...), err
	case t.Schema.SQL != "":
		return "schema.sql", append(scripts, sqlschema.Script{SQL: t.Schema.SQL}), nil
	}
	return "schema.compose", scripts, err
}

// missingExtension is what PostgreSQL says of an extension that is not installed; the second form is that up to version 14.
var missingExtension = regexp.MustCompile(`extension "[^"]+" is not available|could not open extension control file`)

// SchemaError says that the file or the command of the schema has failed.
type SchemaError struct{ error }

func (e SchemaError) Unwrap() error { return e.error }

const undefinedFunction = "42883"

func schemaError(field string, scripts int, err error) error {
	err = SchemaError{err}
	if missingExtension.MatchString(err.Error()) {
		return fmt.Errorf("%s: %w; the test runs the PostgreSQL of this machine, so install the extension there, "+
			"or name a PostgreSQL that has it with --pg-bin", field, err)
	}
	if strings.Contains(err.Error(), "(SQLSTATE "+undefinedFunction+")") {
		return fmt.Errorf("%s: %w; if that needs a newer PostgreSQL than the test has found, name its programs with --pg-bin, "+
			"or its image in your Compose file; otherwise create it first", field, err)
	}
	if field == "schema.compose" {
		return fmt.Errorf("%s: %w; correct that script, or remove this field and create the tables with schema.file or schema.command", field, err)
	}
	if field == "schema.file" && scripts > 1 {
		return fmt.Errorf("%s: %w; the files of a folder run in the order of their names. If they need another, use schema.command or --migrate; "+
			"otherwise correct that file", field, err)
	}
	return fmt.Errorf("%s: %w; correct it, so that it creates the tables of an empty database", field, err)
}

// schemaHas searches the SQL of the schema.
func (t Target) schemaHas(pattern *regexp.Regexp) bool {
	_, scripts, _ := t.schemaScripts() // loading them reports the error
	return slices.ContainsFunc(scripts, func(s sqlschema.Script) bool { return pattern.MatchString(s.SQL) })
}
