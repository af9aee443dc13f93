package record

import (
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/variables"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/target"
)

// clickSecrets writes variables into clicks. The redactor of the target decides what is secret, as it does for results.
type clickSecrets struct {
	of         target.Target
	redactor   *redact.Redactor
	naming     *variables.Naming
	references marks
	used       map[string]string // the values of the variables that were written, by their names
}

func newClickSecrets(of target.Target, heard Recording) *clickSecrets {
	s := &clickSecrets{of: of, redactor: of.Redactor().Fork(), references: marks{}, used: map[string]string{}}
	s.naming = variables.NewNaming("CLICKS_", func(value string) string { return target.VariableWith(of, value) })
	for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
		s.redactor.Learn(k.Changes) // a field of any name may be stored in a column such as api_key
	}
	return s
}

func (s *clickSecrets) hides(text string) bool { return s.redactor.Text(text) != text }

var (
	standsForValue = regexp.MustCompile(markPattern + "|" + standInPrefix + `\d+`)
	// ofClient matches the headers that a browser or a library makes up for each page or request. Nobody could set them
	// as a variable.
	ofClient = regexp.MustCompile(`(?i)^(?:(?:sec|if|next|hx|turbo|x-inertia|x-b3|x-forwarded)-.*|cookie|referer|priority|` +
		`baggage|tracestate|sentry-trace|(?:x-)?(?:request|correlation|trace)-id)$`)
)

// learn makes the secrets of one click known for all others. Its headers and its query count as those of a target file do.
func (s *clickSecrets) learn(c Click) {
	s.learnByName(c)
	add := func(secrets []string) { s.redactor.Add(slices.DeleteFunc(secrets, standsForValue.MatchString)...) }
	for name, values := range c.Header {
		if !ofClient.MatchString(name) && !s.namesKey(name) {
			for _, value := range values {
				add(target.SecretsOfHeader(name, value))
			}
		}
	}
	secretsOf := redact.Configured
	if c.Route == "" && !c.request().writes() { // no result shows it, and most such values sort or filter a page
		secretsOf = redact.Inherited
	}
	for _, f := range c.request().fields(request.Query) {
		switch {
		case s.namesKey(f.Name), strings.HasPrefix(f.Value, "/"): // a path, as in ?next=/orders/7
		case f.Name == "query" && graphQLStart.MatchString(f.Value) && !json.Valid([]byte(f.Value)): // it is code, as in a body
			add(redact.Inherited(f.Value))
		default:
			add(secretsOf(f.Value))
		}
	}
	s.withVariables(c)
	clear(s.used)
}

var (
	mentionsCredential = regexp.MustCompile(`(?i)passw|passphrase|pwd|secret|token|api[-_]?key|session|(?:^|[-_])(?:auth|pass|pin|otp)$`)
	plainFigure        = regexp.MustCompile(`^(?:true|false|\d{1,3}|\d{4}-\d\d-\d\d.*)?$`)
)

// learnByName also hides a field whose name only mentions a credential, such as secret_answer. A result shows that
// value, but a committed file is read by more people.
func (s *clickSecrets) learnByName(c Click) {
	hide := func(name, value string) {
		isShown := s.redactor.Text(value) == value && !standsForValue.MatchString(value)
		if mentionsCredential.MatchString(name) && !s.namesKey(name) && !plainFigure.MatchString(value) && isShown {
			s.redactor = s.redactor.ForkWithField(name)
		}
	}
	c.withFields(func(f request.Field) string {
		hide(f.Key, f.Value)
		return f.Value
	})
	for name := range c.Header {
		hide(name, c.Header.Get(name))
	}
}

func (s *clickSecrets) namesKey(name string) bool {
	return strings.Contains(strings.ToLower(name), "idempoten") ||
		strings.EqualFold(name, s.of.Key.Name) || strings.EqualFold(name, s.of.Key.Header)
}

// withVariables takes each field by its name and without its escapes. Then it looks at the whole texts, for a secret
// that is no value of one field: in a path, in XML, in an upload, or as the name of a member.
func (s *clickSecrets) withVariables(c Click) Click {
	c = c.withFields(func(f request.Field) string {
		switch {
		case f.In == request.Path && f.Raw != f.Value:
			return s.replacer("path", urlEncoded).Text(f.Value)
		case f.In == request.Path, f.Syntax == request.File:
			return f.Value
		}
		parents := f.Name[:max(0, strings.LastIndex(f.Name, f.Key))] // "card." of card.number
		return s.replacer(f.Key, "").Field([]string{parents, f.Key}, f.Value)
	})
	inField := func(name, value string) string { return s.replacer(name, "").Field([]string{name}, value) }
	for _, name := range slices.Sorted(maps.Keys(c.Header)) {
		for i, value := range c.Header[name] {
			if name == "Cookie" {
				c.Header[name][i] = replacePairs(cookiePair, value, inField)
			} else {
				c.Header[name][i] = inField(name, value)
			}
		}
	}
	c.Cookies = maps.Clone(c.Cookies)
	for _, name := range slices.Sorted(maps.Keys(c.Cookies)) {
		c.Cookies[name] = inField(name, c.Cookies[name])
	}
	c.Path = s.replacer("path", "").Text(c.Path)
	return c.withTexts(s.inText).withTexts(s.references.resolve)
}

// inText leaves in binary data what cannot be a secret. A large photo may have bytes such as pin= by chance.
func (s *clickSecrets) inText(text string) string {
	r := s.replacer("", "")
	if refer := r.With; !utf8.ValidString(text) {
		r.With = func(secret string) string {
			if secret != text && (!utf8.ValidString(secret) || !redact.Distinctive(secret)) {
				return secret
			}
			return refer(secret)
		}
	}
	return r.Text(text)
}

// replacer names new variables after a field. encoding is "" or urlEncoded.
func (s *clickSecrets) replacer(field, encoding string) redact.Replacer {
	return redact.Replacer{Secrets: s.redactor, Keep: standsForValue, With: func(secret string) string {
		if secret == "true" || secret == "false" {
			return secret
		}
		s.redactor.Add(secret)
		if plain, err := url.PathUnescape(secret); err == nil && plain != secret && encoding == "" && s.isConfigured(plain) {
			return s.refer(field, plain, urlEncoded)
		}
		if literal := quotedWord.FindStringSubmatch(secret); literal != nil { // an argument without a name; see redact.Typed
			return `"` + s.refer(field, literal[1], encoding) + `"`
		}
		return s.refer(field, secret, encoding)
	}}
}

// refer returns the mark for a reference to the variable of a secret.
func (s *clickSecrets) refer(field, secret, encoding string) string {
	name := s.naming.Name(field, secret)
	s.used[name] = secret
	return s.references.add("${" + name + encoding + "}")
}

var quotedWord = regexp.MustCompile(`^"([^"]+)"$`)

func (s *clickSecrets) isConfigured(value string) bool { return target.VariableWith(s.of, value) != "" }
