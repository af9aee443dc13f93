package conformance

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Request is a request to a running service that has no target file.
type Request struct {
	URL, Method, Body string
	OtherBody         string   // "": Run changes a number in Body
	Headers           []string // such as "Authorization: Bearer abc"
}

// Target describes the service by the request alone. Its executions are counted by the ids in its answers.
func (r Request) Target() (target.Target, error) {
	u, err := url.Parse(r.URL)
	if err != nil || u.Host == "" {
		return target.Target{}, fmt.Errorf("%q is no URL; write one such as http://localhost:8080/payments", r.URL)
	}
	t := target.Target{
		Name: u.Host + u.Path, URL: []string{u.Scheme + "://" + u.Host}, Auth: map[string]string{},
		Request:   target.Request{Method: r.Method, Path: u.RequestURI(), Body: target.Body{Text: r.Body}},
		OtherBody: target.Body{Text: r.OtherBody}, SlowBody: target.Body{Text: r.Body}, // any request may be slow enough
		Contract: target.Contract{Profile: "ietf"}, Evidence: target.Evidence{Counted: []string{byAnswers}},
	}
	for _, line := range r.Headers {
		name, value, found := strings.Cut(line, ":")
		if !found {
			return t, fmt.Errorf("--header: %q has no colon; write one such as 'Authorization: Bearer abc'", line)
		}
		t.Auth[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return t.Complete(r.URL)
}
