package recorded

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"golang.org/x/net/publicsuffix"
)

type harPair struct{ Name, Value string }

// harEntry has the members of an entry in a HAR file that are read.
type harEntry struct {
	Kind    string `json:"_resourceType"` // only Chromium writes it
	Request struct {
		Method, URL string
		Headers     []harPair `json:"headers"`
		PostData    struct {
			Text   string
			Params []harPair `json:"params"`
		} `json:"postData"`
	} `json:"request"`
	Response struct {
		Status  int
		Headers []harPair `json:"headers"`
		Content struct{ Text, Encoding string }
	} `json:"response"`
}

// FromHAR makes a target file of a recorded flow. It tests the last request with a key, if possible one to the site
// that was visited. The successful requests to the same host before it become its setup. If that host has several routes with a
// key, each becomes an endpoint.
func FromHAR(file string, s Service) (File, error) {
	text, err := readFile(file, 64)
	if err != nil {
		return File{}, err
	}
	entries, err := readEntries(text)
	if err != nil {
		return File{}, fmt.Errorf("%s %w", file, err)
	}
	at := s.chooseTested(entries)
	if at < 0 {
		return File{}, fmt.Errorf("%s: %w", file, errNoKey)
	}
	tested := entries[at]
	d := newDraft(s, map[string]string{})
	d.generates = true
	if routes := s.keyedRoutes(entries, tested.host()); len(routes) > 1 {
		return d.fileOfRoutes(entries, routes)
	}
	f, err := d.file(s.flowTo(entries, at))
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", file, err)
	}
	path, _, _ := strings.Cut(tested.request().path, "?")
	f.Note = fmt.Sprintf("Chose %s %s%s", tested.Request.Method, hostname(tested.host()), path)
	if slices.ContainsFunc(entries, func(e harEntry) bool { return e.host() != tested.host() }) {
		f.Note += ", and left out the requests to other hosts"
	}
	return f, nil
}

// flowTo is one request after the successful ones to its host.
func (s Service) flowTo(entries []harEntry, at int) []*step {
	tested := entries[at]
	key, found := s.findKey(tested.request())
	var steps []*step
	for _, e := range entries[:at] {
		if e.succeeded() && e.host() == tested.host() && !e.isProbe() {
			if own, _ := s.findKey(e.request()); !found || own != key {
				steps = append(steps, e.step())
			}
		}
	}
	return trace(append(steps, tested.step()))
}

func (e harEntry) succeeded() bool { return e.Response.Status >= 200 && e.Response.Status < 400 }

// The limits that harness/limits.md states. An entry or a header takes far more memory than the least text for it.
const (
	mostEntries = 50_000
	mostPairs   = 1_000_000
)

// readEntries reads the requests of a HAR file one at a time. Its errors continue a sentence about the file.
func readEntries(text string) (entries []harEntry, err error) {
	errFormat := errors.New("has no requests in the HAR format; export it from the browser's network panel")
	list, pairs := gjson.Get(text, "log.entries"), int64(0)
	if !list.IsArray() || !json.Valid([]byte(text)) {
		return nil, errFormat
	}
	list.ForEach(func(_, entry gjson.Result) bool {
		for _, path := range []string{"request.headers.#", "request.postData.params.#", "response.headers.#"} {
			pairs += entry.Get(path).Int()
		}
		var e harEntry
		switch {
		case len(entries) == mostEntries || pairs > mostPairs:
			err = fmt.Errorf("has more than the limit of %d requests or %d headers; record only the steps to the request",
				mostEntries, mostPairs)
		case json.Unmarshal([]byte(entry.Raw), &e) != nil:
			err = errFormat
		}
		entries = append(entries, e)
		return err == nil
	})
	if len(entries) == 0 {
		return nil, errFormat
	}
	return entries, err
}

// chooseTested returns the place of the request to test; -1 if there is none.
func (s Service) chooseTested(entries []harEntry) int {
	elsewhere := -1
	for at, e := range slices.Backward(entries) {
		if e.Request.Method == http.MethodGet || e.isProbe() {
			continue
		}
		r := e.request()
		if _, found := s.findKey(r); !found && s.Key != noKey {
			continue
		}
		page, _ := splitURL(cmp.Or(r.header.Get("Origin"), r.header.Get("Referer"), entries[0].Request.URL))
		if site(e.host()) == site(page) {
			return at
		}
		elsewhere = max(elsewhere, at)
	}
	return elsewhere
}

// site is what the hosts of one owner have in common, such as shop.example of api.shop.example.
func site(authority string) string {
	host := hostname(authority)
	if domain, err := publicsuffix.EffectiveTLDPlusOne(host); err == nil && net.ParseIP(host) == nil {
		return domain
	}
	return host
}

func (e harEntry) step() *step {
	return &step{request: e.request(), answer: e.answer, save: map[string]string{}}
}

// isProbe is true for what a browser sends beside the page's work: preflights and beacons.
func (e harEntry) isProbe() bool {
	return e.Request.Method == http.MethodOptions || e.Request.Method == http.MethodHead || e.Kind == "ping"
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
	r.keepSite(e.Request.URL)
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
			for line := range strings.Lines(h.Value) { // Firefox joins them
				values = append(values, setCookie(line)...)
			}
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
