package sample

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// adapter makes an example the answer to one call: it gets ids of its own, and repeats the fields of the call.
type adapter struct {
	fields url.Values
	id     string            // from the path of the call; "" for none
	seed   string            // of the new ids
	newIDs map[string]string // by those of the example
}

// newAdapter gives each POST new ids. Other calls get the same ones whenever their path is the same.
func newAdapter(r *http.Request, fields url.Values, id string) *adapter {
	a := &adapter{fields: fields, id: id, seed: r.URL.Path, newIDs: map[string]string{}}
	if r.Method == http.MethodPost {
		a.seed = rand.Text()
	}
	return a
}

var idName = regexp.MustCompile(`(^|[._])([sS]id|uuid|[iI][dD])$|[a-z]I[dD]$`)

// shortestQuoted is the length from which an id is also replaced inside other texts, such as links.
const shortestQuoted = 6

func (a *adapter) adapt(example string) string {
	var value any
	d := json.NewDecoder(strings.NewReader(example))
	d.UseNumber()
	_ = d.Decode(&value) // it is valid
	value = mapLeaves(value, "", a.leaf)
	var pairs []string
	for _, old := range slices.Backward(slices.Sorted(maps.Keys(a.newIDs))) { // a longer one before its beginning
		if len(old) >= shortestQuoted {
			pairs = append(pairs, old, a.newIDs[old])
		}
	}
	inLinks := strings.NewReplacer(pairs...)
	adapted, _ := json.Marshal(mapLeaves(value, "", func(_ string, v any) any {
		if text, is := v.(string); is && strings.Contains(text, "/") {
			return inLinks.Replace(text)
		}
		return v
	}))
	return string(adapted)
}

// mapLeaves replaces the values that have no members. name is the path of one, as callkey names fields.
func mapLeaves(value any, name string, replace func(name string, v any) any) any {
	switch value := value.(type) {
	case map[string]any:
		for inner, v := range value {
			value[inner] = mapLeaves(v, strings.TrimPrefix(name+"."+inner, "."), replace)
		}
		return value
	case []any:
		for i, v := range value {
			value[i] = mapLeaves(v, fmt.Sprint(name, ".", i), replace)
		}
		return value
	}
	return replace(name, value)
}

func (a *adapter) leaf(name string, example any) any {
	_, isText := example.(string)
	_, isNumber := example.(json.Number)
	text := fmt.Sprint(example)
	switch {
	case !isText && !isNumber:
		return example
	case name == "id" && a.id != "":
		a.newIDs[text], text = a.id, a.id
	case a.fields.Has(name):
		text = a.fields.Get(name)
	case idName.MatchString(name):
		fresh := a.newID(name, text, isNumber)
		a.newIDs[text], text = fresh, fresh
	}
	if isNumber && json.Valid([]byte(text)) && strings.ContainsAny(text[:1], "-0123456789") {
		return json.Number(text)
	}
	return text
}

// newID has the form of the example: a UUID, a number, or a text with the same prefix.
func (a *adapter) newID(name, example string, isNumber bool) string {
	if len(example) >= shortestQuoted { // two members that hold one id keep doing so
		name = ""
	}
	id := uuid.NewSHA1(uuid.Nil, []byte(a.seed+name+example))
	switch {
	case isNumber || strings.Trim(example, "0123456789") == "":
		return fmt.Sprint(binary.BigEndian.Uint32(id[:]) >> 1)
	case uuid.Validate(example) == nil:
		return id.String()
	}
	return fmt.Sprintf("%s%x", example[:strings.LastIndex(example, "_")+1], id[:8])
}
