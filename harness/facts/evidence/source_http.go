package evidence

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// FromHTTP reads a JSON array of executions, one object each.
func FromHTTP(ctx context.Context, url string, headers map[string]string, n FieldNames) ([]Execution, error) {
	body, err := fetch(ctx, url, func(h http.Header) {
		for name, value := range headers {
			h.Set(name, value)
		}
	})
	if err != nil {
		return nil, err
	}
	list, err := member(body, n.List)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", url, err)
	}
	out, err := n.executions(list)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", url, err)
	}
	return out, nil
}

// executions reads a JSON array.
func (n FieldNames) executions(list []byte) ([]Execution, error) {
	var objects []json.RawMessage
	if err := json.Unmarshal(list, &objects); err != nil {
		return nil, fmt.Errorf("no JSON array: %w", err)
	}
	out := []Execution{}
	for i, object := range objects {
		e, err := n.execution(object, i)
		if err != nil {
			return nil, fmt.Errorf("object %d: %w", i+1, err)
		}
		out = append(out, e)
	}
	return out, nil
}

// execution reads one object. Its Name is "" if the object has no such member.
func (n FieldNames) execution(object []byte, place int) (e Execution, err error) {
	if e.Columns, err = parseColumns(object); err != nil {
		return e, err
	}
	e.ID = strconv.Itoa(place + 1)
	if n.ID != "" {
		e.ID = textAt(object, n.ID)
	}
	e.Name = strings.Trim(textAt(object, n.Name), `"`)
	return e, nil
}

// textAt returns a member as text, "" if there is none.
func textAt(object []byte, path string) string {
	raw, err := member(object, path)
	if err != nil {
		return ""
	}
	var l textOrNumber
	if l.UnmarshalJSON(raw) != nil {
		return ""
	}
	return string(l)
}

// member returns the member at a path such as a.b. "" is the whole object.
func member(object []byte, path string) ([]byte, error) {
	if path == "" {
		return object, nil
	}
	for _, name := range strings.Split(path, ".") {
		var members map[string]json.RawMessage
		if err := json.Unmarshal(object, &members); err != nil {
			return nil, fmt.Errorf("%s is in no object", name)
		}
		next, ok := members[name]
		if !ok {
			return nil, fmt.Errorf("there is no member %s beside %s", name, strings.Join(slices.Sorted(maps.Keys(members)), ", "))
		}
		object = next
	}
	return object, nil
}

// parseColumns returns the members of an object as text.
func parseColumns(object []byte) (map[string]string, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(object, &members); err != nil {
		return nil, err
	}
	columns := map[string]string{}
	for name, value := range members {
		var l textOrNumber
		if l.UnmarshalJSON(value) == nil {
			columns[name] = string(l)
		} else {
			columns[name] = string(value)
		}
	}
	return columns, nil
}
