package openapi

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/getkin/kin-openapi/openapi3"
)

// Answer is the success of an operation of another service.
type Answer struct {
	Method, Path string // the path is that of the document, with {name} for a parameter
	Status       int
	// Body is the document's example, or else one that fits the schema; "" for none. It is made at the first call, so a
	// mistake in another operation does not matter.
	Body func() (string, error)
}

// ReadAnswers lists the first success of each operation of a document.
func ReadAnswers(file string, data []byte) (answers []Answer, err error) {
	root, e, err := open(file, data)
	if err != nil {
		return nil, err
	}
	paths, err := e.files.follow(root.member("paths"))
	if err != nil {
		return nil, err
	}
	var reading sync.Mutex // guards e.files
	for _, path := range slices.Sorted(maps.Keys(asObject(paths.value))) {
		item, _ := e.files.follow(paths.member(path)) // one that cannot be read has no operation
		for _, method := range append([]string{http.MethodGet}, methods...) {
			responses := candidate{method, path, item}.operation().member("responses")
			codes := slices.Sorted(maps.Keys(asObject(responses.value)))
			at := slices.IndexFunc(codes, func(code string) bool { return strings.HasPrefix(code, "2") || code == "default" })
			if at < 0 {
				continue
			}
			status, _ := strconv.Atoi(codes[at]) // 2XX and default are 200
			body := sync.OnceValues(func() (string, error) {
				reading.Lock()
				defer reading.Unlock()
				own := excerpt{files: e.files, swagger: e.swagger, names: map[string]string{}}
				return own.answerBody(root, responses.member(codes[at]))
			})
			answers = append(answers, Answer{method, path, max(status, http.StatusOK), body})
		}
	}
	if len(answers) == 0 {
		return nil, errors.New("paths: no operation has a successful response; use another document, or an example")
	}
	return answers, nil
}

// answerBody reads a response as the body of a request, which has the same form.
func (e *excerpt) answerBody(root, response part) (body string, err error) {
	defer func() {
		if v := recover(); v != nil { // the library expects a valid operation
			err = fmt.Errorf("the response is not valid OpenAPI: %v", v)
		}
	}()
	if response, err = e.files.follow(response); err != nil {
		return "", err
	}
	if example := response.member("examples").member("application/json").value; example != nil { // of Swagger
		return encodeJSON(example), nil
	}
	request := object{"requestBody": object{"content": response.member("content").value}}
	if schema := response.member("schema").value; schema != nil {
		request = object{"consumes": []any{"application/json"}, "parameters": []any{object{"in": "body", "name": "body", "schema": schema}}}
	} else if response.member("content").value == nil {
		return "", nil
	}
	doc, err := e.load(root, candidate{http.MethodPost, "/", part{object{"post": request}, response.file}})
	if err != nil {
		return "", err
	}
	content := doc.Paths.Value("/").Post.RequestBody.Value.Content
	types := slices.Sorted(maps.Keys(content))
	at := slices.IndexFunc(types, func(kind string) bool { return jsonType.MatchString(kind) || strings.Contains(kind, "+json") })
	if at < 0 {
		return "", fmt.Errorf("the document has no JSON for it, only %s", strings.Join(types, ", "))
	}
	example := exampleOf(content[types[at]])
	if example == nil {
		example = (&answerMaker{}).value(content[types[at]].Schema, "", 0)
	}
	return encodeJSON(example), nil
}

// answerMaker makes a successful answer from a schema.
type answerMaker struct{ values int }

// optionalDepth is the nesting down to which an answer has the members that are not required.
const optionalDepth = 4

// onlyIfUnfinished matches the members that an answer fills only after a failure, or if more pages follow.
var onlyIfUnfinished = regexp.MustCompile(`(?i)error|fail|refusal|declin|cancel|delet|^next|more$`)

func (m *answerMaker) value(ref *openapi3.SchemaRef, name string, depth int) any {
	if m.values++; ref == nil || depth > maxDepth || m.values > maxMembers {
		return nil
	}
	s := merged(ref.Value)
	if onlyIfUnfinished.MatchString(name) {
		return map[string]any{"boolean": false, "array": []any{}, "integer": 0}[strings.Join(s.Type.Slice(), "")]
	}
	for _, v := range slices.Concat([]any{s.Example, s.Const, s.Default}, s.Examples, s.Enum) {
		if v != nil {
			return v
		}
	}
	if alternatives := slices.Concat(s.OneOf, s.AnyOf); len(alternatives) > 0 && len(s.Properties) == 0 {
		return m.value(alternatives[0], name, depth+1)
	}
	switch {
	case s.Type.Includes("object"), len(s.Properties) > 0:
		members := object{}
		for _, inner := range slices.Sorted(maps.Keys(s.Properties)) {
			wanted := depth < optionalDepth && !onlyIfUnfinished.MatchString(inner) && !merged(s.Properties[inner].Value).WriteOnly
			if wanted || slices.Contains(s.Required, inner) {
				members[inner] = m.value(s.Properties[inner], inner, depth+1)
			}
		}
		return members
	case s.Type.Includes("array"):
		return []any{m.value(s.Items, name, depth)}
	case s.Type.Includes("integer"), s.Type.Includes("number"):
		return max(10, *cmp.Or(s.Min, new(0.0)))
	case s.Type.Includes("boolean"):
		return true
	case s.Format == "date-time":
		return "2099-01-01T00:00:00Z" // nothing has expired
	}
	return strings.ReplaceAll(cmp.Or(formats[s.Format], "text"), "{{unique}}", "someone")
}
