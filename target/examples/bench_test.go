package examples_test

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// bench is a folder with copies of the services, in which the commands of the document run.
type bench struct {
	root      string // has a folder target/examples, like the repository
	idemstorm string
}

var (
	building sync.Mutex
	built    bench
	folder   string // of all tests; TestMain removes it
)

func TestMain(m *testing.M) {
	os.Exit(func() int {
		var err error
		if folder, err = os.MkdirTemp("", "idemstorm-examples"); err != nil {
			panic(err)
		}
		defer os.RemoveAll(folder)
		return m.Run()
	}())
}

// build builds the services once for all tests.
func build(t *testing.T) bench {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	if built.root == "" {
		program, err := testbinary.Build()
		if err != nil {
			t.Fatal(err)
		}
		b := bench{root: folder, idemstorm: program}
		b.copies(t)
		services := filepath.Join(b.root, "target/examples")
		b.command(t, filepath.Join(services, "fiber-idempotency"), "go", "build", "-ldflags=-s -w", "-o", "orders", ".")
		for _, name := range []string{"express-idempotency", "node-idempotency"} {
			b.command(t, filepath.Join(services, name), "npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
		}
		built = b
	}
	return built
}

// copies copies the services, so that nothing is built or installed in the repository.
func (b bench) copies(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		to := filepath.Join(b.root, "target/examples", path)
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "node_modules":
			return fs.SkipDir
		case d.IsDir():
			return os.MkdirAll(to, 0o755)
		case !slices.Contains([]string{".go", ".mod", ".sum", ".js", ".json", ".sql", ".yaml", ".py", ".php"}, filepath.Ext(path)):
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(to, text, 0o644)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// command runs a program that must succeed.
func (b bench) command(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*within)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s in %s: %v\n%s", name, strings.Join(args, " "), dir, err, out)
	}
	return string(out)
}
