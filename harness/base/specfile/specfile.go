// Package specfile decodes scenarios and target files strictly. An error is one line that says where the mistake is, which field it is, and what to
// write instead. docs/reference/files.md has the rules.
//
// A file is parsed within limits (parse.go, limits.go), its aliases and merge keys are resolved (resolve.go), and its
// values are fitted to the types of their fields (fit.go). The YAML library decodes the result.
package specfile

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Read returns the content of a file as UTF-8. It refuses a file that is too large without reading it.
func Read(path string) ([]byte, error) {
	data, err := textfile.Read(path, textfile.Settings)
	if err != nil {
		return nil, err
	}
	if data, err = textfile.Decode(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// UTF8 converts the content of a file as Read does: from UTF-16, and without a byte order mark.
func UTF8(data []byte) ([]byte, error) { return textfile.Decode(data) }

// Decode reads data into a struct. name is the file's name in errors, which read "file:line:column: field: what is wrong; what to write".
func Decode(name string, data []byte, into any) error { return DecodeExpanded(name, data, into, nil) }

// DecodeExpanded is Decode with a function that rewrites each value outside commands. field is a path such as url[0].
func DecodeExpanded(name string, data []byte, into any, expand func(field, text string) (string, error)) error {
	return decode(name, data, into, fitter{expand}, yaml.Strict())
}

// Peek is Decode for a few fields of a file. It ignores the others.
func Peek(name string, data []byte, into any) error { return decode(name, data, into, fitter{}) }

func decode(name string, data []byte, into any, f fitter, options ...yaml.DecodeOption) (err error) {
	defer func() {
		if v := recover(); v != nil { // the YAML library panics on some invalid files
			err = fmt.Errorf("%s:1:1: this is not YAML that can be read: %v", name, v)
		}
	}()
	wanted := reflect.TypeOf(into).Elem()
	root, err := parse(data)
	if root != nil {
		root, err = f.fit(root, wanted, "")
	}
	if err != nil {
		at, message := split(err)
		return fmt.Errorf("%s:%s: %s", name, at, message)
	}
	if root == nil {
		return fmt.Errorf("%s:1:1: the file is empty; check that it was saved", name)
	}
	if err := yaml.NodeToValue(root, into, options...); err != nil {
		at, message := split(err)
		return fmt.Errorf("%s:%s: %s", name, at, describe(root, at, message, wanted))
	}
	return nil
}

// annotated is the first line of the YAML library's errors: "[line:column] message".
var annotated = regexp.MustCompile(`^\[(\d+:\d+)\] (.*)`)

// split returns the place and the message of an error.
func split(err error) (at, message string) {
	message, _, _ = strings.Cut(yaml.FormatError(err, false, false), "\n")
	if m := annotated.FindStringSubmatch(message); m != nil {
		return m[1], m[2]
	}
	return "1:1", message
}

// errorAt is an error with the place of a token.
func errorAt(t *token.Token, format string, args ...any) error {
	return &yaml.SyntaxError{Token: t, Message: fmt.Sprintf(format, args...)}
}

// Refuse returns an error if the field "version" of a file is newer than newest.
func Refuse(name string, data []byte, newest int) error {
	var head struct {
		Version int `yaml:"version"`
	}
	if err := Peek(name, data, &head); err != nil {
		return nil // Decode reports it
	}
	if head.Version > newest || head.Version < 0 {
		err := fmt.Errorf("version: %d is not known to this program, which reads up to %d; use a newer idemstorm", head.Version, newest)
		return Place(name, data, err)
	}
	return nil
}

// Place adds file, line and column to an error that begins with the field: "start.ready: …". If the field is not in the file, it is the place of the
// closest field around it.
func Place(name string, data []byte, err error) error {
	places := map[string]string{}
	root, _ := parse(data) // Decode reports a file that cannot be parsed
	walk(root, func(n ast.Node) { places[n.GetPath()] = placeOf(n) })
	field, _, _ := strings.Cut(err.Error(), ":")
	for field != "" {
		if at, found := places[field]; found {
			return fmt.Errorf("%s:%s: %w", name, at, err)
		}
		field = field[:max(0, strings.LastIndexAny(field, ".["))]
	}
	return fmt.Errorf("%s:1:1: %w", name, err)
}

func placeOf(n ast.Node) string {
	return fmt.Sprintf("%d:%d", n.GetToken().Position.Line, n.GetToken().Position.Column)
}

// walk visits the nodes of a resolved tree: a collection before its content, and a key before its value.
func walk(n ast.Node, visit func(ast.Node)) {
	if n != nil {
		visit(n)
	}
	switch n := n.(type) {
	case *ast.MappingNode:
		for _, entry := range n.Values {
			visit(entry.Key)
			walk(entry.Value, visit)
		}
	case *ast.SequenceNode:
		for _, item := range n.Values {
			walk(item, visit)
		}
	}
}
