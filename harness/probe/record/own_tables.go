package record

import (
	"path"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

var (
	createsTables = regexp.MustCompile(`(?i)\bcreate\s+(table|database)\b|synchronize\W+true|sequelize\.sync\(|\.create_all\b|AutoMigrate\(`)
	migrates      = regexp.MustCompile(`(?i)migrat|schema\.sql|\bdb push\b`)
	ofMigrations  = regexp.MustCompile(`(?i)migrat|schema|seed|(^|/)(scripts|bin|db|alembic)/`)
	ofPrograms    = regexp.MustCompile(`\.([cm]?[jt]s|py|rb|go|php|java|kt|cs|rs|exs?|sh)$`)
)

// MayMakeTables reports whether the service or the recorded tests seem to create their tables. It only says which
// set-up is tried first.
func MayMakeTables(t target.Target) bool {
	ofSuites := map[string]bool{} // the folders whose tests do
	var named []string            // the folders of the programs that the command names
	last, isProgram, isTest := "", false, false
	for file, line := range project.Lines(t.WorkDir()) {
		if file != last {
			last = file
			isProgram = ofPrograms.MatchString(file)
			isNamed := isProgram && isWordOf(t.Record, file)
			isTest = isNamed || ofTests.MatchString(file)
			if isNamed {
				named = append(named, path.Dir(file))
			}
		}
		switch {
		case !isProgram || !mayBeAboutTables(line):
		case isTest && (createsTables.MatchString(line) || migrates.MatchString(line)):
			ofSuites[path.Dir(file)] = true
		case createsTables.MatchString(line) && !ofMigrations.MatchString(file):
			return true
		}
	}
	for _, folder := range named {
		if ofSuites[folder] {
			return true
		}
	}
	return len(named) == 0 && len(ofSuites) > 0
}

// mayBeAboutTables spares most lines the slower patterns.
func mayBeAboutTables(line string) bool {
	line = strings.ToLower(line)
	for _, part := range []string{"create", "sync", "migrat", "schema", "push"} {
		if strings.Contains(line, part) {
			return true
		}
	}
	return false
}
