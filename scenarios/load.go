package scenarios

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
)

//go:embed *.yaml
var files embed.FS

// ErrUnknown is wrapped by errors about a scenario or suite that does not exist.
var ErrUnknown = errors.New("no such scenario")

// All returns the built-in scenarios in the order of their names.
func All() ([]Scenario, error) {
	names, err := fs.Glob(files, "*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the built-in scenarios: %w", err)
	}
	var out []Scenario
	for _, name := range names {
		data, err := files.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("read built-in %s: %w", name, err)
		}
		s, err := parseBuiltIn(name, data)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// Suite returns the built-in scenarios of a suite, in the order of their names.
func Suite(suite string) ([]Scenario, error) {
	all, err := All()
	if err != nil {
		return nil, err
	}
	var found []Scenario
	var suites []string
	for _, s := range all {
		if slices.Contains(s.Suites, suite) {
			found = append(found, s)
		}
		suites = append(suites, s.Suites...)
	}
	if len(found) == 0 {
		slices.Sort(suites)
		return nil, fmt.Errorf("%w: suite %q is none of %s", ErrUnknown, suite, strings.Join(slices.Compact(suites), ", "))
	}
	return found, nil
}

// Find returns the built-in scenario of that name, or loads the file of that path when it looks like one. A built-in scenario is in the file of its name.
func Find(nameOrFile string) (Scenario, error) {
	if ext := strings.ToLower(path.Ext(nameOrFile)); ext == ".yaml" || ext == ".yml" || strings.ContainsRune(nameOrFile, os.PathSeparator) {
		return Load(nameOrFile)
	}
	if data, err := files.ReadFile(nameOrFile + ".yaml"); err == nil {
		return parseBuiltIn(nameOrFile+".yaml", data)
	}
	all, err := All()
	if err != nil {
		return Scenario{}, err
	}
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	return Scenario{}, fmt.Errorf("%w: %q is none of %s, and not a .yaml file", ErrUnknown, nameOrFile, strings.Join(names, ", "))
}

func parseBuiltIn(name string, data []byte) (Scenario, error) {
	s, err := Parse(name, data)
	s.builtIn = true
	return s, err
}

// Source returns the file of a scenario that Find has found, with its comments.
func Source(nameOrFile string) ([]byte, error) {
	if data, err := files.ReadFile(nameOrFile + ".yaml"); err == nil {
		return data, nil
	}
	return specfile.Read(nameOrFile)
}

// Load reads a scenario file.
func Load(file string) (Scenario, error) {
	data, err := specfile.Read(file)
	if err != nil {
		return Scenario{}, fmt.Errorf("read the scenario: %w", err)
	}
	return Parse(file, data)
}

// Parse reads a scenario from data and fills in defaults. Errors begin with name, line and column.
func Parse(name string, data []byte) (Scenario, error) {
	var s Scenario
	if err := specfile.Refuse(name, data, Version); err != nil {
		return Scenario{}, err
	}
	if err := specfile.Decode(name, data, &s); err != nil {
		return Scenario{}, err
	}
	s.Version = Version
	s.Subject = s.Subject.WithDefaults()
	s.Settle.Within = cmp.Or(s.Settle.Within, defaultWithin)
	s.Settle.Every = cmp.Or(s.Settle.Every, defaultEvery)
	if err := s.Validate(); err != nil {
		return Scenario{}, specfile.Place(name, data, err)
	}
	return s, nil
}
