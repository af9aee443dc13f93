package loadgen

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

// server is one replica.
type server struct {
	http1.Server
	prefix    string // path in front of every operation's path
	keyHeader string // "" if keys are sent elsewhere
}

func parseServer(target string) (server, error) {
	u, err := url.Parse(target)
	if err != nil {
		return server{}, fmt.Errorf("target: %w", err)
	}
	s, err := http1.ServerOf(u)
	return server{Server: s, prefix: strings.TrimSuffix(u.EscapedPath(), "/")}, err
}

// appendRequest writes o as HTTP/1.1. Keys are sent as they are, even malformed ones. Only line breaks are refused: they would end the header line.
func (s server) appendRequest(b []byte, o *history.Operation, headers, trace string) ([]byte, error) {
	b = append(append(b, o.Method...), ' ')
	b = append(append(append(b, s.prefix...), o.Path...), " HTTP/1.1\r\n"...)
	if o.Headers["Host"] == "" && !hasLine(headers, "\nHost: ") {
		b = appendHeader(b, "Host", s.Host)
	}
	if o.Headers["User-Agent"] == "" && !hasLine(headers, "\nUser-Agent: ") {
		b = append(b, "User-Agent: idemstorm\r\n"...)
	}
	for len(o.Headers) > 0 && headers != "" { // leave out the lines that the operation replaces
		line, rest, _ := strings.Cut(headers, "\r\n")
		name, _, _ := strings.Cut(line, ":")
		if _, replaced := o.Headers[name]; !replaced {
			b = append(append(b, line...), "\r\n"...)
		}
		headers = rest
	}
	b = append(b, headers...)
	for name, value := range o.Headers {
		if breaksLine(name, value) {
			return nil, fmt.Errorf("operation %d: the header %s holds a line break", o.ID, name)
		}
		b = appendHeader(b, name, value)
	}
	if s.keyHeader != "" {
		for _, k := range o.Keys {
			b = appendHeader(b, s.keyHeader, k)
		}
	}
	if trace != "" {
		b = appendHeader(b, history.TraceHeader, trace)
	}
	b = append(strconv.AppendInt(append(b, HeaderOperation+": "...), o.ID, 10), "\r\nContent-Length: "...)
	b = append(strconv.AppendInt(b, int64(len(o.Body)), 10), "\r\n\r\n"...)
	if breaksLine(o.Method, o.Path) || strings.ContainsRune(o.Path, ' ') || breaksLine(o.Keys...) {
		return nil, fmt.Errorf("operation %d: a header or the path holds a line break or a space", o.ID)
	}
	return append(b, o.Body...), nil
}

// hasLine takes the beginning of a line with the line break before it.
func hasLine(lines, start string) bool {
	return strings.HasPrefix(lines, start[1:]) || strings.Contains(lines, start)
}

func appendHeader(b []byte, name, value string) []byte {
	b = append(append(b, name...), ": "...)
	return append(append(b, value...), "\r\n"...)
}

func breaksLine(values ...string) bool {
	for _, v := range values {
		if strings.IndexByte(v, '\r') >= 0 || strings.IndexByte(v, '\n') >= 0 || strings.IndexByte(v, 0) >= 0 {
			return true
		}
	}
	return false
}
