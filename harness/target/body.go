package target

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Body is the body of a request: a text, a mapping or list that is sent as JSON, or {file: order.json}. All may contain placeholders.
type Body struct {
	Text string `yaml:"-"`
	File string `yaml:"file"` // path from the directory of the target file

	form *form // nil unless the text was made from a form
}

// UnmarshalYAML takes a text as the short form.
func (b *Body) UnmarshalYAML(n *yaml.Node) error {
	type mapping Body // without this method
	if n.Kind == yaml.ScalarNode {
		return n.Decode(&b.Text)
	}
	return n.Decode((*mapping)(b))
}

// Example says what a target file may have here.
func (Body) Example() string { return "write a text, a mapping, or {file: order.json}" }

// fileError is the error about a file that a field names.
func fileError(field string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w; the path starts in the directory of the target file", field, err)
	}
	return fmt.Errorf("%s: %w", field, err)
}

// readBody reads the file of a body. Line endings and binary content stay as they are.
func (t *Target) readBody(b *Body) error {
	data, err := textfile.Read(t.path(b.File), textfile.Body)
	if err != nil {
		return err
	}
	t.bodies = append(t.bodies, data...)
	if text, err := textfile.Decode(data); err == nil {
		data = text
	}
	b.Text = string(data)
	if err := textfile.CheckUTF8(b.Text); err != nil && isJSON(b.Text) {
		t.warnings = append(t.warnings, fmt.Sprintf("%s: %v", b.File, err))
	}
	if t.variables != nil {
		b.Text, err = t.variables.Expand(b.Text)
	}
	return err
}

// readBodies reads the files of all bodies. An error begins with the field.
func (t *Target) readBodies() error {
	read := func(field string, b *Body) error {
		if b.File == "" {
			return nil
		}
		if err := t.readBody(b); err != nil {
			return fileError(field+".file", err)
		}
		return nil
	}
	all := func(prefix, own string, body, other, refused, failing, slow *Body) error {
		for _, b := range []struct {
			field string
			body  *Body
		}{{own + "body", body}, {prefix + "other_body", other}, {prefix + "refused_body", refused}, {prefix + "failing_body", failing}, {prefix + "slow_body", slow}} {
			if err := read(b.field, b.body); err != nil {
				return err
			}
		}
		return nil
	}
	t.Endpoints = maps.Clone(t.Endpoints)
	for _, name := range slices.Sorted(maps.Keys(t.Endpoints)) {
		e, own := t.Endpoints[name], "endpoints."+name+"."
		if err := all(own, own, &e.Body, &e.OtherBody, &e.RefusedBody, &e.FailingBody, &e.SlowBody); err != nil {
			return err
		}
		t.Endpoints[name] = e
	}
	t.Setup = slices.Clone(t.Setup)
	for i := range t.Setup {
		if err := read(fmt.Sprintf("setup[%d].request.body", i), &t.Setup[i].Request.Body); err != nil {
			return err
		}
	}
	if err := read("reset.request.body", &t.Reset.Request.Body); err != nil {
		return err
	}
	if err := read("message.body", &t.Message.Body); err != nil {
		return err
	}
	return all("", "request.", &t.Request.Body, &t.OtherBody, &t.RefusedBody, &t.FailingBody, &t.SlowBody)
}
