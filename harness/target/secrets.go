package target

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Redactor is for the harness itself. It knows the secrets of the file, and those that setup requests have saved since.
// All copies of a target share it.
func (t Target) Redactor() *redact.Redactor {
	if t.redactor == nil {
		return t.newRedactor()
	}
	return t.redactor
}

func (t Target) newRedactor() *redact.Redactor {
	r := redact.New(t.Redact...)
	r.Add(slices.DeleteFunc(slices.Clone(t.EnvironmentValues()), t.namesRoute)...)
	r.Add(t.Webhook.Secret)
	for _, call := range t.Calls {
		for _, w := range call.Webhooks {
			r.Add(w.Signature.Secret)
		}
	}
	r.LearnAll([]any{
		t.EnvironmentValues(), t.URL, t.Start, strings.Join(t.Start.Command, " "), t.Database, t.Stores, t.Calls, t.Companions,
		t.Admin, t.Reset.Request, t.Evidence.HTTP, t.fileEndpoints(), t.Auth, t.Users,
	})
	for _, step := range t.Setup {
		r.LearnAll(step.Request)
	}
	for _, user := range append([]User{{Headers: t.Auth}, {Headers: t.Admin.Headers}}, t.Users...) {
		for name, value := range user.Headers {
			format := slices.Contains([]string{"Accept", "Content-Type"}, http.CanonicalHeaderKey(name))
			if !format && value != user.Name {
				addIfDistinctive(r, value)
			}
		}
	}

	t.addByOrigin(r)
	redact.AddTyped(r, TypedFor(t)...)
	return r
}

var plainWord = regexp.MustCompile(`^[a-z][a-z_-]{0,19}$`)

// namesRoute reports whether a value is a word with which the path of an endpoint begins. No credential stands there.
func (t Target) namesRoute(value string) bool {
	for _, e := range t.fileEndpoints() {
		if first, _, _ := strings.Cut(strings.TrimPrefix(e.Path, "/"), "/"); first == value {
			return plainWord.MatchString(value)
		}
	}
	return false
}

// addByOrigin adds the secrets of the environment, env files, headers, paths and queries, whatever their names are. The
// service may write any of them to its log.
func (t Target) addByOrigin(r *redact.Redactor) {
	host, _ := os.Hostname() // "" is no secret either
	add := func(secrets []string) {
		r.Add(slices.DeleteFunc(secrets, func(s string) bool { return s == host || strings.Contains(t.file+" "+t.Name, s) })...)
	}
	addVariables := func(variables map[string]string, ofFile bool, secretsOf func(string) []string) {
		r.AddVariables(variables, ofFile)
		for name, value := range variables {
			r.Learn(map[string]string{name: value})
			if strings.HasSuffix(name, "_KEY") || strings.HasSuffix(name, "_PASS") {
				addIfDistinctive(r, value)
			}
			add(secretsOf(value))
		}
	}
	inherited := map[string]string{}
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		inherited[name] = value
	}
	addVariables(inherited, false, redact.Inherited)
	for _, process := range append([]Companion{{Env: t.Start.Env}}, t.Companions...) {
		addVariables(process.Env, false, redact.Inherited)
	}
	for _, source := range t.project.Sources {
		addVariables(source.Values, source.Name != project.Environment && source.Name != t.project.ComposeFile, redact.Inherited)
	}
	for _, source := range t.unusedSources {
		addVariables(source.Values, source.Name != project.Environment, redact.Inherited)
	}
	if t.variables != nil {
		addVariables(t.variables.OfFile(), true, redact.Configured)
	}
	for _, request := range t.writtenRequests() {
		if t.Record == "" && !t.Listen { // a recorded path has the ids that the service has made
			path, _, _ := strings.Cut(request.Path, "?")
			add(slices.DeleteFunc(strings.Split(path, "/"), func(part string) bool { return !redact.MayBeToken(part) }))
		}
		for _, value := range redact.QueryValues(request.Path) {
			add(redact.Configured(value))
		}
		for name, value := range request.Headers {
			add(SecretsOfHeader(name, value))
		}
	}
}

// SecretsOfHeader returns what is secret in a header that a request sends, whatever its name is.
func SecretsOfHeader(name, value string) []string {
	if describesTheMessage.MatchString(name) {
		return nil
	}
	return redact.Configured(value)
}

// describesTheMessage matches the standard headers that hold no credential.
var describesTheMessage = regexp.MustCompile(
	`(?i)^(accept(-.*)?|content-.*|cache-control|host|origin|prefer|traceparent|user-agent|x-requested-with)$`)

// writtenRequests have the paths, URLs and headers that the file sends.
func (t Target) writtenRequests() []Request {
	all := []Request{t.Reset.Request, {Path: t.Evidence.HTTP.Path, Headers: t.Evidence.HTTP.Headers}}
	for _, e := range t.fileEndpoints() {
		all = append(all, Request{Path: e.Path, Headers: e.Headers})
		for _, other := range e.OtherRequests {
			all = append(all, Request{Path: other.Path, Headers: other.Headers}, Request{Path: "?" + other.Query})
		}
	}
	for _, step := range t.Setup {
		all = append(all, step.Request)
	}
	for _, call := range t.Calls {
		all = append(all, Request{Path: call.URL})
	}
	return all
}

func addIfDistinctive(r *redact.Redactor, value string) {
	if redact.Distinctive(value) && !strings.Contains(value, "{{") {
		r.Add(value)
	}
}

// hideSaved makes a saved value secret whatever its name is, unless it is a word or a number, as most ids are.
func (t Target) hideSaved(name, value string) {
	r := t.Redactor()
	r.LearnAll(map[string]string{name: value})
	parts := []string{value}
	if strings.HasPrefix(value, "/") {
		parts = strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune("/?&=", c) })
	} else if _, cookie, found := strings.Cut(value, "="); found {
		parts = append(parts, cookie)
	}
	for _, part := range parts {
		if strings.Trim(part, "0123456789") != "" {
			addIfDistinctive(r, part)
		}
	}
}

// SentVariables returns the variables whose values the requests of the file hold, by their names.
func (t Target) SentVariables() map[string]string {
	sent := map[string]string{}
	if t.variables == nil {
		return sent
	}
	requests := fmt.Sprint(t.Auth, t.Users, t.Setup, t.fileEndpoints(), t.Webhook.Secret)
	for name, value := range t.variables.Taken() {
		if strings.Contains(requests, value) {
			sent[name] = value
		}
	}
	return sent
}
