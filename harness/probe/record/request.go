// Package record hears a project's own tests or the clicks of a person. It keeps a successful request of each route that
// changes something, with the state of the stores before it.
package record

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// Request is one that was heard. Its path has the query, and its header has the Host.
type Request struct {
	Method, Path string
	Header       http.Header
	Body         []byte

	click *click // nil for that of a command
}

func (r Request) read() request.Request {
	return request.Request{Path: r.Path, ContentType: r.Header.Get("Content-Type"), Body: string(r.Body)}
}

// fields lists the values at some places of the request.
func (r Request) fields(in ...request.Place) []request.Field {
	if !slices.Contains(in, request.Body) {
		r.Body = nil
	}
	return slices.DeleteFunc(r.read().Fields(), func(f request.Field) bool { return !slices.Contains(in, f.In) })
}

// with returns the request with another value in a field, if it has that field.
func (r Request) with(f request.Field, value string) Request {
	changed := r.read().With(f, value)
	r.Path, r.Body = changed.Path, []byte(changed.Body)
	return r
}

func (r Request) segments() []string {
	path, _, _ := strings.Cut(r.Path, "?")
	return strings.Split(strings.TrimSuffix(path, "/"), "/")
}

// shape is equal for requests that differ only in values with digits, such as ids and amounts. The sign of an
// amount counts.
func (r Request) shape() string {
	r = r.withSmallFiles()
	var parts []string
	for _, f := range r.fields(request.Body) {
		if f.Syntax != request.File {
			parts = append(parts, fmt.Sprint(f.Name, "=", strings.HasPrefix(f.Value, "-"), withDigit.ReplaceAllString(f.Value, "")))
		}
	}
	if len(parts) == 0 && utf8.Valid(r.Body) { // such as XML
		parts = append(parts, withDigit.ReplaceAllString(string(r.Body), ""))
	}
	slices.Sort(parts)
	_, query, _ := strings.Cut(r.Path, "?")
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		parts = append(parts, name+"="+withDigit.ReplaceAllString(r.Header.Get(name), ""))
	}
	parts = append(parts, withDigit.ReplaceAllString(query, ""), r.intent().String())
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(parts, "\n"))))
}

var withDigit = regexp.MustCompile(`[\w-]*\d[\w-]*`)

// credentialHeaders say who sends a request.
var credentialHeaders = regexp.MustCompile(`(?i)^(authorization|cookie)$|api-?key|token|user|tenant`)

func (r Request) credentials() http.Header {
	h := http.Header{}
	for name, values := range r.Header {
		if credentialHeaders.MatchString(name) {
			h[name] = values
		}
	}
	return h
}

// secrets has the parts in which a token or a typed password may stand.
func (r Request) secrets() Request {
	return Request{Path: r.Path, Header: r.credentials(), Body: r.withSmallFiles().Body}
}

func (r Request) writes() bool { return slices.Contains(changing, r.Method) }

// asksForPage is true for a GET of a page or of data. A browser says if it loads an asset, or opens a stream.
func (r Request) asksForPage() bool {
	isStream := r.Header.Get("Upgrade") != "" || r.Header.Get("Accept") == "text/event-stream" || r.isOfSocket()
	isPage := slices.Contains([]string{"", "empty", "document", "iframe", "frame"}, r.Header.Get("Sec-Fetch-Dest"))
	return r.Method == http.MethodGet && isPage && !isStream
}

var cookiePair = regexp.MustCompile(`([^=;\s]+)=([^;]*)`)

func (r Request) cookies() map[string]string {
	sent := map[string]string{}
	for _, m := range cookiePair.FindAllStringSubmatch(r.Header.Get("Cookie"), -1) {
		sent[m[1]] = m[2]
	}
	return sent
}

var changing = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
