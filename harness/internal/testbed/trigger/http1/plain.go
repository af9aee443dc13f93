package http1

import (
	"bytes"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// plain reads the usual answer with one allocation: it has arrived whole, states its length, and keeps the connection.
// Of any other answer it reads nothing, and net/http decides what it means.
func (r *Reader) plain(method string) (a Answer, ok bool) {
	arrived, _ := r.buf.Peek(r.buf.Buffered()) // it asks for no more than there is
	head, body, whole := bytes.Cut(arrived, []byte("\r\n\r\n"))
	first, lines, _ := strings.Cut(string(head), "\r\n")
	status, current := strings.CutPrefix(first, "HTTP/1.1 ")
	digits, _, _ := strings.Cut(status, " ")
	code, err := strconv.Atoi(digits)
	hasBody := code >= 200 && code != http.StatusNoContent && code != http.StatusNotModified && method != http.MethodHead
	if !whole || !current || err != nil || len(digits) != 3 || !hasBody || strings.Contains(first, "\n") {
		return a, false
	}
	header := r.head.Header
	clear(header)
	r.values = r.values[:0]
	for line := range strings.SplitSeq(lines, "\r\n") {
		name, value, found := strings.Cut(line, ":")
		if !found || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return a, false
		}
		name, value = textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value)
		if header[name] != nil || changesReading(name, value) {
			return a, false
		}
		r.values = append(r.values, value)
		header[name] = r.values[len(r.values)-1 : len(r.values) : len(r.values)]
	}
	if header.Get("Content-Length") != strconv.Itoa(len(body)) {
		return a, false
	}
	_, _ = r.buf.Discard(len(arrived))
	r.head.Status, r.head.StatusCode, r.head.ContentLength = status, code, int64(len(body))
	return Answer{Head: &r.head, Body: body}, true
}

// changesReading tells whether net/http does more with a header than to store it.
func changesReading(name, value string) bool {
	switch name {
	case "Connection":
		return !strings.EqualFold(value, "keep-alive")
	case "Transfer-Encoding", "Trailer", "Pragma":
		return true
	}
	return false
}
