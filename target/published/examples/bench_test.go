//go:build live

package examples_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// bench is a folder with copies of the services, in which the commands of the document run.
type bench struct {
	root      string // has a folder target/published/examples, like the repository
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
		services := filepath.Join(b.root, "target/published/examples")
		if err := testbinary.BuildService("fiber-idempotency", filepath.Join(services, "fiber-idempotency/orders")); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"express-idempotency", "node-idempotency"} {
			testbinary.LinkNodeModules(t, filepath.Join(services, name))
		}
		built = b
	}
	return built
}

// copies copies the services, so that nothing is built or installed in the repository.
func (b bench) copies(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		to := filepath.Join(b.root, "target/published/examples", path)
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
