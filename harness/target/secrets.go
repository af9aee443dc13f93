package target

import (
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/redact"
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
	r.Add(t.EnvironmentValues()...)
	r.Add(t.Webhook.Secret)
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

	// The service inherits the environment, and may write it to its log.
	variables := os.Environ()
	for name, value := range t.Start.Env {
		variables = append(variables, name+"="+value)
	}
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		r.Learn(map[string]string{name: value})
		if strings.HasSuffix(name, "_KEY") || strings.HasSuffix(name, "_PASS") {
			addIfDistinctive(r, value)
		}
	}
	return r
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
