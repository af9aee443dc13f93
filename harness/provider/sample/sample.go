// Package sample answers for a provider from a file of the user's: its OpenAPI document, a HAR, or one example.
package sample

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/openapi"
	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// Set has the answers of one provider. It keeps no state.
type Set struct{ answers []answer }

type answer struct {
	method string   // "" for any
	path   []string // its last parts; one with { stands for any
	status int
	kind   string // of its content
	body   func() (string, error)
}

const jsonKind = "application/json"

// Read tells the three formats by their content. Of a HAR with several hosts, it takes the entries of one, if it has any.
func Read(file, host string) (*Set, error) {
	data, err := textfile.Read(file, textfile.OpenAPI)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Text(data)
	if err != nil {
		return nil, err
	}
	extension, isJSON := strings.ToLower(filepath.Ext(file)), gjson.Valid(text)
	switch {
	case isJSON && gjson.Get(text, "log.entries").IsArray():
		return readHAR(gjson.Get(text, "log.entries").Array(), host)
	case isJSON && gjson.Get(text, "paths").IsObject(), extension == ".yaml", extension == ".yml":
		return readOpenAPI(file, data)
	case extension == ".har", !isJSON && extension != ".xml":
		return nil, errors.New("it is no OpenAPI document, no HAR, and no example in JSON or XML; check its syntax")
	case !isJSON:
		return &Set{[]answer{{status: http.StatusOK, kind: "text/xml", body: always(text)}}}, nil
	}
	return &Set{[]answer{{status: http.StatusOK, kind: jsonKind, body: always(text)}}}, nil
}

func always(body string) func() (string, error) { return func() (string, error) { return body, nil } }

func parts(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return r == '/' })
}

func readOpenAPI(file string, data []byte) (*Set, error) {
	answers, err := openapi.ReadAnswers(file, data)
	s := new(Set)
	for _, a := range answers {
		s.answers = append(s.answers, answer{a.Method, parts(a.Path), a.Status, jsonKind, a.Body})
	}
	return s, err
}

// generatedPart is a part of a recorded path that differs between calls. A version such as v2 is none.
var generatedPart, version = regexp.MustCompile(`\d|_\w*[A-Z]`), regexp.MustCompile(`^(v|oauth)\d{1,2}$`)

func readHAR(entries []gjson.Result, host string) (*Set, error) {
	var all, ofHost []answer
	for _, e := range entries {
		u, err := url.Parse(e.Get("request.url").Str)
		status, content := int(e.Get("response.status").Int()), e.Get("response.content")
		if err != nil || status/100 != 2 {
			continue
		}
		body := content.Get("text").Str
		if plain, err := base64.StdEncoding.DecodeString(body); err == nil && content.Get("encoding").Str == "base64" {
			body = string(plain)
		}
		a := answer{e.Get("request.method").Str, parts(u.Path), status, cmp.Or(content.Get("mimeType").Str, jsonKind), always(body)}
		for i, part := range a.path {
			if generatedPart.MatchString(part) && !version.MatchString(part) {
				a.path[i] = "{id}"
			}
		}
		if all = append(all, a); strings.EqualFold(u.Host, host) || strings.EqualFold(u.Hostname(), host) {
			ofHost = append(ofHost, a)
		}
	}
	if len(ofHost) > 0 {
		return &Set{ofHost}, nil
	}
	if len(all) == 0 {
		return nil, errors.New("log.entries: no call has succeeded; record one that does")
	}
	return &Set{all}, nil
}

// fit scores how well an answer fits a call; 0 if it does not. A document leaves out the beginning of its paths. id is
// the last part of the call's path, if the answer leaves that open.
func (a answer) fit(method string, path []string) (score int, id string) {
	if a.method != "" && a.method != method || len(a.path) > len(path) {
		return 0, ""
	}
	for i, part := range path[len(path)-len(a.path):] {
		if id = ""; strings.Contains(a.path[i], "{") {
			score, id = score+1, part
		} else if score += 100; part != a.path[i] {
			return 0, ""
		}
	}
	return score + 1, id
}

// Answer answers a call, and reports false if nothing fits it.
func (s *Set) Answer(w http.ResponseWriter, r *http.Request) (answered bool) {
	if s == nil {
		return false
	}
	path := parts(r.URL.Path)
	best := slices.MaxFunc(s.answers, func(a, b answer) int {
		first, _ := a.fit(r.Method, path)
		second, _ := b.fit(r.Method, path)
		return first - second
	})
	score, id := best.fit(r.Method, path)
	if score == 0 {
		return false
	}
	body, err := best.body()
	if err != nil {
		http.Error(w, fmt.Sprintf("the file under from gives no answer: %v; describe this call under answers", err), http.StatusNotFound)
		return true
	}
	if kind, _, _ := mime.ParseMediaType(best.kind); strings.HasSuffix(kind, "json") && json.Valid([]byte(body)) {
		sent, _ := io.ReadAll(r.Body) // the proxy has it in memory
		body = newAdapter(r, callkey.Read(r, sent).Fields, id).adapt(body)
	}
	w.Header().Set("Content-Type", best.kind)
	w.WriteHeader(best.status)
	_, _ = io.WriteString(w, body) // fails only when the client is gone
	return true
}
