package evidence

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// FromOutput reads executions that a command has printed: a JSON array of objects, or the objects one after the other. name is the member that holds the key or
// the token. An object without the member id is known by its place. Requests without a key may have no name.
func FromOutput(output []byte, name string) ([]Execution, error) {
	output = bytes.TrimSpace(output)
	if !bytes.HasPrefix(output, []byte("[")) {
		var objects []json.RawMessage
		for d := json.NewDecoder(bytes.NewReader(output)); ; {
			var object json.RawMessage
			err := d.Decode(&object)
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return nil, fmt.Errorf("it printed no JSON, but %.100q", output)
			}
			objects = append(objects, object)
		}
		output, _ = json.Marshal(objects) // they are valid
	}
	list, err := FieldNames{Name: name, ID: "id"}.executions(output)
	named := len(list) == 0
	for i := range list {
		list[i].ID = cmp.Or(list[i].ID, strconv.Itoa(i+1))
		named = named || list[i].Name != ""
	}
	if err == nil && !named {
		return nil, fmt.Errorf("no object has the member %s; the first one is %v", name, list[0].Columns)
	}
	return list, err
}
