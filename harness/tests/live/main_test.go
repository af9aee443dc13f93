//go:build live

package live

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

var (
	binary   string            // idemstorm: the bundled order server is part of it
	folder   string            // of all tests together
	explored *testbed.Postgres // of all runs and explorations but those that kill PostgreSQL
)

func TestMain(m *testing.M) { os.Exit(runTests(m)) }

func runTests(m *testing.M) int {
	var err error
	if binary, err = testbinary.Build(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	if folder, err = os.MkdirTemp("", "harness-test-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(folder)
	if explored, err = rig.OpenExplorationPostgres(context.Background(), ""); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code := m.Run()
	if err := explored.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// orderServer is the bundled order server.
func orderServer(t testing.TB) target.Target {
	t.Helper()
	data, err := os.ReadFile("../../../target/orderserver/target.yaml")
	if err != nil {
		t.Fatal(err)
	}
	described, err := target.Embedded("target.yaml", data)
	if err != nil {
		t.Fatal(err)
	}
	return described
}

// quietFor is longer than a busy machine delays the next statement. The bundled server never sleeps between two statements.
const quietFor = 20 * time.Second

// open explores the bundled order server, or the target of o.
func open(t testing.TB, o rig.Options) *exploration.Exploration {
	t.Helper()
	o.Postgres = explored
	return openAlone(t, o)
}

// openAlone is open with a PostgreSQL server for this exploration alone, which crash points kill.
func openAlone(t testing.TB, o rig.Options) *exploration.Exploration {
	t.Helper()
	if o.Target.Name == "" {
		o.Target, o.Program, o.Quiet = orderServer(t), binary, quietFor
	}
	o.Dir = t.TempDir()
	x, err := exploration.OpenExploration(context.Background(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := x.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return x
}

var builds sync.Map // functions that build the services of testdata, by name

// built compiles a service of testdata, once, and returns the path of the program.
func built(t testing.TB, name string) string {
	t.Helper()
	build, _ := builds.LoadOrStore(name, sync.OnceValues(func() (string, error) {
		path := filepath.Join(folder, name)
		return path, testbinary.BuildService("testdata/"+name, path)
	}))
	path, err := build.(func() (string, error))()
	if err != nil {
		t.Fatal(err)
	}
	return path
}
