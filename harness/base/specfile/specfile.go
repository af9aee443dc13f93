// Package specfile decodes scenarios and target files strictly. An error is one line that says where the mistake is, which field it is, and what to
// write instead. idemstorm help files has the rules.
//
// A file is parsed within limits (parse.go), its aliases and merge keys are resolved (resolve.go), and its
// values are fitted to the types of their fields (fit.go). The YAML library decodes the result.
package specfile

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"go.yaml.in/yaml/v4"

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
	return decode(name, data, into, fitter{strict: true, expand: expand})
}

// Peek is Decode for a few fields of a file. It ignores the others.
func Peek(name string, data []byte, into any) error { return decode(name, data, into, fitter{}) }

func decode(name string, data []byte, into any, f fitter) error {
	root, err := parse(data)
	if root != nil {
		root, err = f.fit(root, reflect.TypeOf(into).Elem(), "", "")
	}
	if root != nil && err == nil {
		err = root.Load(into, yaml.WithUniqueKeys(false)) // the resolver has checked them
	}
	switch placed, hasPlace := errors.AsType[*yaml.LoadError](err); {
	case hasPlace:
		message, _, _ := strings.Cut(placed.Message, "\n")
		return fmt.Errorf("%s:%d:%d: %s", name, max(1, placed.Mark.Line), max(1, placed.Mark.Column), message)
	case err != nil:
		return fmt.Errorf("%s:1:1: %w", name, err)
	case root == nil:
		return fmt.Errorf("%s:1:1: the file is empty; check that it was saved", name)
	}
	return nil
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
	if root, _ := parse(data); root != nil { // Decode reports a file that cannot be parsed
		walk(root, "", func(n *yaml.Node, path string) { places[path] = fmt.Sprintf("%d:%d", n.Line, n.Column) })
	}
	field, _, _ := strings.Cut(err.Error(), ":")
	for field != "" {
		if at, found := places[field]; found {
			return fmt.Errorf("%s:%s: %w", name, at, err)
		}
		field = field[:max(0, strings.LastIndexAny(field, ".["))]
	}
	return fmt.Errorf("%s:1:1: %w", name, err)
}
