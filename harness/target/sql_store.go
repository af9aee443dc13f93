package target

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// These match what shows the dialect of a schema.
var (
	onlyInMySQL     = regexp.MustCompile("(?i)`|" + `/\*!\d|\bengine\s*=|\b(auto_increment|unsigned|(tiny|medium|long)(int|text|blob))\b`)
	usualInPostgres = regexp.MustCompile(`(?i)::|\$\$|\bpublic\.|\btable "|[\w"] +((big)?serial|uuid)\b|` +
		`\b(timestamptz|jsonb|bytea|as identity|time zone|create (extension|type)|on conflict|text (not null )?(primary key|unique))\b`)
	commentOrText = regexp.MustCompile(`--.*|(?s:/\*[^!].*?\*/)|'[^']*'`)
)

// SQLRunsInMySQL reports whether the schema and the other SQL of a target file are meant for MySQL.
func SQLRunsInMySQL(t Target) bool { return t.UsesMySQL() && !t.prefersPostgres }

// hasTablesInPostgres decides for a file that names both SQL servers: by the dialect of the schema, or else by the
// variables of the project.
func (t Target) hasTablesInPostgres() bool {
	if !t.UsesMySQL() || !t.dials(kindPostgres) {
		return false
	}
	t.prefersPostgres = true           // so the scripts get no statement for MySQL
	_, scripts, _ := t.schemaScripts() // loading them reports the error
	has := func(pattern *regexp.Regexp) bool {
		return slices.ContainsFunc(scripts, func(s sqlschema.Script) bool {
			const enough = 256 << 10
			return pattern.MatchString(commentOrText.ReplaceAllString(s.SQL[:min(len(s.SQL), enough)], " "))
		})
	}
	if len(scripts) == 0 || has(onlyInMySQL) {
		return false
	}
	named := map[string]bool{kindMySQL: t.MySQL != MySQL{}}
	for _, a := range t.projectAddresses {
		_, s, listed := t.StoreAt(a.Addr)
		if a.Name == t.Start.DatabaseEnv && listed && !a.Other {
			named = map[string]bool{s.Kind: true}
			break
		}
		named[s.Kind] = true
	}
	return has(usualInPostgres) || named[kindPostgres] && !named[kindMySQL]
}
