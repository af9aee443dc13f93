package record

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"golang.org/x/net/html"
)

// A service draws other ids and tokens when clicks are played. This file finds them in answers, and replaces them in
// requests. Saved clicks hold the places and kinds that it makes, so those must stay as they are.

// Value is a text in a request or an answer that the service may have drawn.
type Value struct {
	Place string `json:"place"`          // the same in each answer of one form
	Kind  string `json:"kind,omitempty"` // what a short text stands for, such as "order"; "" for a long one
	Text  string `json:"text"`
}

func (v Value) key() string { return v.Kind + "/" + v.Text }

// list is the place without its number.
func (v Value) list() string { return strings.TrimRight(v.Place, "0123456789") }

// walker visits the values in some texts. Each method returns its text with the results of visit.
type walker struct {
	resource string // the last word of the request's path, for which a bare id stands
	visit    func(Value) string
}

func walkerFor(r Request, visit func(Value) string) walker {
	w := walker{visit: visit}
	for _, s := range r.segments() {
		if !drawn.MatchString(s) {
			w.resource = s
		}
	}
	return w
}

var (
	drawn     = regexp.MustCompile(`\d|[a-zA-Z][A-Z]|[a-z]{16}`)
	longWord  = regexp.MustCompile(`[\w-]{8,}`)
	lastNoun  = regexp.MustCompile(`([a-z]*?)s?[_-]?(?:ids?|pk)?[^a-z]*$`)
	formPart  = regexp.MustCompile(`; name="([^"]*)"\r\n\r\n([^\r]*)\r\n`)
	queryPair = regexp.MustCompile(`([^&=]*)=([^&]*)`)
	inScript  = regexp.MustCompile(`(\w+)\\?["']?\s*[:=(,]\s*\\?["']([^"'\\\s]+)`)
)

// nounOf is "order" for orders, order_id and orderId, and "" for id.
func nounOf(name string) string { return lastNoun.FindStringSubmatch(strings.ToLower(name))[1] }

func (w walker) whole(place, name, text string) string {
	if len(text) > largestStep || !drawn.MatchString(text) {
		return text
	}
	v := Value{Place: place, Text: text}
	if len(text) < shortestValue {
		v.Kind = cmp.Or(nounOf(name), nounOf(w.resource))
	}
	return w.visit(v)
}

// field visits a text, and then its parts.
func (w walker) field(place, name, text string) string {
	if now := w.whole(place, name, text); now != text {
		return now
	}
	if strings.HasPrefix(text, "/") || strings.HasPrefix(text, "http") || name == "href" || name == "action" {
		return w.link(place, text)
	}
	return w.words(place, text)
}

func (w walker) words(place, text string) string {
	return longWord.ReplaceAllStringFunc(text, func(word string) string {
		return w.whole(fmt.Sprint(place, " word of ", len(word)), "", word)
	})
}

func (w walker) link(place, text string) string {
	path, query, hasQuery := strings.Cut(text, "?")
	place += " " + patternOf(path)
	segments, name := strings.Split(path, "/"), ""
	for i, segment := range segments {
		plain, _ := url.PathUnescape(segment) // what cannot be read stays
		if now := w.whole(place, name, plain); now != plain {
			segments[i] = url.PathEscape(now)
		}
		name = segment
	}
	path = strings.Join(segments, "/")
	if hasQuery {
		return path + "?" + w.form(place, query)
	}
	return path
}

// patternOf is a path without its drawn segments.
func patternOf(path string) string {
	segments := strings.Split(path, "/")
	for i, s := range segments {
		if drawn.MatchString(s) {
			segments[i] = "{id}"
		}
	}
	return strings.Join(segments, "/")
}

func (w walker) form(place, text string) string {
	return replacePairs(queryPair, text, func(name, value string) string {
		name, _ = url.QueryUnescape(name) // what cannot be read stays
		plain, _ := url.QueryUnescape(value)
		if len(place) > longestPlace {
			return value
		}
		if now := w.field(place+"?"+name, name, plain); now != plain {
			return url.QueryEscape(now)
		}
		return value
	})
}

// longestPlace bounds how deep a walker goes.
const longestPlace = 500

// replacePairs replaces the second group of each match. The first one is its name.
func replacePairs(pair *regexp.Regexp, text string, replace func(name, value string) string) string {
	var out strings.Builder
	done := 0
	for _, m := range pair.FindAllStringSubmatchIndex(text, -1) {
		out.WriteString(text[done:m[4]] + replace(text[m[2]:m[3]], text[m[4]:m[5]]))
		done = m[5]
	}
	return out.String() + text[done:]
}

// json keeps the bytes of all that is not replaced.
func (w walker) json(place, parent, name string, v gjson.Result) string {
	if v.Type != gjson.JSON {
		return w.scalar(place, parent, name, v)
	}
	var out strings.Builder
	rest := v.Raw
	pass := func(old, now string) {
		before, after, _ := strings.Cut(rest, old)
		out.WriteString(before + now)
		rest = after
	}
	v.ForEach(func(key, member gjson.Result) bool {
		switch {
		case len(place) > longestPlace:
		case v.IsArray():
			pass(member.Raw, w.json(place+"[]", parent, name, member))
		default:
			pass(key.Raw, key.Raw)
			pass(member.Raw, w.json(place+"."+key.Str, name, key.Str, member))
		}
		return true
	})
	return out.String() + rest
}

func (w walker) scalar(place, parent, name string, v gjson.Result) string {
	text := v.String()
	now := w.field(place, name, text)
	if now == text && parent != "" && nounOf(name) == "" {
		now = w.whole(place+" of its parent", parent, text)
	}
	switch {
	case now == text:
		return v.Raw
	case v.Type == gjson.Number && gjson.Valid(now):
		return now
	}
	quoted, _ := json.Marshal(now) // a text cannot fail
	return string(quoted)
}

// request leaves the cookies to its caller.
func (w walker) request(r Request) Request {
	r.Path, r.Header = w.link("", r.Path), r.Header.Clone()
	for name, values := range r.Header {
		if name == "Cookie" || name == "Host" || strings.HasPrefix(name, "Content-") {
			continue
		}
		for i, value := range values {
			afterScheme := strings.Index(value, " ") + 1
			values[i] = value[:afterScheme] + w.field("", name, value[afterScheme:])
		}
	}
	switch body, kind := string(r.Body), r.Header.Get("Content-Type"); {
	case gjson.Valid(body):
		document := gjson.Parse(body)
		r.Body = []byte(strings.Replace(body, document.Raw, w.json("", "", "", document), 1))
	case strings.HasPrefix(kind, "multipart/"):
		r.Body = []byte(replacePairs(formPart, body, func(name, value string) string { return w.field("", name, value) }))
	case strings.HasPrefix(kind, "application/x-www-form-urlencoded"):
		r.Body = []byte(w.form("", body))
	default:
		r.Body = []byte(w.words("", body))
	}
	return r
}

func (w walker) page(body []byte) {
	tokens, tag := html.NewTokenizer(bytes.NewReader(body)), ""
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		if token.Type == html.TextToken {
			w.prose(tag, token.Data)
			continue
		}
		tag = token.Data
		name := ""
		if at := slices.IndexFunc(token.Attr, func(a html.Attribute) bool { return a.Key == "name" }); at >= 0 {
			name = token.Attr[at].Val
		}
		for _, a := range token.Attr {
			place := fmt.Sprintf("%s[%s].%s", tag, name, a.Key)
			switch a.Key {
			case "class", "style":
			case "value":
				w.field(place, name, a.Val)
			default:
				w.field(place, a.Key, a.Val)
			}
		}
	}
}

// prose visits a text for people, or a script.
func (w walker) prose(place, text string) {
	for _, m := range inScript.FindAllStringSubmatch(text, -1) {
		w.field(place+" "+m[1], m[1], m[2])
	}
	w.words(place, text)
}

// valuesOf lists those of an answer, each with a place of its own.
func valuesOf(r Request, a answer) (values []Value) {
	counts := map[string]int{}
	w := walkerFor(r, func(v Value) string {
		counts[v.Place]++
		v.Place += fmt.Sprint(" #", counts[v.Place])
		values = append(values, v)
		return v.Text
	})
	for name, value := range a.cookies() {
		plain, _ := url.PathUnescape(value) // what cannot be read is no value
		w.whole("cookie "+name, name, plain)
	}
	for name := range a.header {
		if name != "Set-Cookie" {
			w.field("header "+name, name, a.header.Get(name))
		}
	}
	switch kind := a.header.Get("Content-Type"); {
	case gjson.ValidBytes(a.body):
		w.json("json", "", "", gjson.ParseBytes(a.body))
	case strings.Contains(kind, "html"), strings.Contains(kind, "xml"):
		w.whole("text", "", string(a.body)) // some servers call any text a page
		w.page(a.body)
	case kind == "", strings.HasPrefix(kind, "text/"), strings.Contains(kind, "javascript"):
		w.whole("text", "", strings.TrimSpace(string(a.body)))
		w.prose("text", string(a.body))
	}
	return values
}
