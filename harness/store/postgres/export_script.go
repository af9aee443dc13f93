package pgstore

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

var (
	createsCounted = regexp.MustCompile(`(?i)^CREATE\s+(?:UNLOGGED\s+|CONSTRAINT\s+)?(TABLE|TRIGGER|POLICY)\s`)
	switchesTo     = regexp.MustCompile(`^\\connect (?:-reuse-previous=on "dbname='(.*)'"|"?([^"\s]+))`)
	// cleans matches what --clean writes before the first object. In an empty database it would fail.
	cleans   = regexp.MustCompile(`(?s)^(?:DROP |ALTER .* DROP |CREATE OR REPLACE VIEW |SELECT pg_catalog\.lo_unlink)`)
	addsData = regexp.MustCompile(`^(?:CREATE|COPY|INSERT) `)
	// ofItsServer matches what withoutServer leaves out, and what an empty database has or does not need.
	ofItsServer = regexp.MustCompile(`^(?:SET default_tablespace |(?:RE)?SET SESSION AUTHORIZATION|SECURITY LABEL |` +
		`(?:CREATE|ALTER|DROP|COMMENT ON|(?:GRANT|REVOKE) [A-Z, ]+ ON) (?:DATABASE|PUBLICATION|SUBSCRIPTION) |` +
		`UPDATE pg_catalog\.pg_database |CREATE SCHEMA "?public"?;|SELECT \* FROM pg_catalog\.pg_restore_)`)
)

// scriptReader takes one database from what pg_dump, pg_dumpall or pg_restore has printed.
type scriptReader struct {
	*exported
	ofCluster bool
	current   string // database
	begun     bool   // the chosen one has its first object
}

func readScript(o store.Origin, sql string) (_ *exported, err error) {
	r := scriptReader{exported: &exported{content: store.Content{}, roles: roles{attributes: map[string]string{}}}}
	r.ofCluster = strings.Contains(sql, "\n-- PostgreSQL database cluster dump\n")
	if r.ofCluster {
		r.chosen, err = o.Choose(databasesWithTables(sql))
	}
	change := r.count
	isOfTool := r.ofCluster || strings.Contains(sql, "\nSET check_function_bodies = false;")
	if isOfTool {
		change = r.take
	}
	sql = sqlschema.RewritePostgres(sql, change)
	if isOfTool && r.content["table"] == 0 { // its rows have what the triggers of the schema would add
		sql = "SET session_replication_role = replica; " + sql
	}
	r.script = sqlschema.Script{File: o.File, SQL: sql}
	r.bare = isOfTool && r.current == "" && r.content["table"] > 0
	return r.exported, err
}

func databasesWithTables(sql string) (names []string) {
	current := ""
	sqlschema.RewritePostgres(sql, func(statement string) string {
		if m := switchesTo.FindStringSubmatch(statement); m != nil {
			current = m[1] + m[2]
		} else if createsCounted.MatchString(statement) && !slices.Contains(names, current) {
			names = append(names, current)
		}
		return ""
	})
	return names
}

func (r *scriptReader) count(statement string) string {
	if m := createsCounted.FindStringSubmatch(statement); m != nil {
		r.content[strings.ToLower(m[1])]++
	}
	return statement
}

// take returns "" for a statement that must not run in the test's database.
func (r *scriptReader) take(statement string) string {
	if m := switchesTo.FindStringSubmatch(statement); m != nil {
		r.current = m[1] + m[2]
		if r.ofCluster {
			return ""
		}
		return statement // the loader refuses a second database
	}
	if s, database, is := settingIn(statement); is {
		if !r.ofCluster || database == "" || database == r.chosen {
			r.settings = append(r.settings, s)
		}
		return ""
	}
	if r.ofCluster {
		r.roles.readStated(statement, r.chosen)
	} else {
		r.roles.readImplied(statement)
	}
	isElsewhere := r.ofCluster && (r.current == "" || r.current != r.chosen)
	if isElsewhere || ofItsServer.MatchString(statement) || !r.begun && cleans.MatchString(statement) {
		return ""
	}
	r.begun = r.begun || addsData.MatchString(statement)
	return r.count(statement)
}
