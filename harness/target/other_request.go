package target

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// OtherRequest is a request with another meaning than the usual one of its endpoint. What is not set is as in the usual request.
type OtherRequest struct {
	Method  string            `yaml:"method"`
	Path    string            `yaml:"path"`
	Query   string            `yaml:"query"`   // such as currency=EUR
	Headers map[string]string `yaml:"headers"` // such as {X-Tenant: other}
	Body    string            `yaml:"body"`
}

// Difference names what is set.
func (r OtherRequest) Difference() string {
	var parts []string
	for _, part := range []struct {
		set  bool
		name string
	}{
		{r.Method != "", "the method " + r.Method},
		{r.Path != "", "the path " + r.Path},
		{r.Query != "", "the query " + r.Query},
		{len(r.Headers) > 0, "the header " + strings.Join(slices.Sorted(maps.Keys(r.Headers)), ", ")},
		{r.Body != "", "the body"},
	} {
		if part.set {
			parts = append(parts, part.name)
		}
	}
	return strings.Join(parts, " and ")
}

func (t Target) validateOtherRequest(r OtherRequest, known []string) error {
	switch {
	case r.Difference() == "":
		return errors.New("nothing in it is different; write one such as {query: currency=EUR}")
	case r.Method != "" && !slices.Contains(methods, r.Method):
		return fmt.Errorf("method: %q is no method that changes data; write one of %s", r.Method, strings.Join(methods, ", "))
	case r.Path != "" && !strings.HasPrefix(r.Path, "/"):
		return fmt.Errorf("path: %q does not begin with a slash; write the path alone, such as /orders/2/pay", r.Path)
	case strings.ContainsAny(r.Path+r.Query, " \r\n\x00"), strings.HasPrefix(r.Query, "?"):
		return fmt.Errorf("query: %q must be URL-encoded, without a question mark; write one such as currency=EUR", r.Query)
	}
	if path, _ := parseTemplate(r.Path, known); t.Key.In == KeyInPath && r.Path != "" && !path.uses("key") {
		return fmt.Errorf("path: there is no {{key}} in %q, where key.in: path sends the key", r.Path)
	}
	for _, text := range []string{r.Path, r.Body} {
		if _, err := parseTemplate(text, known); err != nil {
			return err
		}
	}
	return t.validateHeaderMap("headers", r.Headers)
}

// RenderOther fills in another request. Its placeholders have the values of the usual request under the same key.
func (e *Endpoint) RenderOther(other OtherRequest, v Values) (method string, r FilledRequest) {
	method, r = e.Method, e.Render(Usual, v)
	v.loaded = e.loaded
	if other.Method != "" {
		method = other.Method
	}
	if other.Path != "" {
		path, _ := parseTemplate(other.Path, e.known) // validate has parsed it before
		r.Path = string(path.fill(nil, v))
	}
	if other.Query != "" {
		separator := "?"
		if strings.Contains(r.Path, "?") {
			separator = "&"
		}
		r.Path += separator + other.Query
	}
	if other.Body != "" {
		body, _ := parseBody(other.Body, e.known)
		r.Body = body.fill(nil, v)
	}
	return method, r
}
