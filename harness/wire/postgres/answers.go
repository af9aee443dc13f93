package pgwire

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// maxRead is the largest message of a database that is read in full (bytes). Of a
// larger one only the type is read.
const maxRead = 1 << 20

// answerReader follows the database's side of a connection and passes it to the client.
// It buffers only messages that must be read whole; rows pass as they arrive.
type answerReader struct {
	// current is the exchange that the database works on; nil between two.
	current atomic.Pointer[exchange]
	// identify is called with the messages that describe the session.
	identify func(kind byte, body []byte)
	// cut ends the connection after a withheld answer.
	cut func(*exchange)
	// write passes bytes to the client.
	write func([]byte) error
	// values is nil without Options.Params.
	values *valueReader
	// writing is locked while a message is on its way to the client, so that the
	// proxy's own messages go between two of the database's.
	writing sync.Mutex

	buf      []byte // received and not yet passed on
	skip     int64  // bytes of a message that pass unread
	withheld bool   // those bytes do not go to the client
	strayed  bool   // the stream is no protocol 3 stream
	locked   bool   // by this reader: writing
}

// errCut says that an exchange ended with the connection.
var errCut = errors.New("cut")

// run passes the stream on until it ends, and returns the error that ended it.
func (a *answerReader) run(server io.Reader) error {
	defer a.unlock()
	chunk := make([]byte, wire.ChunkSize)
	for {
		n, err := server.Read(chunk)
		if n > 0 {
			if err := a.read(chunk[:n]); err != nil {
				return err
			}
		}
		if err != nil {
			_ = a.pass(a.buf, false) // half a message; the error to return is the stream's
			return err
		}
	}
}

// read passes on as much of a chunk as it can, and keeps the rest: the beginning
// of a message that must be read whole.
func (a *answerReader) read(chunk []byte) error {
	if len(a.buf) > 0 {
		a.buf = append(a.buf, chunk...)
		chunk = a.buf
	}
	start, at := 0, 0 // chunk[start:at] is to be passed on in one write
	for at < len(chunk) {
		size, whole := a.firstMessage(chunk[at:])
		if !whole {
			break
		}
		e := a.current.Load()
		ended, drop := a.message(e, chunk[at:at+size])
		if drop {
			if err := a.pass(chunk[start:at], false); err != nil {
				return err
			}
			start = at + size
		}
		at += size
		if !ended {
			continue
		}

		if e.withhold && e.replacement == nil {
			a.cut(e)
			return errCut
		}
		if e.outcome.End == wire.Lost {
			e.outcome.End = wire.Answered
		}
		e.report() // before the client can see the end of the answer
		if err := a.pass(append(e.replacement, chunk[start:at]...), false); err != nil {
			return err
		}
		a.current.Store(nil)
		close(e.done)
		start = at
	}
	if err := a.pass(chunk[start:at], a.skip > 0 && !a.withheld); err != nil {
		return err
	}
	a.buf = append(a.buf[:0], chunk[at:]...)
	return nil
}

// firstMessage returns how much of the chunk belongs to its first message, or false
// if more must arrive first.
func (a *answerReader) firstMessage(chunk []byte) (size int, whole bool) {
	if a.strayed {
		return len(chunk), true
	}
	if a.skip > 0 {
		return int(min(a.skip, int64(len(chunk)))), true
	}
	if len(chunk) < headerLen {
		return 0, false
	}
	length, ok := bodyLen(chunk)
	if !ok {
		a.strayed = true
		return len(chunk), true
	}
	total := length + headerLen
	if total <= int64(len(chunk)) {
		return int(total), true
	}
	if isRead(chunk[0]) && length <= maxRead {
		return 0, false
	}
	return len(chunk), true
}

// message reads a message, or a part of one that passes unread. It returns whether the
// message ends the exchange, and whether it must not reach the client.
func (a *answerReader) message(e *exchange, part []byte) (ended, drop bool) {
	if a.strayed {
		return false, e != nil && e.withhold
	}
	if a.skip > 0 {
		a.skip -= int64(len(part))
		return false, a.withheld
	}
	kind := part[0]
	length, _ := bodyLen(part)
	body := part[headerLen:]
	if rest := length - int64(len(body)); rest > 0 {
		a.skip, body = rest, nil
	}
	if kind == 'K' || kind == 'S' {
		a.identify(kind, body)
	}
	if e == nil {
		return false, false
	}
	a.withheld = e.withhold
	if e.unread {
		return false, true
	}
	if a.values != nil && e.step != nil && !e.complete {
		a.values.read(e, kind, body)
	}
	if isRead(kind) {
		ended = e.read(kind, body)
	}
	return ended, e.withhold && (!ended || e.replacement == nil || e.dropReady)
}

// isRead tells the messages that show a step's progress or describe the session.
func isRead(kind byte) bool {
	switch kind {
	case '1', '2', '3', 'n', 'T', 'I', 's', 'C', 'E', 'Z', 'G', 'K', 'S':
		return true
	}
	return false
}

// pass writes to the client. open says that the bytes end inside a message.
func (a *answerReader) pass(p []byte, open bool) error {
	if len(p) > 0 {
		if !a.locked {
			a.writing.Lock()
			a.locked = true
		}
		if err := a.write(p); err != nil {
			return err
		}
	}
	if !open {
		a.unlock()
	}
	return nil
}

func (a *answerReader) unlock() {
	if a.locked {
		a.locked = false
		a.writing.Unlock()
	}
}

// inject writes a message of the proxy's own, between two of the database's.
func (a *answerReader) inject(p []byte) error {
	a.writing.Lock()
	defer a.writing.Unlock()
	return a.write(p)
}
