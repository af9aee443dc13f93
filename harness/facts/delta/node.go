package delta

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// Node is a row, or a value inside a row, as the store spells it. The zero Node is a missing value.
type Node struct{ json gjson.Result }

// Deepest bounds the nesting that is taken apart. A document that lies deeper counts as one text.
const Deepest = 32

// Read parses a row, or any other JSON value.
func Read(document []byte) Node { return Node{gjson.ParseBytes(document)} }

// Columns has the values of a row by their columns, without looking into them.
func Columns(row []byte) map[string]Node { return maps.Collect(Read(row).Members) }

// JSON is the value with its quotes, such as `"7"`. It is "" for a missing value.
func (n Node) JSON() string { return n.json.Raw }

// String is the value without quotes, so 7 and "7" give the same. It is "" for NULL and for a missing value.
func (n Node) String() string {
	if n.IsText() || n.IsNull() {
		return n.json.Str
	}
	return n.json.Raw
}

// IsNull reports whether the value is NULL or missing.
func (n Node) IsNull() bool { return n.json.Type == gjson.Null }

// IsText reports whether the value has quotes.
func (n Node) IsText() bool { return n.json.Type == gjson.String }

// IsBool reports whether the value is true or false.
func (n Node) IsBool() bool { return n.json.IsBool() }

// IsTrue reports whether the value says yes, as true, "true" and 1 do.
func (n Node) IsTrue() bool { return n.json.Bool() }

// Float is the value as a number. It is 0 for a value that is no number.
func (n Node) Float() float64 {
	number, _ := Number(n.String())
	return number
}

// Text is String for a value with quotes, and "" for any other value.
func (n Node) Text() string { return n.json.Str }

// IsObject reports whether the value is a JSON object. For a text that holds an object, call Unwrap first.
func (n Node) IsObject() bool { return n.json.IsObject() }

// IsArray reports whether the value is a JSON array.
func (n Node) IsArray() bool { return n.json.IsArray() }

// IsDocument reports whether the value is an object or an array.
func (n Node) IsDocument() bool { return n.json.Type == gjson.JSON }

// Unwrap returns the object or array that a text holds, and any other value as it is.
func (n Node) Unwrap() Node {
	text := strings.TrimSpace(n.json.Str)
	if text != "" && (text[0] == '{' || text[0] == '[') && gjson.Valid(text) {
		return Node{gjson.Parse(text)}
	}
	return n
}

// Members yields the members of an object by name, or the elements of an array by index. Other values have no members.
func (n Node) Members(yield func(name string, member Node) bool) {
	if n.IsDocument() {
		n.json.ForEach(func(name, member gjson.Result) bool { return yield(name.String(), Node{member}) })
	}
}

// Walk yields the value itself with the path "", and then each value inside it with a path such as "lines.0.price".
// It unwraps JSON in texts.
func (n Node) Walk(yield func(path string, value Node) bool) {
	n.walk("", 0, func(path string, value Node, _ bool) bool { return yield(path, value) })
}

// Leaves is Walk without the objects and arrays that it takes apart.
func (n Node) Leaves(yield func(path string, value Node) bool) {
	n.walk("", 0, func(path string, value Node, isLeaf bool) bool { return !isLeaf || yield(path, value) })
}

func (n Node) walk(path string, depth int, visit func(path string, value Node, isLeaf bool) bool) (goOn bool) {
	n = n.Unwrap()
	isLeaf := !n.IsDocument() || depth > Deepest
	goOn = visit(path, n, isLeaf)
	if isLeaf || !goOn {
		return goOn
	}
	if path != "" {
		path += "."
	}
	for name, member := range n.Members {
		if !member.walk(path+name, depth+1, visit) {
			return false
		}
	}
	return true
}

// At returns the value at a path such as "stock" or "item.stock". A missing value is the zero Node.
func At(row []byte, path string) Node {
	_, value := Read(row).find(path)
	return value
}

// Split returns the column, and then the members and indexes, that lead to a value of a row: "item.stock" gives
// ["item", "stock"], or ["item.stock"] if a column has that name. It returns nil for a missing value.
func Split(row []byte, path string) []string {
	names, _ := Read(row).find(path)
	return names
}

func (n Node) find(path string) (names []string, value Node) {
	for name, member := range n.Unwrap().Members {
		if name == path {
			return []string{name}, member
		}
		rest, isInside := strings.CutPrefix(path, name+".")
		if !isInside {
			continue
		}
		inner, found := member.find(rest)
		if inner != nil {
			names, value = slices.Insert(inner, 0, name), found
		}
	}
	return names, value
}

// With returns a row that has other JSON at a path. JSON in a text stays in a text. A row without that path is
// returned as it is.
func With(row []byte, path, json string) []byte {
	names := Split(row, path)
	if names == nil {
		return row
	}
	return []byte(Read(row).with(names, json))
}

// WithNumber is With for a number, which gets quotes if the old value has them.
func WithNumber(row []byte, path, number string) []byte {
	if At(row, path).IsText() {
		number = quote(number)
	}
	return With(row, path, number)
}

func (n Node) with(names []string, json string) string {
	if len(names) == 0 {
		return json
	}
	if n.IsText() {
		return quote(n.Unwrap().with(names, json))
	}
	for name, member := range n.Members {
		if name == names[0] {
			start := member.json.Index - n.json.Index
			return n.JSON()[:start] + member.with(names[1:], json) + n.JSON()[start+len(member.JSON()):]
		}
	}
	return n.JSON()
}

func quote(text string) string { return string(gjson.AppendJSONString(nil, text)) }
