package record

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"
	"golang.org/x/net/html"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// typing finds the passwords in the clicks of a person. A page says which of its inputs take one. A script may build
// the form, or rename its fields. So each other typed text counts too, unless it has reached a store or a call.
type typing struct {
	mu        sync.Mutex
	passwords map[string]bool // the names and ids of such inputs
	offered   texts           // by answers, so nobody had to type them
	needed    texts           // by results: the values and names in changes, and the words in the names of operations
	sent      map[input]bool  // true for a password
}

// texts ignores case and outer spaces, which services often do.
type texts map[string]bool

func (t texts) has(text string) bool { return t[strings.ToLower(strings.TrimSpace(text))] }

func (t texts) add(text string) {
	if len(t) < mostValues && len(text) <= longestInput { // without it, more is hidden
		t[strings.Clone(strings.ToLower(strings.TrimSpace(text)))] = true
	}
}

func newTyping() *typing {
	return &typing{passwords: map[string]bool{}, offered: texts{}, needed: texts{}, sent: map[input]bool{}}
}

// watch hears the clicks that pass through begin.
func (t *typing) watch(begin beginFunc) beginFunc {
	return func(ctx context.Context, req Request) func(answer) {
		if req.click == nil {
			return begin(ctx, req)
		}
		t.noteRequest(req)
		end := begin(ctx, req)
		return func(a answer) {
			end(a)
			t.noteAnswer(a)
			t.noteChanges(req.click.changes)
		}
	}
}

// setting matches amounts and switches. They explain a result, also if only a sum is stored.
var setting = regexp.MustCompile(`^(?:.{0,3}|-?\d{1,5}(?:[.,]\d{1,2})?|true|false)$`)

func (t *typing) noteRequest(req Request) {
	t.mu.Lock()
	defer t.mu.Unlock()
	wants := req.intent()
	for _, word := range slices.Concat(req.segments(), strings.Split(wants.procedure, "+"), wants.selectors) {
		t.needed.add(word)
	}
	inputs(func(in input) {
		if t.isPassword(in) {
			t.sent[in] = true
		} else {
			t.offered.add(in.text) // it may be a part of the route's name
		}
	}).fields(req.fields(request.Query))
	inputs(func(in input) {
		isPassword := t.isPassword(in)
		if isPassword || !t.offered.has(in.text) && !setting.MatchString(in.text) {
			t.sent[input{strings.Clone(in.field), strings.Clone(in.text), strings.Clone(in.sent)}] = isPassword
		}
	}).body(req.Header.Get("Content-Type"), req.Body)
}

// isPassword allows for the number that React writes before the name of an input.
func (t *typing) isPassword(in input) bool {
	return in.field != "" && (t.passwords[in.field] || t.passwords[strings.TrimLeft(in.field, "_0123456789")])
}

func (t *typing) noteAnswer(a answer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case gjson.ValidBytes(a.body):
		inputs(func(in input) { t.offered.add(in.text) }).body("", a.body)
	case strings.Contains(a.header.Get("Content-Type"), "html"):
		tokens := html.NewTokenizer(bytes.NewReader(a.body))
		for tokens.Next() != html.ErrorToken {
			t.noteElement(tokens.Token().Attr)
		}
	}
}

func (t *typing) noteElement(attributes []html.Attribute) {
	takesPassword := slices.ContainsFunc(attributes, func(a html.Attribute) bool {
		return (a.Key == "type" || a.Key == "autocomplete") && strings.Contains(strings.ToLower(a.Val), "password")
	})
	for _, a := range attributes {
		switch {
		case takesPassword && (a.Key == "name" || a.Key == "id"):
			t.passwords[a.Val] = true
		case !takesPassword && a.Key == "value":
			t.offered.add(a.Val)
		}
	}
}

func (t *typing) noteChanges(changes []effect.Change) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range changes {
		t.needed.add(c.Table)
		for _, row := range [][]byte{c.Old, c.New} {
			inputs(func(in input) { t.needed.add(in.text) }).body("", row)
			for column, value := range delta.Read(row).Members {
				t.needed.add(column)
				t.needed.add(value.JSON())
			}
		}
	}
}

// ordinary matches the words, numbers and dates that a report may have for another reason.
var ordinary = regexp.MustCompile(`^(?:[A-Za-z][a-z_ -]{0,18}|[A-Z_ ]{1,19}|[\d.,:/ TZ+-]+)$`)

// secrets lists what no result may show.
func (t *typing) secrets() (list []redact.Typed) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for in, isPassword := range t.sent {
		if !isPassword && t.needed.has(in.text) {
			continue
		}
		anywhere := isPassword || !ordinary.MatchString(in.text)
		for _, spelling := range slices.Compact([]string{in.text, in.sent}) {
			list = append(list, redact.Typed{Field: in.field, Value: spelling, Anywhere: anywhere})
		}
	}
	return list
}
