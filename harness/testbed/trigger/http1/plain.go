package http1

import (
	"bytes"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// plain reads the usual answer with at most one allocation: it has arrived whole, states its length, and keeps the
// connection. Of any other answer it reads nothing, and net/http decides what it means.
func (r *Reader) plain(method string) (a Answer, ok bool) {
	arrived, _ := r.buf.Peek(r.buf.Buffered()) // it asks for no more than there is
	asBefore := r.text != "" && len(arrived) >= len(r.text) && string(arrived[:len(r.text)]) == r.text
	if method == http.MethodHead || !asBefore && !r.plainHead(arrived) {
		return a, false
	}
	body := arrived[len(r.text):]
	if int64(len(body)) != r.head.ContentLength {
		return a, false
	}
	_, _ = r.buf.Discard(len(arrived))
	return Answer{Head: &r.head, Body: body, HeadText: r.text}, true
}

// plainHead reads the head of the usual answer into r.head and r.text.
func (r *Reader) plainHead(arrived []byte) (ok bool) {
	const end = "\r\n\r\n"
	r.text = ""
	length := bytes.Index(arrived, []byte(end))
	if length < 0 {
		return false
	}
	text := string(arrived[:length+len(end)])
	first, lines, _ := strings.Cut(text[:length], "\r\n")
	status, current := strings.CutPrefix(first, "HTTP/1.1 ")
	digits, _, _ := strings.Cut(status, " ")
	code, err := strconv.Atoi(digits)
	hasBody := code >= 200 && code != http.StatusNoContent && code != http.StatusNotModified
	if !current || err != nil || len(digits) != 3 || !hasBody || strings.Contains(first, "\n") {
		return false
	}
	header := r.head.Header
	clear(header)
	r.values = r.values[:0]
	for line := range strings.SplitSeq(lines, "\r\n") {
		name, value, found := strings.Cut(line, ":")
		if !found || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return false
		}
		name, value = textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value)
		if header[name] != nil || changesReading(name, value) {
			return false
		}
		r.values = append(r.values, value)
		header[name] = r.values[len(r.values)-1 : len(r.values) : len(r.values)]
	}
	size, err := strconv.ParseUint(header.Get("Content-Length"), 10, 63)
	if err != nil {
		return false
	}
	r.head.Status, r.head.StatusCode, r.head.ContentLength = status, code, int64(size)
	r.text = text
	return true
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
