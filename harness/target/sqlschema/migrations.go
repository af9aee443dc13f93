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
	programMigration = lazyRegexp(`(?:^|/)V?\d[^/]*\.(?:go|py|rb|[cm]?js|ts|php|exs|java|kt|cs|sh)$`)
	downFile         = lazyRegexp(`(?i:(?:^|[/.])down|\.rollback|\.undo(?:\.[^/]*)?)\.(?i:sql)$|(?:^|/)U\d[\d._]*__[^/]*$`)
	direction        = lazyRegexp(`(?i)(?:^|[-_./])(?:(down|downgrade|rollback|revert|undo)s?|up|upgrade|do)(?:/|\.sql$)`)
	flywayName       = lazyRegexp(`^(?:([VB])(\d[\d._]*?)|R)__`)
	digits           = lazyRegexp(`\d+`)
)

// upFiles sorts the SQL files, and leaves out those that undo a migration.
func upFiles(all []string) (files []string) {
	keys, forward := map[string]string{}, map[string]bool{}
	for _, file := range all {
		keys[file] = sortKey(file)
		if migration, back := withoutDirection(file); !back {
			forward[migration] = true
		}
	}
	for file := range keys {
		// 007_scale_down.sql is an ordinary migration, unless there is a 007_scale.sql or a 007_scale_up.sql.
		migration, back := withoutDirection(file)
		undoes := downFile().MatchString(file) || back && forward[migration]
		if strings.EqualFold(filepath.Ext(file), ".sql") && !undoes {
			files = append(files, file)
		}
	}
	dataAfterSchema(files, keys)
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(cmp.Compare(keys[a], keys[b]), cmp.Compare(a, b)) })
	if slices.ContainsFunc(files, func(file string) bool { return flywayName().MatchString(filepath.Base(file)) }) {
		return asFlyway(files)
	}
	return files
}

var (
	springSchema = lazyRegexp(`^schema(-\w+)?\.sql$`)
	springData   = lazyRegexp(`^data(-\w+)?\.sql$`)
)

// dataAfterSchema changes the sort keys, so that Spring's data.sql runs after the schema.sql of its folder.
func dataAfterSchema(files []string, keys map[string]string) {
	last := map[string]string{} // the key of the last schema, by folder
	for _, file := range files {
		if dir, name := filepath.Split(file); springSchema().MatchString(name) {
			last[dir] = max(last[dir], keys[file])
		}
	}
	for _, file := range files {
		if dir, name := filepath.Split(file); last[dir] != "" && springData().MatchString(name) {
			keys[file] = last[dir] + " " + name
		}
	}
}

// withoutDirection takes the word for a direction off the end of a file's name, or else off that of its folder. back
// tells that the word is one for undoing.
func withoutDirection(file string) (migration string, back bool) {
	dir, name := filepath.Split(file)
	if m := direction().FindStringSubmatch(name); m != nil {
		return dir + strings.TrimSuffix(name, m[0]) + ".sql", m[1] != ""
	}
	if m := direction().FindStringSubmatch(filepath.Base(dir) + "/"); m != nil {
		return filepath.Join(strings.TrimSuffix(dir, m[0]), name), m[1] != ""
	}
	return file, false
}

var flywayCallback = lazyRegexp(`^((?:before|after)[A-Z][A-Za-z]*)(?:__.*)?\.sql$`)

// asFlyway begins at the last baseline. Of the callbacks it keeps those around a successful migration, once each.
func asFlyway(files []string) []string {
	var before, migrations, after []string
	for _, file := range files {
		name := filepath.Base(file)
		if m := flywayName().FindStringSubmatch(name); m != nil && m[1] == "B" {
			migrations = nil // a baseline replaces the versions up to its own
		}
		switch m := flywayCallback().FindStringSubmatch(name); {
		case m == nil:
			migrations = append(migrations, file)
		case m[1] == "beforeMigrate", m[1] == "beforeEachMigrate":
			before = append(before, file)
		case m[1] == "afterMigrate", m[1] == "afterEachMigrate", m[1] == "afterMigrateApplied":
			after = append(after, file)
		}
	}
	return slices.Concat(before, migrations, after)
}

// sortKey orders paths with numbers by their value. Flyway's files go by their version in whatever folder, with
// repeatable ones last.
func sortKey(file string) string {
	switch m := flywayName().FindStringSubmatch(filepath.Base(file)); {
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
	return digits().ReplaceAllStringFunc(file, func(n string) string { return fmt.Sprintf("%032s", n) })
}

// markers are the lines by which a tool divides a file.
type markers struct{ up, down *regexp.Regexp }

var (
	// Of goose, sql-migrate, dbmate, Play, tern and MyBatis.
	directives = markers{
		regexp.MustCompile(`(?i)^(?:--\s*(?:\+goose\s+|\+migrate\s+|migrate:)up|(?:#|--)[\s-]*!Ups)\b`),
		regexp.MustCompile(`(?i)^(?:--\s*(?:\+goose\s+|\+migrate\s+|migrate:)down|(?:#|--)[\s-]*!Downs|` +
			`---- create above / drop below|--\s*//\s*@UNDO)\b`),
	}
	// Of node-pg-migrate, and plain Up and Down. An ordinary comment may read alike, so down counts only beside up.
	headings = markers{
		regexp.MustCompile(`(?im)^[ \t]*--[ \t-]*up(?:[ \t]+migration|[ \t]*$)`),
		regexp.MustCompile(`(?i)^--[\s-]*down(?:\s+migration|$)`),
	}
)

func upPart(sql string) string {
	if sql = directives.upPart(sql); headings.up.MatchString(sql) {
		return headings.upPart(sql)
	}
	if at := undoHeading().FindStringIndex(sql); at != nil && creates().MatchString(sql[:at[0]]) && !creates().MatchString(sql[at[0]:]) {
		return sql[:at[0]] + linesOf(sql[at[0]:])
	}
	return sql
}

// A heading without its twin begins the down part if the statements above it create, and those below it only remove.
var (
	undoHeading = lazyRegexp(`(?im)^[ \t]*--[ \t-]*(?:down|downgrade|rollback|revert|undo)(?:[ \t]+migration)?[ \t:-]*\n` +
		`(?:\s|--.*\n|begin;)*(?:drop|delete|alter\s[^;]*\bdrop)\b`)
	creates = lazyRegexp(`(?im)^[ \t]*(?:create|insert|alter\s[^;]*\badd)\b`)
)

func (m markers) upPart(sql string) string {
	var out strings.Builder
	down := false
	for line := range strings.Lines(sql) {
		up := m.up.MatchString(strings.TrimSpace(line))
		if down = down && !up || m.down.MatchString(strings.TrimSpace(line)); down || up {
			line = linesOf(line)
		}
		out.WriteString(line)
	}
	return out.String()
}

// linesOf keeps only the line breaks of a text.
func linesOf(text string) string { return strings.Repeat("\n", strings.Count(text, "\n")) }
