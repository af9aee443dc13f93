package recorded

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

// InEnv is the place of a variable, beside the places of a field.
const InEnv = "variable"

func (s Service) hides(in, name, value string) bool {
	return s.Hides != nil && !strings.Contains(value, "{{") && !strings.Contains(value, "${") && s.Hides(in, name, value)
}

// isSecret says whether the results would hide the value of a field. Then the file must not have it either.
func (d *draft) isSecret(f field) bool {
	return d.IsCredential != nil && (d.IsCredential(f.word(), f.value) || d.IsCredential(f.name, f.value)) ||
		(f.in == "header" || f.in == "query") && d.hides(f.in, f.name, f.value) ||
		f.in == "path" && d.Hides != nil && redact.MayBeToken(f.value)
}

// variable returns what stands for a secret in the file.
func (d *draft) variable(word, value string) string {
	name := freeName("IDEMSTORM_"+strings.ToUpper(identifier(word)), func(name string) bool {
		return d.variables[name] == "" || d.variables[name] == value
	})
	d.variables[name], d.taken[name] = value, value // later fields may repeat it
	return "${" + name + "}"
}

// hideEnv replaces the secrets among the variables of the service, and looks at its command.
func (d *draft) hideEnv() {
	d.Env = maps.Clone(d.Env)
	for _, name := range slices.Sorted(maps.Keys(d.Env)) {
		if value := d.Env[name]; d.hides(InEnv, name, value) {
			d.Env[name] = d.variable(name, value)
		}
	}
	for _, command := range []string{strings.Join(d.Command, " "), fmt.Sprint(d.Schema["command"]), fmt.Sprint(d.Reset["command"])} {
		if d.Hides != nil && d.IsCredential("", command) {
			d.note("a command")
		}
	}
}

// noteUnplaced notes a value that stays in the file, and may be an id as well as a secret.
func (d *draft) noteUnplaced(f field) {
	if d.Hides != nil && redact.MayBeToken(f.value) {
		d.note(strings.TrimSpace(cmp.Or(f.in, "body") + " " + f.name))
	}
}

func (d *draft) note(place string) {
	if !slices.Contains(d.unplaced, place) {
		d.unplaced = append(d.unplaced, place)
	}
}

// warning names the places of what may be secrets; "" for none.
func (d *draft) warning() string {
	if len(d.unplaced) == 0 {
		return ""
	}
	return "the file may hold a secret in: " + strings.Join(d.unplaced, ", ") + ". If so, write ${NAME} there before you commit it"
}

func (d *draft) writeVariables(b *bytes.Buffer) {
	if len(d.variables) > 0 {
		fmt.Fprintf(b, "# Credentials come from the environment: %s\n", strings.Join(slices.Sorted(maps.Keys(d.variables)), ", "))
	}
}
