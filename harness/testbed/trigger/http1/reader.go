package http1

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
)

// maxInterim bounds the 1xx answers before the final one.
const maxInterim = 8

// Answer is the final answer to a request. It is valid until the next one is read.
type Answer struct {
	Head   *http.Response // its Body has been read
	Body   []byte
	Closes bool // the connection cannot be used again

	// HeadText is the head as it has arrived, so that what follows from it can be used again. It is "" for an unusual answer.
	HeadText string
}

// Reader reads answers, each of at most answerlimit.Bytes.
type Reader struct {
	limit   boundedReader
	buf     *bufio.Reader
	body    bytes.Buffer
	request http.Request
	head    http.Response // of plain answers
	values  []string      // of its header
	text    string        // of that head, with the empty line after it; "" while head is not valid
}

// NewReader returns a reader of the answers on a connection.
func NewReader(conn io.Reader) *Reader {
	r := &Reader{limit: boundedReader{r: conn}}
	r.head = http.Response{Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: http.Header{}}
	r.buf = bufio.NewReaderSize(&r.limit, 4096)
	return r
}

// Next reads one whole answer. After an error the connection cannot be used again. If only the body is at fault, the
// answer has its Head beside the error.
func (r *Reader) Next(method string) (Answer, error) {
	r.limit.left, r.request.Method = answerlimit.Bytes, method
	if _, err := r.buf.Peek(1); err != nil {
		return Answer{}, err
	}
	if a, ok := r.plain(method); ok {
		if err := answerlimit.Check(a.Body); err != nil {
			return Answer{Head: a.Head}, err
		}
		return a, nil
	}
	for range maxInterim {
		head, err := http.ReadResponse(r.buf, &r.request)
		switch {
		case err != nil:
			return Answer{}, err
		case head.StatusCode == http.StatusSwitchingProtocols:
			return Answer{}, errors.New("the server switches protocols without a request for it")
		case head.StatusCode < 200:
			continue
		}
		r.body.Reset()
		if _, err = r.body.ReadFrom(head.Body); err == nil {
			err = answerlimit.Check(r.body.Bytes())
		}
		if err != nil {
			return Answer{Head: head}, err
		}
		unexpected := r.buf.Buffered() > 0 // these bytes would be read as the next answer
		return Answer{Head: head, Body: r.body.Bytes(), Closes: head.Close || unexpected}, nil
	}
	return Answer{}, errors.New("too many interim answers")
}

// boundedReader returns an error at its limit, not io.EOF: a cut answer must not look complete.
type boundedReader struct {
	r    io.Reader
	left int

	acknowledge func() // is called before a wait for the rest of an answer; may be nil
}

func (l *boundedReader) Read(p []byte) (int, error) {
	if l.left <= 0 {
		return 0, answerlimit.ErrTooLarge
	}
	if l.left < answerlimit.Bytes && l.acknowledge != nil {
		l.acknowledge()
	}
	n, err := l.r.Read(p[:min(len(p), l.left)])
	l.left -= n
	return n, err
}
