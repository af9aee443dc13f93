package rig

import (
	"embed"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"

	"github.com/prometheus/procfs"

	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	"github.com/idemstorm/idemstorm/harness/target"
)

// hooks make the lines of a service steps if they use variables that requests share: those of Python and Ruby. Services in other languages can call the URL
// in callstore.MemorySteps by themselves.
//
//go:embed memory
var hooks embed.FS

// offerSteps gives a service the URL in callstore.MemorySteps.
func offerSteps(t *target.Target) {
	calls := map[string]target.Call{callstore.MemorySteps: {Answers: []target.CallAnswer{{Request: "GET /", Status: 204}}, Once: []string{}}}
	maps.Copy(calls, t.Calls)
	t.Calls = calls
}

// interpreters matches the programs and libraries of the languages that have hooks.
var interpreters = regexp.MustCompile(`(?i)python|pypy|ruby`)

// takesHooks reports whether a server may load a hook. That is so unless its processes show that none runs such a language.
func takesHooks(server *target.Replica) bool {
	all, _ := procfs.AllProcs() // none without /proc
	seen := false
	for _, p := range all {
		if group, err := syscall.Getpgid(p.PID); err != nil || group != server.Process().PID() {
			continue
		}
		mapped, err := p.ProcMaps()
		if err != nil || slices.ContainsFunc(mapped, func(m *procfs.ProcMap) bool { return interpreters.MatchString(m.Pathname) }) {
			return true
		}
		seen = true
	}
	return !seen
}

// orderMemory gives a service the hooks, which are written into dir.
func orderMemory(t *target.Target, dir string) error {
	if err := os.CopyFS(dir, hooks); err != nil {
		return fmt.Errorf("write the hooks for Python and Ruby: %w", err)
	}
	offerSteps(t)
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

// OrdersMemory reports whether the lines that use the variables of all requests are steps.
func (x *system) OrdersMemory() bool { return x.Opts.memory }
