// Package project reads what a project's folder says about its service: the environment, env files, the Compose file
// and the Procfile. It runs nothing, and connects to nothing.
package project

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// Project is what was read. It holds secrets.
type Project struct {
	Dir         string
	Sources     []Source  // the first that has a variable is the one that a service would follow
	ComposeFile string    // its name; "" for none
	Services    []Service // of the Compose file, by name
	Procfile    []Process
	Problems    []string // one line for each file, or part of one, that is left out
	NotRun      []string // the Gaps of the target file that the project was read for

	programs       string // the folder of the program that starts the server, such as .venv/bin; "" if it has only a name
	hasAllPrograms bool   // see Absent
}

// Source is a set of variables.
type Source struct {
	Name   string // such as "the environment" or ".env"
	Values map[string]string
	Other  bool // it is for another stage than development, such as .env.production
}

// Environment is the name of the source that the service inherits.
const Environment = "the environment"

// usualEnvFiles are those that a service loads on a developer's machine, the strongest first.
var usualEnvFiles = []string{".env.development.local", ".env.local", ".env.development", ".env", "prisma/.env"}

var setsVariable = regexp.MustCompile(`^[A-Za-z_]\w*=`)

// Environ is the environment that a command gives its program: ours, and what it sets with env.
func Environ(command []string) []string {
	set, _ := cutEnv(command)
	return append(os.Environ(), set...)
}

// SetBy returns the variables that a command sets with env.
func SetBy(command []string) map[string]string {
	set, _ := cutEnv(command)
	return byName(set)
}

// WithoutEnv is a command without the variables that it sets with env, which may be secret.
func WithoutEnv(command []string) []string {
	_, rest := cutEnv(command)
	return rest
}

func byName(assignments []string) map[string]string {
	values := map[string]string{}
	for _, assignment := range assignments {
		name, value, _ := strings.Cut(assignment, "=")
		values[name] = value
	}
	return values
}

// cutEnv splits a command into what it sets with env, and the rest.
func cutEnv(command []string) (set, rest []string) {
	if len(command) == 0 || filepath.Base(command[0]) != "env" {
		return nil, command
	}
	for rest = command[1:]; len(rest) > 0 && setsVariable.MatchString(rest[0]); rest = rest[1:] {
		set = append(set, rest[0])
	}
	return set, rest
}

// Read reads a folder. environ is as os.Environ returns it.
func Read(dir string, environ []string) Project {
	p := Project{Dir: dir}
	if whole, err := filepath.Abs(dir); err == nil {
		p.Dir = whole
	}
	inherited := byName(environ)
	p.Sources = []Source{{Name: Environment, Values: inherited}}
	files := variables.EnvFiles(p.Dir)
	for _, name := range usualEnvFiles {
		if slices.Contains(files, name) {
			p.readEnvFile(name, false)
		}
	}
	p.readCompose(inherited)
	for _, s := range p.Services {
		if s.Own {
			p.Sources = append(p.Sources, Source{Name: p.ComposeFile, Values: s.Env})
		}
	}
	for _, name := range files {
		if !slices.Contains(usualEnvFiles, name) {
			p.readEnvFile(name, true)
		}
	}
	p.readProcfile()
	return p
}

func (p *Project) readEnvFile(name string, other bool) {
	values := p.skim(name, filepath.Join(p.Dir, name), variables.Library, p.Sources[0].Values)
	p.Sources = append(p.Sources, Source{Name: name, Values: values, Other: other})
}

// skim reads an env file, and notes what it leaves out. The lines say nothing of a value.
func (p *Project) skim(called, path string, d variables.Dialect, outer map[string]string) map[string]string {
	read, err := d.Read(path, lookupIn(outer))
	p.problem(called, err)
	switch lines := read.Skipped; {
	case len(lines) == 1:
		p.note("Line %d of %s is left out, because it cannot be read as NAME=value.", lines[0], called)
	case len(lines) > 1:
		p.note("Line %d of %s and %d more are left out, because they cannot be read as NAME=value.", lines[0], called, len(lines)-1)
	}
	return read.Values
}

func lookupIn(values map[string]string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		value, found := values[name]
		return value, found
	}
}

// note says once what is left out.
func (p *Project) note(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); !slices.Contains(p.Problems, line) {
		p.Problems = append(p.Problems, line)
	}
}

// relative is the name of a file for people.
func (p *Project) relative(path string) string {
	if name, err := filepath.Rel(p.Dir, path); err == nil {
		return name
	}
	return path
}

// problem notes that a file is left out. A file that does not exist is no problem.
func (p *Project) problem(file string, err error) {
	if err != nil && !os.IsNotExist(err) {
		why := strings.Join(strings.Fields(strings.ReplaceAll(err.Error(), p.Dir+string(filepath.Separator), "")), " ")
		p.note("%s is left out, because it cannot be read: %.200s", file, why)
	}
}

// Lookup returns the value that a variable has on a developer's machine; "" for none.
func (p Project) Lookup(name string) string {
	for _, s := range p.Sources {
		if value := s.Values[name]; value != "" && !s.Other {
			return value
		}
	}
	return ""
}

// Variable is the name of a variable, and that of its source.
type Variable struct{ Name, Source string }

// Named lists the variables of the environment and of the usual env files whose names match a pattern.
func (p Project) Named(pattern *regexp.Regexp) (found []Variable) {
	for _, s := range p.Sources {
		if s.Name != Environment && !slices.Contains(usualEnvFiles, s.Name) {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(s.Values)) {
			if s.Values[name] != "" && pattern.MatchString(name) {
				found = append(found, Variable{name, s.Name})
			}
		}
	}
	return found
}

// AddSource adds variables that come before all others. Values with placeholders are left out.
func (p *Project) AddSource(name string, values map[string]string) {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(_, value string) bool { return strings.Contains(value, "{{") })
	p.Sources = slices.Insert(p.Sources, 0, Source{Name: name, Values: values})
}
