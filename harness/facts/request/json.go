package request

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// deepest bounds the objects, arrays and documents inside one another whose members are read.
const deepest = 64

func isJSON(text string) bool {
	first := strings.TrimSpace(text[:min(len(text), 2)])
	return first != "--" && json.Valid([]byte(text)) // the first test saves the copy of an upload
}

// isDocument is true for a JSON object or array.
func isDocument(text string) bool {
	trimmed := strings.TrimSpace(text)
	return (strings.HasPrefix(trimmed, "{") || strings.HasPrefix(trimmed, "[")) && isJSON(text)
}

func isJSONLines(text string) bool {
	text = strings.TrimSpace(text)
	for line := range strings.Lines(text) {
		if !isDocument(line) {
			return false
		}
	}
	return text != ""
}

// lines names the members of JSON lines like those of an array: 1.id is the id of the second line.
func lines(text string) (fields []Field) {
	start := 0
	for i, line := range strings.SplitAfter(text, "\n") {
		fields = append(fields, document(Field{In: Body, Name: strconv.Itoa(i), start: start}, line, 0)...)
		start += len(line)
	}
	return fields
}

// opened returns the members of the document that a text holds, or else the text itself.
func opened(f Field, depth int) []Field {
	if !isDocument(f.Value) {
		return []Field{f}
	}
	return document(Field{In: f.In, Name: f.Name, Key: f.Key, Middle: f.Middle, holder: &f}, f.Value, depth+1)
}

// document lists the scalars of valid JSON. root has the name and the start of the whole text.
func document(root Field, text string, depth int) []Field {
	trimmed := strings.TrimLeft(text, " \t\r\n")
	root.start += len(text) - len(trimmed)
	return appendScalars(nil, root, gjson.Parse(trimmed), depth)
}

func appendScalars(fields []Field, f Field, v gjson.Result, depth int) []Field {
	switch {
	case v.Type == gjson.Null || depth > deepest:
		return fields
	case v.Type == gjson.String:
		f.Syntax, f.Value, f.Raw = JSONString, v.Str, v.Raw[1:len(v.Raw)-1]
		f.start += v.Index + 1
		return append(fields, opened(f, depth)...)
	case v.Type != gjson.JSON:
		f.Syntax, f.Value, f.Raw = JSONLiteral, v.Raw, v.Raw
		f.start += v.Index
		return append(fields, f)
	}
	last := int64(len(v.Array()) - 1)
	for key, value := range v.ForEach {
		member := f
		member.Name = key.String()
		if f.Name != "" {
			member.Name = f.Name + "." + key.String()
		}
		if v.IsObject() {
			member.Key = key.Str
		} else if key.Int() != 0 && key.Int() != last {
			member.Middle = true
		}
		fields = appendScalars(fields, member, value, depth+1)
	}
	return fields
}
