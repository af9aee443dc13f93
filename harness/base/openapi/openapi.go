// Package openapi reads OpenAPI 3 and Swagger 2 documents: one operation of the service for the draft of a target file,
// and the answers of a provider.
package openapi

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Operation is one operation of a document.
type Operation struct {
	ID     string
	Title  string            // of the document
	Server string            // the first server's URL; "" if there is none
	Method string            // in capitals
	Path   string            // with examples instead of parameters
	Body   string            // JSON with generated fields; "" for none
	Header string            // of the key; "" if no parameter looks like one
	Auth   map[string]string // headers, with placeholders for what is secret
	Marker string            // response header that marks replays, if one is documented
	Notes  []string          // what was guessed, for the user to check

	KeyIn   string // body or query, if the key is not in a header
	KeyName string // its member or parameter there
}

// methods are those of operations that change something.
var methods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// Read finds an operation of the document that was read from file, by its id, or by method and path such as "POST /orders"; "" takes the only POST.
// It also reads other files that the document refers to.
func Read(file string, data []byte, operation string) (o Operation, err error) {
	defer func() {
		if v := recover(); v != nil { // the library expects a valid operation
			err = fmt.Errorf("the operation is not valid OpenAPI: %v", v)
		}
		if err != nil {
			o, err = Operation{}, errors.New(strings.Join(strings.Fields(err.Error()), " "))
		}
	}()
	root, e, err := open(file, data)
	if err != nil {
		return o, err
	}
	c, err := e.files.choose(root, operation)
	if err != nil {
		return o, err
	}
	o = Operation{
		ID: c.id(), Method: c.method, Path: c.path, Title: asText(root.member("info").member("title").value),
		Server: server(root), Auth: e.files.auth(root, c), Marker: e.files.marker(c),
	}
	doc, err := e.load(root, c)
	if err == nil {
		request := doc.Paths.Value(c.path).GetOperation(c.method)
		o.readParameters(request.Parameters)
		err = o.readBody(request.RequestBody)
	}
	if err != nil {
		return o, fmt.Errorf("%s: %w", c.id(), err)
	}
	return o, nil
}

// open parses a document, and returns an empty excerpt of it.
func open(file string, data []byte) (root part, e excerpt, err error) {
	value, err := parse(data)
	if err != nil {
		return root, e, err
	}
	root = part{value, filepath.Clean(file)}
	version := func(name string) string { return fmt.Sprint(root.member(name).value) + "." }
	e = excerpt{files: files{root.file: value}, swagger: strings.HasPrefix(version("swagger"), "2."), names: map[string]string{}}
	switch info := root.member("info"); {
	case e.swagger || strings.HasPrefix(version("openapi"), "3."):
	case info.member("_postman_id").value != nil || strings.Contains(asText(info.member("schema").value), "postman"):
		err = errors.New("this is a Postman collection; open one request in Postman, copy its code snippet for cURL, " +
			"and give that to idemstorm test --curl")
	default:
		err = errors.New("openapi: this is no OpenAPI 3 document, nor Swagger 2; convert it, or write the target file by hand")
	}
	return root, e, err
}

// ReadFile is Read for a file that has not been read yet.
func ReadFile(file, operation string) (Operation, error) {
	data, err := textfile.Read(file, textfile.OpenAPI)
	if err != nil {
		return Operation{}, fmt.Errorf("--openapi: %w", err)
	}
	o, err := Read(file, data, operation)
	if err != nil {
		return o, fmt.Errorf("%s: %w", file, err)
	}
	return o, nil
}

// candidate is an operation that changes something.
type candidate struct {
	method, path string
	item         part
}

func (c candidate) operation() part { return c.item.member(strings.ToLower(c.method)) }

func (c candidate) id() string {
	return cmp.Or(asText(c.operation().member("operationId").value), c.method+" "+c.path)
}

func (f files) choose(root part, operation string) (candidate, error) {
	paths, err := f.follow(root.member("paths"))
	if err != nil || paths.value != nil && asObject(paths.value) == nil {
		return candidate{}, cmp.Or(err, errors.New("there is no mapping in /paths; write the operations under their paths"))
	}
	var posts []candidate
	var ids []string
	unread := ""
	for _, path := range slices.Sorted(maps.Keys(asObject(paths.value))) {
		item, err := f.follow(paths.member(path))
		if err != nil {
			unread = fmt.Sprintf(" (%s cannot be read: %v)", path, err)
		}
		for _, method := range methods {
			c := candidate{method, path, item}
			if asObject(c.operation().value) == nil {
				continue
			}
			if c.id() == operation || strings.EqualFold(method+" "+path, operation) {
				return c, nil
			}
			if method == http.MethodPost {
				posts = append(posts, c)
			}
			ids = append(ids, c.id())
		}
	}
	switch {
	case len(ids) == 0:
		return candidate{}, errors.New("paths: no operation changes anything; a target needs a POST, PUT, PATCH or DELETE" + unread)
	case operation == "" && len(posts) == 1:
		return posts[0], nil
	case operation == "":
		return candidate{}, fmt.Errorf("--operation: there are several; name one of %s%s", strings.Join(ids, ", "), unread)
	}
	return candidate{}, fmt.Errorf("--operation: %q is none of %s%s", operation, strings.Join(ids, ", "), unread)
}

// server is the URL of the first server, with the defaults of its variables.
func server(root part) string {
	doc := asObject(root.value)
	if servers := asList(doc["servers"]); len(servers) > 0 {
		address := asText(asObject(servers[0])["url"])
		for name, variable := range asObject(asObject(servers[0])["variables"]) {
			address = strings.ReplaceAll(address, "{"+name+"}", fmt.Sprint(asObject(variable)["default"]))
		}
		return address
	}
	u := url.URL{Host: asText(doc["host"]), Path: asText(doc["basePath"])}
	if u.Host != "" {
		u.Scheme = asText(append(asList(doc["schemes"]), "http")[0])
	}
	return u.String()
}

var (
	pathParameter = regexp.MustCompile(`\{[^{}]*\}`)
	keyHeader     = regexp.MustCompile(`(?i)idempoten|request-?id|retry-?key`)
	keyMember     = regexp.MustCompile(`(?i)idempoten|^(client_?)?request_?(id|token)$|^client_?token$`)
	replayHeader  = regexp.MustCompile(`(?i)replay`)
)

// readParameters finds the key, and fills in the path.
func (o *Operation) readParameters(parameters openapi3.Parameters) {
	for _, ref := range parameters {
		parameter := ref.Value
		switch {
		case parameter == nil:
		case parameter.In == openapi3.ParameterInHeader:
			if keyHeader.MatchString(parameter.Name) && (o.Header == "" || saysKey(parameter.Name)) {
				o.Header = parameter.Name
			}
		case parameter.In == openapi3.ParameterInQuery && keyMember.MatchString(parameter.Name):
			o.KeyIn, o.KeyName = "query", parameter.Name
		case parameter.In == openapi3.ParameterInQuery && parameter.Required:
			o.Notes = append(o.Notes, fmt.Sprintf("request.path: the query parameter %q is required; add it", parameter.Name))
		case parameter.In == openapi3.ParameterInPath:
			example := parameter.Example
			if schema := parameter.Schema; example == nil && schema != nil && schema.Value != nil {
				if example = schema.Value.Example; example == nil {
					example = schema.Value.Default
				}
			}
			if example != nil {
				o.Path = strings.ReplaceAll(o.Path, "{"+parameter.Name+"}", url.PathEscape(cmp.Or(asText(example), encodeJSON(example))))
			}
		}
	}
	for _, name := range pathParameter.FindAllString(o.Path, -1) {
		o.Notes = append(o.Notes, fmt.Sprintf("request.path: %s has no example in the document, and is 1 here", name))
	}
	o.Path = pathParameter.ReplaceAllString(o.Path, "1")
	if o.KeyName != "" && o.prefers(o.KeyName) {
		o.Header = ""
	} else {
		o.KeyIn, o.KeyName = "", ""
	}
}

// prefers says whether a name is more likely the key than the header is. X-Request-Id is often only for tracing.
func (o *Operation) prefers(name string) bool {
	return o.Header == "" || saysKey(name) && !saysKey(o.Header)
}

func saysKey(name string) bool { return strings.Contains(strings.ToLower(name), "idempoten") }

// marker is the response header that marks replays; "" if none is documented.
func (f files) marker(c candidate) string {
	responses := c.operation().member("responses")
	for _, status := range slices.Sorted(maps.Keys(asObject(responses.value))) {
		response, _ := f.follow(responses.member(status)) // the request can be sent without it
		for _, name := range slices.Sorted(maps.Keys(asObject(response.member("headers").value))) {
			if replayHeader.MatchString(name) {
				return name
			}
		}
	}
	return ""
}

// auth returns the headers of the operation's first security scheme, with placeholders.
func (f files) auth(root part, c candidate) map[string]string {
	wanted, schemes := c.operation().member("security"), root.member("components").member("securitySchemes")
	if wanted.value == nil {
		wanted = root.member("security")
	}
	if schemes.value == nil {
		schemes = root.member("securityDefinitions")
	}
	for _, alternative := range asList(wanted.value) {
		for _, name := range slices.Sorted(maps.Keys(asObject(alternative))) {
			scheme, _ := f.follow(schemes.member(name)) // without it, the draft has an example
			text := func(field string) string { return asText(scheme.member(field).value) }
			switch kind := text("type"); {
			case kind == "apiKey" && text("in") == "header" && text("name") != "":
				return map[string]string{text("name"): "KEY"}
			case kind == "basic", kind == "http" && strings.EqualFold(text("scheme"), "basic"):
				return map[string]string{"Authorization": "Basic BASE64"}
			case kind == "http", kind == "oauth2", kind == "openIdConnect":
				return map[string]string{"Authorization": "Bearer TOKEN"}
			}
		}
	}
	return nil
}
