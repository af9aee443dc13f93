package project

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func TestMigrationsAreFoundInScriptsToolsAndFolders(t *testing.T) {
	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range map[string]string{
		"package.json": `{"scripts": {"migrate": "a", "premigrate": "a", "migrate:down": "a", "migration:generate": "a",
			"migrate:prod": "a", "db:push": "a", "db:setup": "docker compose up", "start": "a"}}`,
		"Makefile":  "MIGRATE:=x\nmigrate-up: build\n\ta\nmigrate:\n\ta\n\tssh there b\nmakemigrations:\n\ta\n",
		"manage.py": "", "db/migrations/1/up.sql": "", "db/migrations/2/init.sql": "", "db/schema.sql": "", "db/report.sql": "",
		"node_modules/a/migrations/1.sql": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	want := []Migration{
		{Command: "npm run migrate"},
		{Command: "make migrate-up"},
		{Command: "uv run python manage.py migrate"},
		{File: "db/migrations"},
		{Command: "npm run db:push"},
		{File: "db/schema.sql"},
	}
	if got := (Project{Dir: dir}).Migrations([]string{"uv", "run", "gunicorn"}); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheOnlyFileThatCreatesTablesNeedsNoUsualName(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		file, text string
		want       []Migration
	}{
		{"report.sql", "SELECT 1 -- create table later", nil},
		{"shop.sql", "CREATE TABLE orders ();", []Migration{{File: "shop.sql"}}},
		{"old.sql", "create table orders ();", nil},
	} {
		if err := os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := (Project{Dir: dir}).Migrations(nil); !slices.Equal(got, c.want) {
			t.Errorf("with %s: %q, want %q", c.file, got, c.want)
		}
	}
}

func TestMigrationsAreFoundInThePackagesThatTheServiceDependsOn(t *testing.T) {
	root, files := t.TempDir(), fstest.MapFS{}
	for name, text := range map[string]string{
		"package.json":                      `{"workspaces": ["apps/*", "packages/*"]}`,
		"apps/api/package.json":             `{"name": "api", "dependencies": {"@shop/core": "workspace:*"}}`,
		"apps/blog/package.json":            `{"name": "blog", "scripts": {"migrate": "a"}}`,
		"packages/core/package.json":        `{"name": "@shop/core", "dependencies": {"@shop/db": "*", "api": "*"}}`,
		"packages/store/package.json":       `{"name": "@shop/db", "scripts": {"db:migrate": "a", "db:setup": "docker compose up"}}`,
		"packages/store/migrations/001.sql": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string][]Migration{
		"apps/api":  {{Command: "cd ../../packages/store && npm run db:migrate"}, {File: "../../packages/store/migrations"}},
		"apps/blog": {{Command: "npm run migrate"}},
		".": {
			{File: "packages/store/migrations"},
			{Command: "cd apps/blog && npm run migrate"},
			{Command: "cd packages/store && npm run db:migrate"},
		},
	} {
		if got := (Project{Dir: filepath.Join(root, dir)}).Migrations(nil); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", dir, got, want)
		}
	}
}

func TestPrisma8IsKnownByTheContractInItsSettings(t *testing.T) {
	dir := t.TempDir()
	settings := &fstest.MapFile{Data: []byte(`export default defineConfig({ contract: "./src/prisma/contract.prisma" })`)}
	if err := os.CopyFS(dir, fstest.MapFS{"prisma.config.ts": settings, "migrations/app/ops.json": {}}); err != nil {
		t.Fatal(err)
	}
	want := []Migration{{Command: "npx --no-install prisma db migrate"}, {Command: "npx --no-install prisma db init"}}
	if got := (Project{Dir: dir}).Migrations(nil); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
