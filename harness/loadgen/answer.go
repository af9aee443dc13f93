package loadgen

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/history"
)

// Bounds on what a server may send for one request.
const (
	maxAnswer  = 8 << 20
	maxInterim = 8 // 1xx answers before the final one
)

var errTooLarge = fmt.Errorf("the answer is larger than %d bytes", maxAnswer)

// answer is the part of an HTTP answer that an attempt records. body and headers are valid until the next answer is read.
type answer struct {
	status     int
	marked     bool
	retryAfter string
	headers    []string // of a success: the lines that a replay must have too; of an error: Link
	body       []byte
	closes     bool // the connection cannot be used again
}

// record copies the answer into an attempt.
func (got *answer) record(a *history.Attempt) {
	a.Status, a.Marked, a.RetryAfter, a.Headers, a.Body = got.status, got.marked, got.retryAfter, got.headers, got.body
}

// answerReader reads answers from a connection, each of at most maxAnswer bytes.
type answerReader struct {
	limit boundedReader
	buf   *bufio.Reader
	body  bytes.Buffer

	headers  []string
	repeated map[string]bool // of the names of headers so far: whether replays repeat them
}

func newAnswerReader(r io.Reader) *answerReader {
	a := &answerReader{limit: boundedReader{r: r}}
	a.buf = bufio.NewReaderSize(&a.limit, 4096)
	return a
}

// read reads one whole answer. marked says from its headers whether it is a replay. After an error the connection cannot be used again.
func (a *answerReader) read(method string, marked func(header func(string) string) bool) (answer, error) {
	a.limit.left = maxAnswer
	request := &http.Request{Method: method}
	for range maxInterim {
		resp, err := http.ReadResponse(a.buf, request)
		switch {
		case err != nil:
			return answer{}, err
		case resp.StatusCode == http.StatusSwitchingProtocols:
			return answer{}, errors.New("the server switches protocols without a request for it")
		case resp.StatusCode < 200:
			continue
		}
		got := answer{status: resp.StatusCode, marked: marked(resp.Header.Get), retryAfter: resp.Header.Get("Retry-After")}
		if contract.Success(got.status) {
			got.headers = a.repeatedHeaders(resp.Header)
		} else if links := resp.Header["Link"]; len(links) > 0 {
			a.headers = append(a.headers[:0], "Link: "+strings.Join(links, ", "))
			got.headers = a.headers
		}
		a.body.Reset()
		if _, err := a.body.ReadFrom(resp.Body); err != nil {
			return answer{}, err
		}
		got.body = a.body.Bytes()
		got.status = contract.StatusOf(got.status, resp.Header, got.body)
		got.closes = resp.Close || a.buf.Buffered() > 0 // unexpected bytes would be read as the next answer
		return got, nil
	}
	return answer{}, errors.New("too many interim answers")
}

// repeatedHeaders returns the header lines that a replay must have too, in the order of their names.
func (a *answerReader) repeatedHeaders(header http.Header) []string {
	a.headers = a.headers[:0]
	for name, values := range header {
		repeated, known := a.repeated[name]
		if !known {
			if a.repeated == nil {
				a.repeated = map[string]bool{}
			}
			repeated = contract.RepeatsHeader(name)
			a.repeated[name] = repeated
		}
		if repeated {
			a.headers = append(a.headers, name+": "+strings.Join(values, ", "))
		}
	}
	slices.Sort(a.headers)
	return a.headers
}

// boundedReader returns an error at its limit, not io.EOF: a cut answer must not look complete.
type boundedReader struct {
	r    io.Reader
	left int
}

func (l *boundedReader) Read(p []byte) (int, error) {
	if l.left <= 0 {
		return 0, errTooLarge
	}
	n, err := l.r.Read(p[:min(len(p), l.left)])
	l.left -= n
	return n, err
}
