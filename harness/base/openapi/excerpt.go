package openapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
	"github.com/getkin/kin-openapi/openapi3"
)

// excerpt is a document with one request and what it refers to. The library loads a document whole or not at all, so it
// gets only this, and a mistake elsewhere does not matter.
type excerpt struct {
	files   files
	swagger bool
	names   map[string]string // of schemas in the excerpt, by file and reference
	pending []part            // references to schemas, in the order of their names
	values  int
}

// brokenMark holds the error of a schema that cannot be read. It counts only if the body needs that schema.
const brokenMark = "x-broken"

// maxValues bounds an excerpt whose references repeat each other.
const maxValues = 500_000

// load returns the excerpt for an operation as OpenAPI 3.
func (e *excerpt) load(root part, c candidate) (*openapi3.T, error) {
	operation := c.operation()
	request, err := e.copy(part{object{
		"parameters":  slices.Concat(asList(c.item.member("parameters").value), asList(operation.member("parameters").value)),
		"requestBody": operation.member("requestBody").value, "consumes": operation.member("consumes").value,
	}, c.item.file}, "", false, 0)
	if err != nil {
		return nil, err
	}
	schemas := object{}
	for i := 0; i < len(e.pending); i++ {
		schemas[fmt.Sprint("s", i)] = e.schema(e.pending[i])
	}
	doc := object{"paths": object{c.path: object{strings.ToLower(c.method): request}}}
	if e.swagger {
		doc["swagger"], doc["definitions"], doc["consumes"] = "2.0", schemas, root.member("consumes").value
		var old openapi2.T
		if err := json.Unmarshal([]byte(encodeJSON(doc)), &old); err != nil {
			return nil, err
		}
		return openapi2conv.ToV3(&old)
	}
	doc["openapi"], doc["components"] = fmt.Sprint(root.member("openapi").value), object{"schemas": schemas}
	return openapi3.NewLoader().LoadFromData([]byte(encodeJSON(doc)))
}

// schema copies the schema behind a reference.
func (e *excerpt) schema(ref part) any {
	found, err := e.files.follow(ref)
	if errors.Is(err, errCircle) {
		return object{} // it demands nothing
	} else if err != nil {
		return object{brokenMark: err.Error()}
	}
	var typed any = new(openapi3.Schema)
	if e.swagger {
		typed = new(openapi2.Schema)
	}
	copied, err := e.copy(found, "", true, 0)
	if err == nil {
		err = json.Unmarshal([]byte(encodeJSON(copied)), typed)
	}
	if err != nil {
		return object{brokenMark: fmt.Sprintf("%s: %v", ref.reference(), err)}
	}
	return copied
}

var (
	literals = []string{"example", "default", "enum", "const", "value"} // a $ref in them is data
	unused   = []string{"description", "title", "externalDocs", "discriminator", "xml", "encoding", "$id", "$defs"}
)

// copy copies the value of a key. References to schemas get new names, since they may form circles. Others are replaced
// by what they refer to.
func (e *excerpt) copy(p part, key string, inSchema bool, depth int) (_ any, err error) {
	if e.values++; e.values > maxValues {
		return nil, fmt.Errorf("the request has more than the limit of %d values; write the target file by hand", maxValues)
	}
	if depth > maxNesting {
		return nil, errNesting
	}
	if inSchema && p.reference() != "" {
		return e.rename(p), nil
	}
	if p, err = e.files.follow(p); err != nil {
		return nil, err
	}
	switch value := p.value.(type) {
	case []any:
		out := make([]any, len(value))
		for i, item := range value {
			if out[i], err = e.copy(part{item, p.file}, "", inSchema, depth+1); err != nil {
				return nil, err
			}
		}
		return out, nil
	case object:
		out := object{}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			switch {
			case value[name] == nil:
			case key == "properties", key == "examples": // its names are no keywords
				out[name], err = e.copy(p.member(name), "", inSchema, depth+1)
			case slices.Contains(literals, name), inSchema && name == "examples":
				out[name] = value[name]
			case !slices.Contains(unused, name) && !strings.HasPrefix(name, "x-"):
				out[name], err = e.copy(p.member(name), name, inSchema || name == "schema", depth+1)
			}
			if err != nil {
				return nil, err
			}
		}
		return out, nil
	}
	return p.value, nil
}

// rename returns the reference to a schema within the excerpt.
func (e *excerpt) rename(ref part) object {
	id := ref.file + " " + ref.reference()
	if e.names[id] == "" {
		e.names[id], e.pending = fmt.Sprint("s", len(e.pending)), append(e.pending, ref)
	}
	out := object{"$ref": "#/components/schemas/" + e.names[id]}
	if e.swagger {
		out["$ref"] = "#/definitions/" + e.names[id]
	}
	for _, name := range append([]string{"readOnly"}, literals...) { // 3.1 allows them beside $ref
		if value := ref.member(name).value; value != nil {
			out[name] = value
		}
	}
	return out
}
