package pgwire

import (
	"bufio"
	"errors"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// maxStep is the size of the largest step that is kept until it is complete (bytes).
// A connection that sends a larger one is no longer followed: its bytes only pass.
const maxStep = 256 << 20

// stepMessages are the types of the messages that steps consist of.
const stepMessages = "PBDECSHQF"

// item is a piece of a client's stream: a whole step, or bytes that belong to none
// and pass at once (authentication, COPY data, Terminate).
type item struct {
	step  bool
	bytes []byte
	// strayed says that the stream cannot be followed from here on.
	strayed bool
	// end is the error that ended the stream; such an item is the last.
	end error
}

// itemReader cuts a client's stream into items. Its memory grows with the bytes that
// arrive, not with the length that a header announces.
type itemReader struct {
	r       *bufio.Reader
	step    []byte // the step so far
	stream  int64  // bytes still to pass of a message that is not kept
	strayed bool
}

// next returns the next item. An item with end set is the last.
func (a *itemReader) next() item {
	for {
		if a.strayed || a.stream > 0 {
			return a.chunk()
		}
		header, err := a.r.Peek(headerLen)
		if err != nil {
			return a.last(err)
		}
		length, ok := bodyLen(header)
		if !ok || int64(len(a.step))+length > maxStep {
			a.strayed = true
			return item{bytes: a.take(), strayed: true}
		}
		kind, size := header[0], length+headerLen
		if len(a.step) == 0 && strings.IndexByte(stepMessages, kind) < 0 {
			a.stream = size
			continue
		}

		for size > 0 {
			n := min(size, wire.ChunkSize)
			at := len(a.step)
			a.step = append(a.step, make([]byte, n)...)
			got, err := io.ReadFull(a.r, a.step[at:])
			if err != nil {
				a.step = a.step[:at+got]
				return a.last(err)
			}
			size -= n
		}
		switch kind {
		case 'S', 'Q', 'H', 'F':
			return item{step: true, bytes: a.take()}
		case 'P', 'B', 'D', 'E', 'C', 'd', 'c', 'f':
			// The step goes on. COPY data inside a step stays in it: the database ignores it.
		default:
			return item{bytes: a.take()}
		}
	}
}

func (a *itemReader) take() []byte {
	step := a.step
	a.step = nil
	return step
}

// chunk returns bytes that are not kept, as they arrive.
func (a *itemReader) chunk() item {
	want := int64(wire.ChunkSize)
	if !a.strayed {
		want = min(want, a.stream)
	}
	buf := make([]byte, min(want, int64(max(a.r.Buffered(), 512))))
	n, err := a.r.Read(buf)
	a.stream -= int64(n)
	return item{bytes: buf[:n], end: err}
}

// last returns what the client sent of an unfinished step: without the proxy, the
// database would have received it too.
func (a *itemReader) last(err error) item {
	rest, _ := a.r.Peek(a.r.Buffered())
	bytes := append(a.take(), rest...)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	return item{bytes: bytes, end: err}
}
