package record

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/internal/base/redact"
	"github.com/idemstorm/idemstorm/harness/internal/facts/request"
)

// Exported clicks are saved clicks that a team can review and commit. What a person has typed as a secret becomes a
// variable. What the service has drawn, such as a session, becomes a stand-in that the player replaces anyway.

// exporter takes the secrets out of clicks.
type exporter struct {
	typed     []redact.Typed
	given     map[string]bool   // by Value.key
	standIns  map[string]string // by the drawn text
	variables map[string]string // the names, by the secret
	mark      string            // stands around a name while requests are rewritten, since ${} would be escaped
}

// Export returns the text of such a file, and the values of its variables. typed is what a recording of the clicks has
// found to be secret.
func (c Clicks) Export(typed []redact.Typed) (text []byte, values map[string]string, _ error) {
	x := exporter{typed: typed, given: map[string]bool{}, standIns: map[string]string{}, variables: map[string]string{}, mark: rand.Text()}
	needed := slices.DeleteFunc(slices.Clone(c.Requests), func(r *Click) bool { // such as a missing icon
		return r.Status >= http.StatusBadRequest && !r.request().writes() && len(r.Gives)+len(r.Cookies) == 0
	})
	c.Requests = nil
	for _, r := range needed {
		c.Requests = append(c.Requests, x.withStandIns(*r))
	}
	for _, r := range c.Requests {
		rewriteValues(r.request(), x.findSecret)
	}
	for _, r := range c.Requests {
		x.writeVariables(r)
	}
	values = map[string]string{}
	for secret, name := range x.variables {
		values[name] = secret
	}
	c.Variables = slices.Sorted(maps.Keys(values))
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(c)
	return listOfOne.ReplaceAll(out.Bytes(), []byte("[$1]")), values, err
}

var (
	listOfOne = regexp.MustCompile(`\[\n\s*(".*")\n\s*\]`)
	// aboutBrowser matches headers that only make a review longer.
	aboutBrowser = regexp.MustCompile(`^(?:Sec-Ch-.*|Connection|Content-Length|Upgrade-Insecure-Requests)$`)
	credential   = regexp.MustCompile(`(?i)passw|passphrase|pwd|secret|token|authorization|api[-_]?key|session|(?:^|[-_])(?:auth|pass|pin|otp|cv[cv])$`)
	plainFigure  = regexp.MustCompile(`^(?:true|false|\d{1,3}|\d{4}-\d\d-\d\d.*)?$`)
	notInNames   = regexp.MustCompile(`[^A-Z0-9]+`)
)

const standInPrefix = "from-answer-"

func (x *exporter) standIn(text string) string {
	if x.standIns[text] == "" {
		x.standIns[text] = fmt.Sprint(standInPrefix, len(x.standIns)+1)
	}
	return x.standIns[text]
}

// withStandIns replaces the cookies of a click, and the long texts that answers have given.
func (x *exporter) withStandIns(c Click) *Click {
	ofAnswer := func(v Value) string {
		if !x.given[v.key()] {
			return v.Text
		}
		return x.standIn(v.Text)
	}
	ofCookie := func(_, value string) string {
		if len(value) < shortestValue { // such as a language
			return value
		}
		return x.standIn(value)
	}
	req := walkerFor(c.request(), ofAnswer).request(c.request())
	maps.DeleteFunc(req.Header, func(name string, _ []string) bool { return aboutBrowser.MatchString(name) })
	for i, line := range req.Header["Cookie"] {
		req.Header["Cookie"][i] = replacePairs(cookiePair, line, ofCookie)
	}
	c.Path, c.Header, c.Body = req.Path, req.Header, req.Body
	c.Cookies, c.Gives = maps.Clone(c.Cookies), slices.Clone(c.Gives)
	for name, value := range c.Cookies {
		c.Cookies[name] = ofCookie(name, value)
	}
	for i, v := range c.Gives {
		x.given[v.key()] = mayBeToken(v)
		c.Gives[i].Text = ofAnswer(v)
	}
	return &c
}

// mayBeToken leaves a number, an address and a short name readable.
func mayBeToken(v Value) bool {
	isAddress := strings.HasPrefix(v.Text, "http") && !strings.Contains(v.Text, "?")
	isLong := len(v.Text) >= 2*shortestValue || v.Kind == "" && ofSession.MatchString(v.Place)
	return isLong && !isAddress && strings.Trim(v.Text, "0123456789") != ""
}

// findSecret names a variable for each secret in the value of a field. It returns the value as it is.
func (x *exporter) findSecret(field, value string) string {
	if strings.HasPrefix(value, standInPrefix) || plainFigure.MatchString(value) && !hasPassword.MatchString(field) {
		return value
	}
	if credential.MatchString(field) || isHiddenInReports(field, value) {
		x.addVariable(field, value)
	}
	for _, t := range x.typed {
		isLiteral := strings.Contains(value, `"`+t.Value+`"`) || strings.Contains(value, ">"+t.Value+"<")
		if t.Value == value && t.Field == field || isLiteral {
			x.addVariable(t.Field, t.Value)
		}
	}
	return value
}

var (
	// notTyped matches the fields whose values nobody could set as a variable. Cookies get stand-ins.
	notTyped   = regexp.MustCompile(`(?i)(?:cookie|sig|signature)$`)
	singleWord = regexp.MustCompile(`^[\w.-]+$`)
)

// isHiddenInReports is true for a secret name, such as card_number, and for a secret form, such as that of a JWT.
func isHiddenInReports(field, value string) bool {
	if !singleWord.MatchString(value) { // a query with a secret inside must stay readable, so only the name counts
		value = "text"
	}
	return !notTyped.MatchString(field) && redact.Value(redact.New(), map[string]string{field: value})[field] != value
}

func (x *exporter) addVariable(field, secret string) {
	if secret == "" || x.variables[secret] != "" {
		return
	}
	first := "CLICKS_" + cmp.Or(strings.Trim(notInNames.ReplaceAllString(strings.ToUpper(field), "_"), "_"), "VALUE")
	name, taken := first, slices.Collect(maps.Values(x.variables))
	for n := 2; slices.Contains(taken, name); n++ {
		name = fmt.Sprint(first, "_", n)
	}
	x.variables[secret] = name
}

// writeVariables replaces each secret that is a whole value, or a literal in GraphQL or XML.
func (x *exporter) writeVariables(c *Click) {
	var literals, references []string
	for secret, name := range x.variables {
		marked := x.mark + name + x.mark
		literals = append(literals, `"`+secret+`"`, `"`+marked+`"`, ">"+secret+"<", ">"+marked+"<")
		references = append(references, marked, "${"+name+"}")
	}
	inLiterals, unmark := strings.NewReplacer(literals...).Replace, strings.NewReplacer(references...).Replace
	req := rewriteValues(c.request(), func(_, value string) string {
		if name := x.variables[value]; name != "" {
			return x.mark + name + x.mark
		}
		return inLiterals(value)
	})
	for _, values := range req.Header {
		for i := range values {
			values[i] = unmark(values[i])
		}
	}
	c.Path, c.Header, c.Body = unmark(req.Path), req.Header, []byte(unmark(string(req.Body)))
	if utf8.Valid(c.Body) {
		c.Text, c.Body = string(c.Body), nil
	}
}

// fillIn makes exported clicks ready for the player, with the variables of the environment.
func (c Clicks) fillIn(file string) error {
	var pairs, missing []string
	for _, name := range c.Variables {
		if os.Getenv(name) == "" {
			missing = append(missing, name)
		}
		pairs = append(pairs, "${"+name+"}", os.Getenv(name))
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s: set %s in the environment, to what was typed there", file, strings.Join(missing, ", "))
	}
	expand := strings.NewReplacer(pairs...).Replace
	for _, r := range c.Requests {
		if r.Text != "" {
			r.Body, r.Text = []byte(r.Text), ""
		}
		req := rewriteValues(r.request(), func(_, value string) string { return expand(value) })
		r.Path, r.Header, r.Body = req.Path, req.Header, req.Body
	}
	return nil
}

var scheme = regexp.MustCompile(`^(?i:bearer|basic|token) `)

// rewriteValues passes each value of the query, the body and the headers through change. A body without fields is one value.
func rewriteValues(r Request, change func(field, value string) string) Request {
	ofField := func(f request.Field) string {
		if f.In == request.Path || f.Syntax == request.File {
			return f.Value
		}
		return change(f.Key, f.Value)
	}
	changed := r.read().Map(ofField)
	if changed.Format() == request.Opaque {
		changed.Body = change("", changed.Body)
	}
	r.Path, r.Body, r.Header = changed.Path, []byte(changed.Body), r.Header.Clone()
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		for i, value := range r.Header[name] {
			if name == "Referer" {
				r.Header[name][i] = request.Request{Path: value}.Map(ofField).Path
				continue
			}
			before := scheme.FindString(value)
			r.Header[name][i] = before + change(name, value[len(before):])
		}
	}
	return r
}
