package record

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
)

// answer is what a request has got. Its status is 0 for none.
type answer struct {
	status int
	header http.Header
	body   []byte // its beginning, unpacked
}

func (a answer) succeeded() bool { return contract.Success(a.status) || a.status/100 == 3 }

// unpackers read the content codings that a recording understands.
var unpackers = map[string]func(io.Reader) (io.ReadCloser, error){
	"gzip":    func(r io.Reader) (io.ReadCloser, error) { return gzip.NewReader(r) },
	"deflate": zlib.NewReader,
}

// unpack returns as much of a body as can be read.
func unpack(header http.Header, body []byte) []byte {
	open := unpackers[strings.ToLower(header.Get("Content-Encoding"))]
	if open == nil {
		return body
	}
	reader, err := open(bytes.NewReader(body))
	if err != nil {
		return nil
	}
	defer reader.Close()
	text, _ := io.ReadAll(io.LimitReader(reader, largestBody)) // a long answer is cut off
	return text
}

// preferReadable narrows the codings that a request accepts to those that unpack reads, if it has any of them.
func preferReadable(header http.Header) {
	readable := slices.DeleteFunc(strings.Split(header.Get("Accept-Encoding"), ","), func(offer string) bool {
		coding, _, _ := strings.Cut(strings.TrimSpace(offer), ";")
		return unpackers[coding] == nil
	})
	if len(readable) > 0 {
		header.Set("Accept-Encoding", strings.TrimSpace(strings.Join(readable, ",")))
	}
}
