package project

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// Seed is a way in which the project fills its tables: an SQL file, a folder of such, or a command. Only its name suggests that.
type Seed struct{ File, Command string }

var (
	namesSeed  = regexp.MustCompile(`(?i)(^|[^a-z])(seeds?|seeders?|fixtures?)([^a-z]|$)`)
	undoesSeed = regexp.MustCompile(`(?i)(^|[^a-z])(undo|down|revert|make|create|generate|prod|production)([^a-z]|$)`)

	isPrismaConfig  = regexp.MustCompile(`^prisma\.config\.[cm]?[jt]s$`)
	statesSeed      = regexp.MustCompile(`\bseed["']?\s*:`)
	isFixture       = regexp.MustCompile(`(^|/)fixtures/.*\.(jsonl?|ya?ml|xml)$`)
	namesModel      = regexp.MustCompile(`\bmodel"?\s*[:=]\s*["']?\w+\.\w+`)
	isDjangoCommand = regexp.MustCompile(`/management/commands/\w+\.py$`)
)

// seedTools has the pattern of a file that a project with a seed has, and the command that runs that seed.
var seedTools = [][2]string{
	{"db/seeds.rb", "bin/rails db:seed"},
	{"database/seeders", "php artisan db:seed"},
	{"cmd/seed/main.go", "go run ./cmd/seed"},
	{"seeders/*js", "npx --no-install sequelize db:seed:all"},
	{"seeds/*.[jt]s", "npx --no-install knex seed:run"},
	{"priv/repo/seeds.exs", "mix run priv/repo/seeds.exs"},
}

func isSeed(name string) bool { return namesSeed.MatchString(name) && !undoesSeed.MatchString(name) }

// Seeds lists the commands first, since a file may be only a part of what they load. server is the command of the
// service. Seeds runs nothing.
func (p Project) Seeds(server []string) (seeds []Seed) {
	if p.Dir == "" {
		return nil
	}
	for _, s := range p.scripts(isSeed) {
		seeds = append(seeds, Seed{Command: s.command()})
	}
	if p.packageJSON().Prisma.Seed != "" || len(p.filesWith(isPrismaConfig, statesSeed)) > 0 {
		seeds = append(seeds, Seed{Command: "npx --no-install prisma db seed"})
	}
	for _, known := range seedTools {
		if p.has(known[0]) {
			seeds = append(seeds, Seed{Command: known[1]})
		}
	}
	return slices.Concat(seeds, p.djangoSeeds(server), p.sqlSeeds())
}

// djangoSeeds loads all fixtures with one command, because they may refer to each other.
func (p Project) djangoSeeds(server []string) (seeds []Seed) {
	if !p.has("manage.py") {
		return nil
	}
	manage := p.python(server) + " manage.py "
	for _, file := range p.files(isDjangoCommand) {
		if name := strings.TrimSuffix(path.Base(file), ".py"); isSeed(name) {
			seeds = append(seeds, Seed{Command: manage + name})
		}
	}
	if fixtures := p.filesWith(isFixture, namesModel); len(fixtures) > 0 {
		seeds = append(seeds, Seed{Command: manage + "loaddata " + strings.Join(fixtures, " ")})
	}
	return seeds
}

// sqlSeeds lists a folder of several seeds before its files.
func (p Project) sqlSeeds() (seeds []Seed) {
	files := slices.DeleteFunc(p.sqlFiles(), func(file string) bool { return !isSeed(file) })
	for i, file := range files {
		folder := Seed{File: path.Dir(file)}
		hasMore := i+1 < len(files) && path.Dir(files[i+1]) == folder.File
		if hasMore && isSeed(folder.File) && !slices.Contains(seeds, folder) {
			seeds = append(seeds, folder)
		}
		seeds = append(seeds, Seed{File: file})
	}
	return seeds
}
