package record

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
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

func (a answer) isStream() bool {
	return a.status == http.StatusSwitchingProtocols || strings.HasPrefix(a.header.Get("Content-Type"), "text/event-stream")
}

// cookies are those that it sets, as they are written.
func (a answer) cookies() map[string]string {
	set := map[string]string{}
	for _, line := range a.header.Values("Set-Cookie") {
		if m := cookiePair.FindStringSubmatch(line); m != nil {
			set[m[1]] = m[2]
		}
	}
	return set
}

// leadsTo is the path of a redirect, without its ids; "" for another answer.
func (a answer) leadsTo() string {
	to, err := url.Parse(a.header.Get("Location"))
	if err != nil || a.status/100 != 3 {
		return ""
	}
	return patternOf(to.Path)
}

func describeAnswer(status int, leadsTo string) string {
	switch {
	case status == 0:
		return "no answer"
	case leadsTo != "":
		return "a redirect to " + leadsTo
	}
	return strconv.Itoa(status)
}
