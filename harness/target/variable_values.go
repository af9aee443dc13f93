package target

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// This file finds the variables of a service by name and by value, for the files that an export writes.

// Variable returns the value that a variable has in the environment, the env file, or the files of the project; "" for none.
func Variable(t Target, name string) string {
	return cmp.Or(t.expandable(name), t.project.Lookup(name))
}

// expandable returns the value that ${NAME} has in the target file; "" for none.
func (t Target) expandable(name string) string {
	if t.variables == nil {
		return os.Getenv(name)
	}
	return t.variables.Lookup(name)
}

// FileOfVariable names the file that gives a variable its present value; "" if only the environment has that value.
func FileOfVariable(t Target, name string) string {
	value := Variable(t, name)
	for _, source := range t.variableFiles() {
		if value != "" && source.Values[name] == value {
			return source.Name
		}
	}
	return ""
}

// variableFiles lists the env file, and the files from which the service takes variables on a developer's machine.
func (t Target) variableFiles() (files []project.Source) {
	if t.variables != nil {
		files = append(files, project.Source{Name: t.EnvFile, Values: t.variables.OfFile()})
	}
	for _, source := range t.project.Sources {
		if !source.Other && source.Name != project.Environment && source.Name != startEnv {
			files = append(files, source)
		}
	}
	return files
}

// VariableWith returns the name of a variable that has a secret as its value; "" for none. A short value and an
// ordinary value of the environment, such as the name of the user, may be equal by chance.
func VariableWith(t Target, secret string) string {
	const shortest = 6
	if len(secret) < shortest || t.Redactor().Text(secret) == secret {
		return ""
	}
	var names []string
	for _, source := range t.variableFiles() {
		names = append(names, slices.Sorted(maps.Keys(source.Values))...)
	}
	if redact.Distinctive(secret) {
		for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
			name, _, _ := strings.Cut(variable, "=")
			names = append(names, name)
		}
	}
	for _, name := range names {
		if variableName.MatchString(name) && Variable(t, name) == secret {
			return name
		}
	}
	return ""
}
