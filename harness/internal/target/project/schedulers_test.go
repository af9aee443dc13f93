package project

import (
	"os"
	"path/filepath"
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
