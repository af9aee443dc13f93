package pgwire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
)

// maxAdapted is the largest message whose SQL is adapted (bytes). A migration may be one query.
const maxAdapted = 16 << 20

// adapter reads the messages of a client, and replaces the SQL in them.
type adapter struct {
	client *bufio.Reader
	adapt  func(sql string) string
	ready  []byte // of an adapted message
	unread int64  // bytes that pass as they are
}

// Read implements io.Reader. Messages that have arrived together are returned together.
func (a *adapter) Read(p []byte) (n int, err error) {
	for err == nil && n < len(p) {
		var more int
		switch {
		case len(a.ready) > 0:
			more = copy(p[n:], a.ready)
			a.ready = a.ready[more:]
		case n > 0 && a.client.Buffered() < headerLen:
			return n, nil
		case a.unread > 0:
			more, err = a.client.Read(p[n:][:min(int64(len(p)-n), a.unread)])
			a.unread -= int64(more)
		default:
			a.begin()
		}
		n += more
	}
	return n, err
}

// begin takes the next message. What is broken or incomplete passes as it is.
func (a *adapter) begin() {
	const rest = 1 << 62
	header, err := a.client.Peek(headerLen)
	if err != nil {
		a.unread = rest
		return
	}
	kind := header[0]
	size, ok := bodyLen(header)
	if !ok {
		a.unread = rest
		return
	}
	if kind != 'Q' && kind != 'P' || size > maxAdapted {
		a.unread = headerLen + size
		return
	}
	if a.ready, _ = io.ReadAll(io.LimitReader(a.client, headerLen+size)); int64(len(a.ready)) < headerLen+size {
		a.unread = rest
		return
	}
	from := headerLen
	if kind == 'P' { // the name of the statement comes first
		from += bytes.IndexByte(a.ready[from:], 0) + 1
	}
	text, after, ended := bytes.Cut(a.ready[from:], []byte{0})
	if sql := a.adapt(string(text)); ended && sql != string(text) {
		a.ready = append(append(append(a.ready[:from:from], sql...), 0), after...)
		binary.BigEndian.PutUint32(a.ready[1:], uint32(len(a.ready)-1))
	}
}
