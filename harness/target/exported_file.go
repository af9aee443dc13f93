package target

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"
	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// This file makes the copy of a target file that a team commits with its exported clicks.

var (
	// dataField matches that field, with the lines that belong to it.
	dataField = regexp.MustCompile(`(?m)^data:.*\n?(?:[ \t-].*\n?)*`)
	// filledLater matches ${NAME} and {{name}}.
	filledLater = regexp.MustCompile(`\$?` + variables.Reference.String() + `|\{\{[^{}]*\}\}`)
)

// Exported returns the text of the file of a target without its data, and with a variable for each value that a result
// hides. values has those variables. A file without such a value keeps its layout.
func Exported(t Target, text []byte) (_ []byte, values map[string]string, _ error) {
	text = dataField.ReplaceAll(text, nil)
	x := fileSecrets{redactor: t.Redactor()}
	x.naming = variables.NewNaming("IDEMSTORM_", func(secret string) string {
		if name := VariableWith(t, secret); name != "" && t.expandable(name) == secret {
			return name
		}
		return ""
	})
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return nil, nil, fmt.Errorf("%s cannot be searched for secrets: %w", t.PathArgument(), t.Redactor().Error(err))
	}
	if err := x.hide(&root, "", ""); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", t.PathArgument(), err)
	}
	if !x.changed {
		return text, nil, nil
	}
	var out bytes.Buffer
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	err := errors.Join(e.Encode(&root), e.Close())
	return out.Bytes(), x.naming.Values(), err
}

// TakenVariables lists the variables whose values the file of a target has taken, in the order of its text.
func TakenVariables(t Target, text []byte) (names []string) {
	for _, m := range variables.Reference.FindAllSubmatch(text, -1) {
		if name := string(m[1]); t.variables != nil && t.variables.Took(name) {
			names = append(names, name)
		}
	}
	return names
}

// fileSecrets replaces the secrets in the tree of a target file.
type fileSecrets struct {
	redactor *redact.Redactor
	naming   *variables.Naming
	changed  bool
}

// hide takes the name of the field that has the node, and that of the field around it.
func (x *fileSecrets) hide(n *yaml.Node, parent, field string) error {
	x.hideInComments(n)
	switch {
	case field == "env_file" && parent == "": // it is read before any variable
	case field == "command" && n.Kind != yaml.MappingNode && n.Kind != yaml.AliasNode:
		return x.hideInCommand(n)
	case n.Kind == yaml.ScalarNode:
		return x.hideInScalar(n, parent, field)
	case n.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			key, value := pair[0], pair[1]
			x.hideInComments(key)
			if err := x.hide(value, field, key.Value); err != nil {
				return err
			}
		}
	default:
		for _, item := range n.Content {
			if err := x.hide(item, parent, field); err != nil {
				return err
			}
		}
	}
	return nil
}

func (x *fileSecrets) hideInComments(n *yaml.Node) {
	for _, comment := range []*string{&n.HeadComment, &n.LineComment, &n.FootComment} {
		if hidden := x.redactor.Text(*comment); hidden != *comment {
			*comment, x.changed = hidden, true
		}
	}
}

// hideInScalar judges a value by its name only where the user chooses the names. The field signature holds no signature.
func (x *fileSecrets) hideInScalar(n *yaml.Node, parent, field string) error {
	var path []string
	if slices.Contains([]string{"env", "headers", "auth"}, parent) {
		path = []string{field}
	}
	hidden := x.replacer(field, "${%s}").Field(path, n.Value)
	switch {
	case hidden == n.Value:
	case field == "commands":
		return errors.New("commands: it has a secret, and takes no variable; write a made-up value there")
	default:
		n.SetString(hidden)
		x.changed = true
	}
	return nil
}

// hideInCommand makes a line for a shell of a command with a secret, since only a shell reads variables there.
func (x *fileSecrets) hideInCommand(n *yaml.Node) error {
	var read struct {
		Command []string `yaml:"command"`
	}
	text, err := yaml.Marshal(map[string]*yaml.Node{"command": n})
	if err = cmp.Or(err, specfile.Decode("command", text, &read)); err != nil {
		return x.redactor.Error(err)
	}
	var words []string
	hasSecret := false
	for _, word := range read.Command {
		// No command has a NUL, so each second part is the name of a variable.
		parts := strings.Split(x.replacer("command", "\x00%s\x00").Text(word), "\x00")
		hasSecret = hasSecret || len(parts) > 1
		for i, part := range parts {
			if i%2 == 1 {
				parts[i] = `"${` + part + `}"`
			} else if part != "" || word == "" {
				parts[i] = shellescape.Quote(part)
			}
		}
		words = append(words, strings.Join(parts, ""))
	}
	for _, item := range n.Content {
		x.hideInComments(item)
	}
	if hasSecret {
		*n = yaml.Node{LineComment: n.LineComment}
		n.SetString(strings.Join(words, " "))
		x.changed = true
	}
	return nil
}

// replacer writes references in a format with one %s. New variables are named after a field.
func (x *fileSecrets) replacer(field, format string) redact.Replacer {
	return redact.Replacer{Secrets: x.redactor, Keep: filledLater, With: func(secret string) string {
		return fmt.Sprintf(format, x.naming.Name(field, secret))
	}}
}
