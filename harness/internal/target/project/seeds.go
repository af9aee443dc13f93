package project

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Seed is a way in which the project fills its tables: an SQL file, or a command. Only its name suggests that.
type Seed struct{ File, Command string }

var (
	namesSeed  = regexp.MustCompile(`(?i)(^|[^a-z])(seeds?|seeders?|fixtures?)([^a-z]|$)`)
	undoesSeed = regexp.MustCompile(`(?i)(^|[^a-z])(undo|down|revert|make|create|generate|prod|production)([^a-z]|$)`)
)

func isSeed(name string) bool { return namesSeed.MatchString(name) && !undoesSeed.MatchString(name) }

// Seeds lists the SQL files first. It reads the folder, and runs nothing.
func (p Project) Seeds() (seeds []Seed) {
	if p.Dir == "" {
		return nil
	}
	for _, file := range p.sqlFiles() {
		if isSeed(file) {
			seeds = append(seeds, Seed{File: file})
		}
	}
	for _, command := range p.scripts(isSeed) {
		seeds = append(seeds, Seed{Command: command})
	}
	if p.packageJSON().Prisma.Seed != "" {
		seeds = append(seeds, Seed{Command: "npx --no-install prisma db seed"})
	}
	for _, known := range [][2]string{
		{"db/seeds.rb", "bin/rails db:seed"},
		{"database/seeders", "php artisan db:seed"},
		{"cmd/seed/main.go", "go run ./cmd/seed"},
		{"seeders/*js", "npx --no-install sequelize db:seed:all"},
		{"seeds/*.[jt]s", "npx --no-install knex seed:run"},
		{"priv/repo/seeds.exs", "mix run priv/repo/seeds.exs"},
	} {
		if p.has(known[0]) {
			seeds = append(seeds, Seed{Command: known[1]})
		}
	}
	return seeds
}

func (p Project) sqlFiles() (files []string) {
	const deepest, mostEntries = 3, 20_000
	seen := 0
	_ = fs.WalkDir(os.DirFS(p.Dir), ".", func(path string, e fs.DirEntry, err error) error { // it returns no error
		switch seen++; {
		case seen > mostEntries:
			return fs.SkipAll
		case err != nil || path == ".":
		case e.IsDir() && (strings.Count(path, "/") >= deepest || e.Name()[0] == '.' || e.Name() == "node_modules" || e.Name() == "vendor"):
			return fs.SkipDir
		case e.Type().IsRegular() && filepath.Ext(path) == ".sql":
			files = append(files, path)
		}
		return nil
	})
	return files
}
