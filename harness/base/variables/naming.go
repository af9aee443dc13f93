package variables

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// Naming gives variables to the secrets of a file that a user will commit.
type Naming struct {
	prefix   string
	existing func(value string) string

	names  map[string]string // by the secret
	values map[string]string // by the name
}

// NewNaming returns a naming whose new variables begin with a prefix. existing returns the name of a variable that has
// a value already, or "".
func NewNaming(prefix string, existing func(value string) string) *Naming {
	return &Naming{prefix: prefix, existing: existing, names: map[string]string{}, values: map[string]string{}}
}

var notInNames = regexp.MustCompile(`[^A-Z0-9]+`)

// Name returns the variable of a secret. A new variable is named after the field in which the secret stands first.
func (n *Naming) Name(field, secret string) string {
	if name := n.names[secret]; name != "" {
		return name
	}
	name := n.existing(secret)
	if name == "" || n.values[name] != "" {
		first := n.prefix + cmp.Or(strings.Trim(notInNames.ReplaceAllString(strings.ToUpper(field), "_"), "_"), "VALUE")
		name = first
		for number := 2; n.values[name] != ""; number++ {
			name = fmt.Sprint(first, "_", number)
		}
	}
	n.names[secret], n.values[name] = name, secret
	return name
}

// Values are the secrets, by the names of their variables.
func (n *Naming) Values() map[string]string { return n.values }
