package pgwire

import (
	"bufio"
	"bytes"
	"io"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// TextReader sees the text of each query, and of each statement that is prepared, also where the proxy does not follow
// the protocol. The database gets the end of the text only when ReadSQL has returned. Many connections call it at once.
type TextReader interface{ ReadSQL(database, sql string) }

// textWriter takes what a client sends after its startup, and finds the texts in it.
type textWriter struct {
	headers  headerReader
	reader   TextReader
	database string
	text     []byte // of the current message so far, up to maxRead
}

// withTexts shows a reader the texts of a client.
func withTexts(client *bufio.Reader, first startup, reader TextReader) *bufio.Reader {
	if reader == nil {
		return client
	}
	w := &textWriter{reader: reader, database: first.database()}
	return bufio.NewReaderSize(io.TeeReader(client, w), wire.ChunkSize)
}

// Write implements io.Writer.
func (w *textWriter) Write(chunk []byte) (int, error) {
	for rest := chunk; len(rest) > 0 && !w.headers.bad; {
		kind, inBody := w.headers.header[0], w.headers.skip > 0
		n := min(len(rest), headerLen-w.headers.have)
		if inBody {
			n = int(min(int64(len(rest)), w.headers.skip))
		}
		w.headers.scan(rest[:n], func(byte) {})
		if inBody && (kind == 'Q' || kind == 'P') {
			if w.text = append(w.text, rest[:min(n, maxRead-len(w.text))]...); w.headers.skip == 0 {
				w.endMessage(kind)
			}
		}
		rest = rest[n:]
	}
	return len(chunk), nil
}

func (w *textWriter) endMessage(kind byte) {
	text := w.text
	if kind == 'P' { // the name of the statement comes first
		_, text, _ = bytes.Cut(text, []byte{0})
	}
	text, _, _ = bytes.Cut(text, []byte{0})
	w.reader.ReadSQL(w.database, string(text))
	w.text = w.text[:0]
}
