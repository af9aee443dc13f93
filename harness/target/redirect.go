package target

import (
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// redirectedVariables replace the project's own addresses of stores where no seal answers at them, as NAME=value. own
// are the variables that the fields of the file have given to the test.
func (t Target) redirectedVariables(who seal.Process, a Addresses, fields map[string]string, own []string) (env []string, err error) {
	command, _ := a.Launcher.(launch.Command)
	if command.Redirector == nil || t.outsideSeal {
		return nil, nil
	}
	v := launch.Variables{Written: map[string]string{}, Set: map[string]bool{}}
	v.Fill = func(value string) string { return fillAddresses(value, fields) }
	for _, assignment := range slices.Concat(t.composeVariables(), t.envFileVariables()) {
		name, value, _ := strings.Cut(assignment, "=")
		v.Written[name] = value
	}
	for _, assignment := range own {
		// Every service gets DATABASE_URL, also one whose own has another kind or driver.
		name, _, _ := strings.Cut(assignment, "=")
		v.Set[name] = name != t.Start.DatabaseEnv || name == t.MySQL.Env || a.Stores[name] != ""
	}
	for name, value := range t.Start.Env {
		if v.Set[name] = strings.Contains(value, "{{"); !v.Set[name] {
			v.Written[name] = value
		}
	}
	redirected, err := command.Redirector.Redirect(who, v)
	for _, name := range slices.Sorted(maps.Keys(redirected)) {
		if !v.Set[name] {
			env = append(env, name+"="+v.Fill(redirected[name]))
		}
	}
	return env, err
}
