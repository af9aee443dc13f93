// Package variables fills ${NAME} in a target file from the environment and from an env file.
package variables

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Reference matches ${NAME} and ${NAME:-default}. Its groups are the name and what follows it.
var Reference = regexp.MustCompile(`\$\{([A-Za-z_]\w*)([^{}\n]*)\}`)

// escapedOrReference also matches $${, which stands for ${.
var escapedOrReference = regexp.MustCompile(`\$\$\{|` + Reference.String())

// Set is the variables of one target file. The zero value is the environment alone.
type Set struct {
	file  map[string]string
	taken map[string]string
}

// Expand replaces the references in a text. It does not expand the values in turn.
func (s *Set) Expand(text string) (string, error) {
	var failed error
	text = escapedOrReference.ReplaceAllStringFunc(text, func(found string) string {
		if found == "$${" {
			return "${"
		}
		m := Reference.FindStringSubmatch(found)
		value, err := s.value(m[1], m[2])
		failed = cmp.Or(failed, err)
		return value
	})
	return text, failed
}

// Lookup returns the value of a variable in the environment, or else in the env file; "" for none.
func (s *Set) Lookup(name string) string { return cmp.Or(os.Getenv(name), s.file[name]) }

// value refuses an empty variable too, since that is how CI systems pass a secret that does not exist.
func (s *Set) value(name, rest string) (string, error) {
	value := s.Lookup(name)
	byDefault, hasDefault := strings.CutPrefix(rest, ":-")
	switch {
	case rest != "" && !hasDefault:
		return "", fmt.Errorf("${%s%s} is not supported; write ${%[1]s} or ${%[1]s:-default}, or $${ for the characters ${", name, rest)
	case value == "" && hasDefault:
		return byDefault, nil
	case value == "":
		return "", fmt.Errorf("the variable %s is not set or empty; export it, add it to env_file, or write ${%[1]s:-default}", name)
	}
	if s.taken == nil {
		s.taken = map[string]string{}
	}
	s.taken[name] = value
	return value, nil
}

// Took says whether Expand has used the value of a variable.
func (s *Set) Took(name string) bool { return s.taken[name] != "" }

// Taken are the variables that Expand has used, by their names.
func (s *Set) Taken() map[string]string { return maps.Clone(s.taken) }

// Values are the values that Expand has used, sorted. Defaults are not among them.
func (s *Set) Values() []string { return slices.Compact(slices.Sorted(maps.Values(s.taken))) }

// Hide puts the references back into a message that may quote their values.
func (s *Set) Hide(message string) string {
	longestFirst := func(a, b string) int { return cmp.Or(len(s.taken[b])-len(s.taken[a]), cmp.Compare(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(s.taken), longestFirst) {
		quoted := fmt.Sprintf("%q", s.taken[name])
		for _, form := range []string{s.taken[name], quoted[1 : len(quoted)-1]} {
			if len(form) > shortValue {
				message = strings.ReplaceAll(message, form, "${"+name+"}")
			}
		}
	}
	return message
}

// shortValue is the length up to which a value, such as 1 or api, is likely to occur in a message by chance.
const shortValue = 3

// OfFile are the variables of the env file, also those that the environment overrides.
func (s *Set) OfFile() map[string]string { return s.file }

// Additions are the variables of the env file that the environment lacks, as NAME=value.
func (s *Set) Additions() (env []string) {
	for _, name := range slices.Sorted(maps.Keys(s.file)) {
		if os.Getenv(name) == "" {
			env = append(env, name+"="+s.file[name])
		}
	}
	return env
}
