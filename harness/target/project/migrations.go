package project

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Migration is a way in which the project creates its tables: SQL files, or a command. It is a guess until it has run.
type Migration struct{ File, Command string }

var (
	namesMigration = regexp.MustCompile(`(?i)migrat|^(db|database|schema|prisma)[:_-]?(push|setup|init|prepare|deploy|load|sync|upgrade)$|` +
		`^(setup|init)[:_-]?(db|database)$`)
	doesNotMigrate = regexp.MustCompile(`(?i)^(pre|post)(migrat|db)|(^|[^a-z])(undo|down|revert|rollback|redo|drop|make\w*|create|generate|gen|new|` +
		`add|status|show|list|check|diff|version|force|test|prod|production|staging|remote)([^a-z]|$)`)
	// appliesMigrations puts migrate:up before migrate:pending. That only saves time: the tables decide.
	appliesMigrations = regexp.MustCompile(`(?i)(migrate|up|upgrade|run|latest|deploy|apply)$`)
	// pushesModels matches a command that derives the tables from the models. It skips SQL that only a migration has.
	pushesModels = regexp.MustCompile(`(?i)\b(db|drizzle-kit|schema)[ :_-]+(push|sync)\b`)

	inMigrations = regexp.MustCompile(`(?i)^((?:.*?/)??(?:migrations?|migrate|drizzle))/`)
	isSchemaFile = regexp.MustCompile(`(?i)(^|/)(schema|structure|init|tables|database|db)\.sql$`)
)

// migrationTools has the pattern of a file that each project with a tool has, and the command of that tool.
var migrationTools = [][2]string{
	{"prisma/migrations", "npx --no-install prisma migrate deploy"},
	{"prisma/schema*", "npx --no-install prisma db push"},
	{"knexfile.*", "npx --no-install knex migrate:latest"},
	{"drizzle.config.*", "npx --no-install drizzle-kit migrate"},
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

// Migrations lists those of the project, and then those of the packages of its workspace that it depends on. server is
// the command of the service. Migrations runs nothing.
func (p Project) Migrations(server []string) []Migration {
	if p.Dir == "" {
		return nil
	}
	python := p.python(server)
	list := p.ownMigrations(python)
	for _, dir := range packagesUsedBy(p.Dir) {
		list = append(list, p.migrationsOf(Project{Dir: dir}, python)...)
	}
	return list
}

// migrationsOf names the migrations of another package from the folder of the project.
func (p Project) migrationsOf(other Project, python string) (list []Migration) {
	folder := p.relative(other.Dir)
	if strings.Contains(python, "/") && !filepath.IsAbs(python) {
		python = other.relative(filepath.Join(p.Dir, python))
	}
	for _, m := range other.ownMigrations(python) {
		switch {
		case m.Command != "" && plainFolder.MatchString(folder):
			list = append(list, Migration{Command: "cd " + folder + " && " + m.Command})
		case m.File != "" && !filepath.IsLocal(folder): // the project has found the files below it
			list = append(list, Migration{File: filepath.Join(folder, m.File)})
		}
	}
	return list
}

// plainFolder matches a path that needs no quotes in a command.
var plainFolder = regexp.MustCompile(`^[\w.@][\w.@/-]*$`)

// ownMigrations lists the scripts of the project, the usual tools, and the folders of SQL migrations. A command comes
// first because it also notes what it has applied. Pushes and schema files come last, since they may lack a constraint
// that a migration adds.
func (p Project) ownMigrations(python string) (list []Migration) {
	var last []Migration
	add := func(command, runs string) {
		if pushesModels.MatchString(command + "\n" + runs) {
			last = append(last, Migration{Command: command})
		} else {
			list = append(list, Migration{Command: command})
		}
	}
	scripts := p.scripts(func(name string) bool { return namesMigration.MatchString(name) && !doesNotMigrate.MatchString(name) })
	for _, isLikely := range []bool{true, false} {
		for _, s := range scripts {
			if appliesMigrations.MatchString(s.name) == isLikely {
				add(s.command(), s.text)
			}
		}
	}
	for _, tool := range migrationTools {
		if p.has(tool[0]) {
			add(strings.Replace(tool[1], "python3", python, 1), "")
		}
	}
	if len(p.filesWith(isPrismaConfig, statesContract)) > 0 { // Prisma 8
		if p.has("migrations") {
			add("npx --no-install prisma db migrate", "")
		}
		last = append(last, Migration{Command: "npx --no-install prisma db init"})
	}
	list = append(list, p.ofTypeORM()...)
	var ofTests []Migration
	files := p.sqlFiles()
	for _, file := range files {
		into := &list
		if m := inMigrations.FindStringSubmatch(file); m != nil {
			file = m[1]
		} else if isSchemaFile.MatchString(file) {
			into = &last
		} else {
			continue
		}
		if isSecondary.MatchString(file) {
			into = &ofTests
		}
		if !slices.Contains(*into, Migration{File: file}) {
			*into = append(*into, Migration{File: file})
		}
	}
	list = slices.Concat(list, last, ofTests)
	if len(list) > 0 {
		return list
	}
	// Among several files, we would have to guess which one has the constraints of today.
	files = slices.DeleteFunc(files, func(file string) bool { return !createsTable.MatchString(p.text(file)) })
	if len(files) == 1 {
		return []Migration{{File: files[0]}}
	}
	return nil
}

var (
	statesContract = regexp.MustCompile(`\bcontract["']?\s*[:,]`)
	createsTable   = regexp.MustCompile(`(?im)^\s*create\s+table\s`)

	mayHaveDataSource = regexp.MustCompile(`(?i)(source|orm|db|database|config).*\.[cm]?[jt]s$`)
	makesDataSource   = regexp.MustCompile(`\bnew (\w+\.)?DataSource\(`)
)

// ofTypeORM has its command, which needs the file with the data source.
func (p Project) ofTypeORM() []Migration {
	if !slices.Contains(p.Libraries(), "typeorm") {
		return nil
	}
	files := sourcesFirst(p.filesWith(mayHaveDataSource, makesDataSource))
	if len(files) == 0 {
		return nil
	}
	program := "typeorm-ts-node-commonjs"
	if strings.HasSuffix(files[0], "js") {
		program = "typeorm"
	} else if p.packageJSON().Type == "module" {
		program = "typeorm-ts-node-esm"
	}
	return []Migration{{Command: "npx --no-install " + program + " migration:run -d " + files[0]}}
}

// python is the one that has the packages of the service.
func (p Project) python(server []string) string {
	switch {
	case len(server) > 1 && server[1] == "run" && slices.Contains([]string{"uv", "poetry", "pipenv", "pdm"}, server[0]):
		return server[0] + " run python"
	case len(server) > 0 && strings.HasPrefix(filepath.Base(server[0]), "python"):
		return server[0]
	case len(server) > 0 && filepath.Base(filepath.Dir(server[0])) == "bin" && p.hasPythonBeside(server[0]):
		return filepath.Join(filepath.Dir(server[0]), "python")
	}
	for _, own := range []string{".venv/bin/python", "venv/bin/python"} {
		if p.has(own) {
			return own
		}
	}
	return "python3"
}

// hasPythonBeside is true for a program of a virtual environment, such as env/bin/gunicorn.
func (p Project) hasPythonBeside(program string) bool {
	if !filepath.IsAbs(program) {
		program = filepath.Join(p.Dir, program)
	}
	_, err := os.Stat(filepath.Join(filepath.Dir(program), "python"))
	return err == nil
}
