package exploration

import (
	"embed"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/target"
)

// hooks make the lines of a service steps if they use variables that requests share: those of Python and Ruby. Services in other languages can call the URL
// in explore.MemorySteps by themselves.
//
//go:embed memory
var hooks embed.FS

// orderMemory gives a service the hooks, which are written into dir.
func orderMemory(t *target.Target, dir string) error {
	if err := os.CopyFS(dir, hooks); err != nil {
		return fmt.Errorf("write the hooks for Python and Ruby: %w", err)
	}
	calls := map[string]target.Call{explore.MemorySteps: {Answers: []target.CallAnswer{{Request: "GET /", Status: 204}}, Once: []string{}}}
	maps.Copy(calls, t.Calls)
	t.Calls = calls

	env := map[string]string{}
	maps.Copy(env, t.Start.Env)
	add := func(name, value, separator string) {
		before, ok := env[name]
		if !ok {
			before = os.Getenv(name)
		}
		if before != "" {
			value += separator + before
		}
		env[name] = value
	}
	add("PYTHONPATH", filepath.Join(dir, "memory"), string(filepath.ListSeparator))
	add("RUBYOPT", "-r"+filepath.Join(dir, "memory", "steps.rb"), " ")
	t.Start.Env = env
	return nil
}
