package project

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/variables"
)

// Migration is a way in which the project creates its tables: SQL files, or a command. It is a guess until it has run.
type Migration struct{ File, Command string }

var (
	namesMigration = regexp.MustCompile(`(?i)migrat|^(db|database|schema|prisma)[:_-]?(push|setup|init|prepare|deploy|load|sync|upgrade)$|` +
		`^(setup|init)[:_-]?(db|database)$`)
	doesNotMigrate = regexp.MustCompile(`(?i)^(pre|post)(migrat|db)|(^|[^a-z])(undo|down|revert|rollback|redo|drop|make\w*|create|generate|gen|new|` +
		`add|status|show|list|check|diff|version|force|test|prod|production|staging|remote)([^a-z]|$)`)
	// runsElsewhere matches the programs that hand a command to another machine or a container, beyond the seal.
	runsElsewhere = regexp.MustCompile(`(?i)(^|[^a-z])(docker|podman|compose|ssh|kubectl|heroku|flyctl|railway|sudo)([^a-z]|$)`)
	makeRule      = regexp.MustCompile(`(?m)^([\w-]+):(?:[^=\n].*)?((?:\n\t.*)*)$`)

	inMigrations = regexp.MustCompile(`(?i)^((?:.*?/)??(?:migrations?|migrate|drizzle))/`)
	isSchemaFile = regexp.MustCompile(`(?i)(^|/)(schema|structure|init|tables|database|db)\.sql$`)
)

// migrationTools has the pattern of a file that each project with a tool has, and the command of that tool.
var migrationTools = [][2]string{
	{"prisma/migrations", "npx --no-install prisma migrate deploy"},
	{"prisma/schema*", "npx --no-install prisma db push"},
	{"knexfile.*", "npx --no-install knex migrate:latest"},
	{"drizzle.config.*", "npx --no-install drizzle-kit push --force"},
	{"node_modules/.bin/sequelize", "npx --no-install sequelize db:migrate"},
	{"node_modules/.bin/node-pg-migrate", "npx --no-install node-pg-migrate up"},
	{"manage.py", "python3 manage.py migrate"},
	{"alembic.ini", "python3 -m alembic upgrade head"},
	{"migrations/alembic.ini", "python3 -m flask db upgrade"},
	{"bin/rails", "bin/rails db:migrate"},
	{"artisan", "php artisan migrate --force"},
	{"config/packages/doctrine_migrations.yaml", "php bin/console doctrine:migrations:migrate --no-interaction"},
	{"priv/repo/migrations", "mix ecto.migrate"},
	{"cmd/migrate/main.go", "go run ./cmd/migrate up"},
}

// Migrations lists the scripts of the project, then the usual tools, then the SQL files. A command comes first because
// it also notes what it has applied. server is the command of the service. Migrations runs nothing.
func (p Project) Migrations(server []string) (list []Migration) {
	if p.Dir == "" {
		return nil
	}
	for _, command := range p.scripts(func(name string) bool { return namesMigration.MatchString(name) && !doesNotMigrate.MatchString(name) }) {
		list = append(list, Migration{Command: command})
	}
	for _, tool := range migrationTools {
		if p.has(tool[0]) {
			list = append(list, Migration{Command: strings.Replace(tool[1], "python3", p.python(server), 1)})
		}
	}
	var schemas []Migration
	files := p.sqlFiles()
	for _, file := range files {
		switch m := inMigrations.FindStringSubmatch(file); {
		case m != nil && !slices.Contains(list, Migration{File: m[1]}):
			list = append(list, Migration{File: m[1]})
		case m == nil && isSchemaFile.MatchString(file):
			schemas = append(schemas, Migration{File: file})
		}
	}
	if list = append(list, schemas...); len(list) > 0 {
		return list
	}
	// Among several files, we would have to guess which one has the constraints of today.
	if files = slices.DeleteFunc(files, func(file string) bool { return !p.createsTables(file) }); len(files) == 1 {
		return []Migration{{File: files[0]}}
	}
	return nil
}

var createsTable = regexp.MustCompile(`(?im)^\s*create\s+table\s`)

func (p Project) createsTables(file string) bool {
	text, _ := variables.ReadText(filepath.Join(p.Dir, file)) // a file that cannot be read proposes nothing
	return createsTable.MatchString(text)
}

func (p Project) has(pattern string) bool {
	found, _ := fs.Glob(os.DirFS(p.Dir), pattern) // the patterns are valid
	return len(found) > 0
}

// python is the one that has the packages of the service.
func (p Project) python(server []string) string {
	switch {
	case len(server) > 1 && server[1] == "run" && slices.Contains([]string{"uv", "poetry", "pipenv", "pdm"}, server[0]):
		return server[0] + " run python"
	case len(server) > 0 && strings.HasPrefix(filepath.Base(server[0]), "python"):
		return server[0]
	}
	for _, own := range []string{".venv/bin/python", "venv/bin/python"} {
		if p.has(own) {
			return own
		}
	}
	return "python3"
}

// packageJSON is what matters of package.json.
type packageJSON struct {
	Scripts map[string]string
	Prisma  struct{ Seed string }
}

func (p Project) packageJSON() (m packageJSON) {
	text, _ := variables.ReadText(filepath.Join(p.Dir, "package.json")) // a file that cannot be read proposes nothing
	_ = json.Unmarshal([]byte(text), &m)
	return m
}

// scripts are the commands for those of package.json and of the Makefile whose names fit.
func (p Project) scripts(fits func(name string) bool) (commands []string) {
	scripts := p.packageJSON().Scripts
	for _, name := range slices.Sorted(maps.Keys(scripts)) {
		if fits(name) && plainCommand.MatchString(name) && !runsElsewhere.MatchString(scripts[name]) {
			commands = append(commands, "npm run "+name)
		}
	}
	makefile, _ := variables.ReadText(filepath.Join(p.Dir, "Makefile")) // as above
	for _, rule := range makeRule.FindAllStringSubmatch(makefile, -1) {
		if fits(rule[1]) && !runsElsewhere.MatchString(rule[2]) {
			commands = append(commands, "make "+rule[1])
		}
	}
	return commands
}
