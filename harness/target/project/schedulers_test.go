package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestASchedulerIsKnownByItsLibrary(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{"package.json", `{"dependencies": {"pg": "8", "@nestjs/schedule": "4"}}`, "@nestjs/schedule"},
		{"package.json", `{"name": "cron", "dependencies": {"micron": "1"}}`, ""},
		{"requirements.txt", "Django==5.0\nAPScheduler==3.10\n", "APScheduler"},
		{"go.mod", "module shop\nrequire github.com/robfig/cron/v3 v3.0.1\n", "github.com/robfig/cron/v3"},
		{"go.mod", "module shop\nrequire github.com/robfig/cron/v3 v3.0.1 // indirect\n", ""},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := (Project{Dir: dir}).Scheduler(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestTheSchedulerOfAWorkspaceIsFound(t *testing.T) {
	const npm = `{"workspaces": ["apps/*"]}`
	for _, c := range []struct{ file, text, from, want string }{
		{"package.json", npm, ".", "node-cron"},
		{"package.json", npm, "apps/api", "node-cron"},
		{"package.json", npm, "apps/web", ""},
		{"package.json", `{"workspaces": {"packages": ["./apps/jobs/"]}}`, ".", "node-cron"},
		{"package.json", `{}`, ".", ""},
		{"pnpm-workspace.yaml", "packages:\n  # all\n  - 'apps/**'\n", ".", "node-cron"},
		{"pnpm-workspace.yaml", "packages:\n- apps/*\n- '!apps/jobs'\n", ".", ""},
		{"go.work", "go 1.26\nuse (\n\t./billing\n)", ".", "example.com/cron"},
		{"requirements/base.txt", "APScheduler==3.10", ".", "APScheduler"},
	} {
		dir := projectOfFiles(t, map[string]string{
			c.file:                   c.text,
			"apps/api/package.json":  `{"dependencies": {"@shop/jobs": "*"}}`,
			"apps/web/package.json":  `{}`,
			"apps/jobs/package.json": `{"name": "@shop/jobs", "dependencies": {"node-cron": "3"}}`,
			"billing/go.mod":         "require example.com/cron v1.0.0",
		})
		if got := (Project{Dir: filepath.Join(dir, c.from)}).Scheduler(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestACommandShowsItsScheduler(t *testing.T) {
	dir := projectOfFiles(t, map[string]string{"api/package.json": `{"dependencies": {"cron": "3"}}`, "api/main.js": "", "main.js": ""})
	for command, want := range map[string]bool{"node api/main.js": true, "node main.js": false, "celery -A a beat": true, "celery worker": false} {
		if RunsScheduler(dir, strings.Fields(command)) != want {
			t.Errorf("%s: want %v", command, want)
		}
	}
}
