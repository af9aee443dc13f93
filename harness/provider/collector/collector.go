// Package collector recognises what a service reports about itself: errors, metrics, traces and logs. Each attempt may
// report, so none of that is work. A collector is known by its protocol, never by its host.
package collector

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// protocol is known by the path of a call, together with one of its signs.
type protocol struct {
	name   string
	path   *regexp.Regexp
	signs  []sign
	status int // of the answer
}

// sign is something beside the path that calls of a protocol have.
type sign func(*http.Request) bool

// header is a sign of a header that is sent, and whose value contains a text.
func header(name, contains string) sign {
	return func(r *http.Request) bool {
		return r.Header.Get(name) != "" && strings.Contains(r.Header.Get(name), contains)
	}
}

func content(kind string) sign { return header("Content-Type", kind) }

func query(name string) sign { return func(r *http.Request) bool { return r.URL.Query().Has(name) } }

// body is a sign of a body that matches a pattern. The body can be read again afterwards.
func body(pattern string) sign {
	expression := regexp.MustCompile(pattern)
	return func(r *http.Request) bool {
		sent, _ := io.ReadAll(io.LimitReader(r.Body, callkey.MaxBody)) // the next reader gets the error again
		r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(sent), r.Body))
		return expression.Match(callkey.Read(r, sent).Body)
	}
}

// Answer answers a call to a collector, and returns the name of its protocol. It returns "" for any other call, and
// leaves that as it is.
func Answer(w http.ResponseWriter, r *http.Request) (name string) {
	for _, p := range protocols {
		if p.path.MatchString(r.URL.Path) && slices.ContainsFunc(p.signs, func(has sign) bool { return has(r) }) {
			_, _ = io.Copy(io.Discard, r.Body) // if the client has gone, nobody reads the answer
			accept(w, r, p.status)
			return p.name
		}
	}
	return ""
}

// accept answers with a message without fields, in the encoding of the call.
func accept(w http.ResponseWriter, r *http.Request, status int) {
	kind, empty := "application/json", "{}"
	switch sent := r.Header.Get("Content-Type"); {
	case strings.HasPrefix(sent, "application/grpc"):
		kind, empty = "application/grpc", "\x00\x00\x00\x00\x00"
		defer w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	case strings.Contains(sent, "protobuf"):
		kind, empty = sent, ""
	}
	w.Header().Set("Content-Type", kind)
	w.WriteHeader(status)
	_, _ = io.WriteString(w, empty) // a 204 has no body
}

// metricLine is a line of StatsD, or of Graphite's plain text.
var metricLine = regexp.MustCompile(`^([^\s:|]+:[-+]?[\d.]+\|(c|g|ms|h|d|s)(\||\n|$)|[\w-]+\.\S+ -?[\d.]+ \d{10}\n)`)

// SendsMetrics says whether the first bytes of a connection are lines with metrics. Their client expects no answer.
func SendsMetrics(first []byte) bool { return metricLine.Match(first) }
