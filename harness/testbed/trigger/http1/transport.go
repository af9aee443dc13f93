package http1

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	"golang.org/x/net/http/httpguts"
)

// Transport is an http.RoundTripper that sends each request once. Like that of net/http, it asks for gzip and undoes
// it, unless the request names encodings itself.
type Transport struct {
	Keep int // idle connections for each server; with 0, each request gets a connection of its own

	mu   sync.Mutex
	idle map[string][]*Conn // by scheme and host
}

// RoundTrip implements http.RoundTripper. It returns when the whole answer has come.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Body != nil {
		defer request.Body.Close()
	}
	server, err := ServerOf(request.URL)
	if err != nil {
		return nil, err
	}
	r := request.Clone(request.Context())
	if r.Close = r.Close || t.Keep == 0; r.Host == "" || r.Host == r.URL.Host {
		r.Host = server.Host
	}
	if r.Header == nil {
		r.Header = http.Header{}
	}
	unzips := r.Header.Get("Accept-Encoding") == "" && r.Header.Get("Range") == "" && r.Method != http.MethodHead
	if unzips {
		r.Header.Set("Accept-Encoding", "gzip")
	}
	got, err := t.exchange(server, r)
	if got.Head == nil {
		return nil, err
	}
	var body io.Reader = bytes.NewReader(got.Body)
	if err == nil && unzips && len(got.Body) > 0 && got.Head.Header.Get("Content-Encoding") == "gzip" {
		got.Head.Header.Del("Content-Encoding")
		got.Head.Header.Del("Content-Length")
		got.Head.ContentLength, got.Head.Uncompressed = -1, true
		body, err = gzip.NewReader(body)
	}
	if err != nil {
		body = failingReader{err}
	}
	got.Head.Request, got.Head.Body = request, io.NopCloser(body)
	return got.Head, nil
}

type failingReader struct{ err error }

func (f failingReader) Read([]byte) (int, error) { return 0, f.err }

// exchange sends the request and reads its answer, until the request's context ends.
func (t *Transport) exchange(server Server, r *http.Request) (got Answer, err error) {
	ctx, origin := r.Context(), r.URL.Scheme+"://"+r.URL.Host
	text, err := encode(r)
	if err = cmp.Or(err, context.Cause(ctx)); err != nil {
		return got, err
	}
	c := t.take(origin)
	if c == nil {
		if c, err = server.Dial(ctx); err != nil {
			return got, cmp.Or(context.Cause(ctx), err)
		}
	}
	stop := context.AfterFunc(ctx, c.Interrupt)
	_, unsent := c.Write(text) // the server may have answered before it closed the connection
	got, err = c.Receive(r.Method)
	if got.Head != nil { // the connection may get its next answer at once
		got.Head, got.Body = new(*got.Head), bytes.Clone(got.Body)
		got.Head.Header = got.Head.Header.Clone()
	}
	if usable := stop() && unsent == nil && err == nil; !usable || got.Closes || r.Close || !t.keep(origin, c) {
		_ = c.Close() // an error changes nothing of the answer
	}
	if err != nil {
		err = cmp.Or(context.Cause(ctx), unsent, err)
	}
	return got, err
}

// encode writes a request to memory, so that it leaves in one piece.
func encode(r *http.Request) ([]byte, error) {
	invalid := func(value string) bool { return !httpguts.ValidHeaderFieldValue(value) }
	for name, values := range r.Header {
		if !httpguts.ValidHeaderFieldName(name) || slices.ContainsFunc(values, invalid) {
			return nil, fmt.Errorf("the header %q has a character that HTTP does not allow there", name)
		}
	}
	var text bytes.Buffer
	err := r.Write(&text)
	return text.Bytes(), err
}

// take returns an idle connection that the server has not closed, or nil.
func (t *Transport) take(origin string) *Conn {
	t.mu.Lock()
	defer t.mu.Unlock()
	for idle := t.idle[origin]; len(idle) > 0; idle = t.idle[origin] {
		c := idle[len(idle)-1]
		if t.idle[origin] = idle[:len(idle)-1]; !c.Stale() {
			return c
		}
		_ = c.Close()
	}
	return nil
}

// keep stores an idle connection, if there is room.
func (t *Transport) keep(origin string, c *Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.idle[origin]) >= t.Keep {
		return false
	}
	if t.idle == nil {
		t.idle = map[string][]*Conn{}
	}
	t.idle[origin] = append(t.idle[origin], c)
	return true
}

// CloseIdleConnections is called by the method of http.Client with this name.
func (t *Transport) CloseIdleConnections() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, idle := range t.idle {
		for _, c := range idle {
			_ = c.Close()
		}
	}
	t.idle = nil
}
