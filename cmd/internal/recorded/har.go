package recorded

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

type harPair struct{ Name, Value string }

// harEntry has the members of an entry in a HAR file that are read.
type harEntry struct {
	Request struct {
		Method, URL string
		Headers     []harPair
		PostData    struct {
			Text   string
			Params []harPair
		}
	}
	Response struct {
		Status  int
		Headers []harPair
		Content struct{ Text, Encoding string }
	}
}

// FromHAR makes a target file of a recorded flow. It tests the last request with a key. The successful requests to
// the same host before it become its setup.
func FromHAR(file string, s Service) (File, error) {
	text, err := readFile(file, 64)
	if err != nil {
		return File{}, err
	}
	var har struct{ Log struct{ Entries []harEntry } }
	if err := json.Unmarshal([]byte(text), &har); err != nil || len(har.Log.Entries) == 0 {
		return File{}, fmt.Errorf("%s has no requests in the HAR format; export it from the browser's network panel", file)
	}
	for at, tested := range slices.Backward(har.Log.Entries) {
		key, found := s.findKey(tested.request())
		if !found && s.Key != noKey || tested.Request.Method == http.MethodGet || tested.isProbe() {
			continue
		}
		var setup []*setupStep
		for _, e := range har.Log.Entries[:at] {
			own, _ := s.findKey(e.request())
			succeeded := e.Response.Status >= 200 && e.Response.Status < 400
			if succeeded && (!found || own != key) && e.host() == tested.host() && !e.isProbe() {
				setup = append(setup, &setupStep{request: e.request(), answer: e.answer(), save: map[string]string{}})
			}
		}
		return newDraft(s, map[string]string{}).file(setup, tested.request())
	}
	return File{}, fmt.Errorf("%s: %w", file, errNoKey)
}

func (e harEntry) isProbe() bool {
	return e.Request.Method == http.MethodOptions || e.Request.Method == http.MethodHead
}

func (e harEntry) host() string {
	host, _ := splitURL(e.Request.URL)
	return host
}

func (e harEntry) request() request {
	r := request{method: e.Request.Method, body: e.Request.PostData.Text, header: http.Header{}}
	_, r.path = splitURL(e.Request.URL)
	for _, h := range e.Request.Headers {
		r.header.Add(h.Name, h.Value)
	}
	if r.body == "" {
		form := url.Values{}
		for _, p := range e.Request.PostData.Params {
			form.Add(p.Name, p.Value)
		}
		r.body = form.Encode()
	}
	return r
}

// answer lists the values that a setup step can save.
func (e harEntry) answer() (values []field) {
	for _, h := range e.Response.Headers {
		if strings.EqualFold(h.Name, "Set-Cookie") {
			cookie, _, _ := strings.Cut(h.Value, ";")
			values = append(values, field{"header", "Set-Cookie", cookie})
			break // only the first can be saved
		}
	}
	text := e.Response.Content.Text
	if e.Response.Content.Encoding == "base64" {
		decoded, _ := base64.StdEncoding.DecodeString(text) // a damaged answer has no values
		text = string(decoded)
	}
	if json.Valid([]byte(text)) && gjson.Parse(text).Type == gjson.JSON {
		rewriteJSON(text, func(f field) string {
			values = append(values, f)
			return ""
		})
	}
	return values
}
