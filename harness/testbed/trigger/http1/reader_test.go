package http1

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
)

func TestOnlyAWholeAnswerIsAnAnswer(t *testing.T) {
	const head = "HTTP/1.1 200 OK\r\n"
	for text, want := range map[string]struct {
		body   string
		closes bool
		fails  bool
	}{
		head + "Content-Length: 2\r\n\r\nab":                                      {body: "ab"},
		head + "Content-Length: 2\r\nConnection: close\r\n\r\nab":                 {body: "ab", closes: true},
		head + "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n": {body: "abc"},
		head + "\r\nab": {body: "ab", closes: true},
		"HTTP/1.1 100 Continue\r\n\r\n" + head + "Content-Length: 0\r\n\r\n":   {},
		"HTTP/1.1 204 No Content\r\n\r\n":                                      {},
		head + "Content-Length: 1\r\n\r\nab":                                   {body: "a", closes: true},
		head + "Content-Length: 3\r\n\r\nab":                                   {fails: true},
		head + "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n":                 {fails: true},
		head + "Transfer-Encoding: chunked\r\n\r\nzz\r\nab\r\n":                {fails: true},
		head + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab":              {fails: true},
		head + "Content-Length: 99999999\r\n\r\n" + strings.Repeat("a", 9<<20): {fails: true},
		head + "X: " + strings.Repeat("a", 9<<20):                              {fails: true},
		"HTTP/1.1 101 Switching Protocols\r\n\r\n":                             {fails: true},
		strings.Repeat("HTTP/1.1 102 Processing\r\n\r\n", 20):                  {fails: true},
		"SSH-2.0-x\r\n": {fails: true},
		"":              {fails: true},
	} {
		got, err := NewReader(strings.NewReader(text)).Next("POST")
		if (err != nil) != want.fails || string(got.Body) != want.body || got.Closes != want.closes {
			t.Errorf("%.80q: %q, closes %v, error %v", text, got.Body, got.Closes, err)
		}
	}
}

func FuzzAnswersNeverPanicNorGrow(f *testing.F) {
	f.Add("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nab")
	f.Add("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n")
	f.Fuzz(func(t *testing.T, s string) {
		got, err := NewReader(strings.NewReader(s)).Next("POST")
		if err == nil && (len(got.Body) > answerlimit.Bytes || got.Head.StatusCode < 200) {
			t.Fatalf("status %d, %d bytes", got.Head.StatusCode, len(got.Body))
		}
	})
}
