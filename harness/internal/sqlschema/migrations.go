package sqlschema

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	programMigration = regexp.MustCompile(`(?:^|/)V?\d[^/]*\.(?:go|py|rb|[cm]?js|ts|php|exs|java|kt|cs|sh)$`)
	downFile         = regexp.MustCompile(`(?i:(?:^|[/.])down|\.rollback|\.undo(?:\.[^/]*)?)\.(?i:sql)$|(?:^|/)U\d[\d._]*__[^/]*$`)
	downSuffix       = regexp.MustCompile(`([-_])down\.sql$`)
	downFolder       = regexp.MustCompile(`(^|/)down(/[^/]*)$`)
	flywayName       = regexp.MustCompile(`^(?:([VB])(\d[\d._]*?)|R)__`)
	digits           = regexp.MustCompile(`\d+`)
)

// upFiles sorts the SQL files, and leaves out those that undo a migration.
func upFiles(all []string) (files []string) {
	keys := map[string]string{}
	for _, file := range all {
		keys[file] = sortKey(file)
	}
	for file := range keys {
		// 007_scale_down.sql is an ordinary migration, unless there is a 007_scale_up.sql.
		twin := downFolder.ReplaceAllString(downSuffix.ReplaceAllString(file, "${1}up.sql"), "${1}up$2")
		undoes := downFile.MatchString(file) || twin != file && keys[twin] != ""
		if strings.EqualFold(filepath.Ext(file), ".sql") && !undoes {
			files = append(files, file)
		}
	}
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(cmp.Compare(keys[a], keys[b]), cmp.Compare(a, b)) })
	for i, file := range slices.Backward(files) {
		if m := flywayName.FindStringSubmatch(filepath.Base(file)); m != nil && m[1] == "B" {
			return files[i:] // a baseline replaces the versions up to its own
		}
	}
	return files
}

// sortKey orders paths with numbers by their value. Flyway's files go by their version in whatever folder, with
// repeatable ones last.
func sortKey(file string) string {
	switch m := flywayName.FindStringSubmatch(filepath.Base(file)); {
	case m == nil:
		file = "c" + file
	case m[1] == "":
		return "b" + filepath.Base(file)
	default:
		file = "a" + strings.ReplaceAll(m[2], "_", ".")
		if m[1] == "B" {
			file += " baseline"
		}
	}
	return digits.ReplaceAllStringFunc(file, func(n string) string { return fmt.Sprintf("%032s", n) })
}

// The lines by which goose, sql-migrate, dbmate, tern and MyBatis divide a file.
var (
	upMarker   = regexp.MustCompile(`(?i)^(?:--\s*(?:\+goose\s+|\+migrate\s+|migrate:)up)\b`)
	downMarker = regexp.MustCompile(`(?i)^(?:--\s*(?:\+goose\s+|\+migrate\s+|migrate:)down|` +
		`---- create above / drop below|--\s*//\s*@UNDO)\b`)
)

func upPart(sql string) string {
	var out strings.Builder
	down := false
	for line := range strings.Lines(sql) {
		up := upMarker.MatchString(strings.TrimSpace(line))
		if down = down && !up || downMarker.MatchString(strings.TrimSpace(line)); down || up {
			line = linesOf(line)
		}
		out.WriteString(line)
	}
	return out.String()
}

// linesOf keeps only the line breaks of a text.
func linesOf(text string) string { return strings.Repeat("\n", strings.Count(text, "\n")) }
