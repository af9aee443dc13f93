package pgwire

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"io"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/idemstorm/idemstorm/harness/wire"
)

const (
	sslRequest    = 80877103
	gssEncRequest = 80877104
	cancelRequest = 80877102
	// maxStartup is PostgreSQL's own limit for a startup packet (bytes).
	maxStartup = 10000
	// minCancel is the length of the shortest CancelRequest (bytes).
	minCancel = 16
	// maxRequests is how often a client may ask for encryption.
	maxRequests = 4
)

// startup is a connection's first packet: its bytes, which are passed unchanged,
// and their meaning.
type startup struct {
	raw    []byte
	cancel bool
	params map[string]string
}

// snapshot tells whether a connection asks for transactions above READ COMMITTED.
func (s startup) snapshot() bool {
	level := s.params["default_transaction_isolation"]
	if _, set, found := strings.Cut(s.params["options"], "default_transaction_isolation="); found {
		level = strings.Trim(set, `'"`)
	}
	return strings.HasPrefix(level, "repeatable") || strings.HasPrefix(level, "serializable")
}

// readStartup agrees to TLS, which ends here, and refuses GSSAPI. It returns the packet that follows, and a reader of the rest. It returns false if
// there is no packet that can be passed on.
func readStartup(c *wire.Conn, r *bufio.Reader) (first startup, rest *bufio.Reader, ok bool) {
	for range maxRequests {
		if r, ok = c.PlainReader(r); !ok {
			return startup{}, r, false
		}
		size, err := r.Peek(4)
		if err != nil {
			return startup{}, r, false
		}
		n := binary.BigEndian.Uint32(size)
		if n < 8 || n > maxStartup {
			return startup{}, r, false
		}
		raw := make([]byte, n)
		if _, err := io.ReadFull(r, raw); err != nil {
			return startup{}, r, false
		}

		answer := byte('N')
		switch code := binary.BigEndian.Uint32(raw[4:]); code {
		case sslRequest:
			answer = 'S'
		case gssEncRequest:
		case cancelRequest:
			return startup{raw: raw, cancel: true}, r, n >= minCancel
		default:
			var m pgproto3.StartupMessage
			if m.Decode(raw[4:]) != nil {
				m.Parameters = nil // the database will refuse the packet
			}
			return startup{raw: raw, params: m.Parameters}, r, true
		}
		if _, err := c.Client.Write([]byte{answer}); err != nil {
			return startup{}, r, false
		}
	}
	return startup{}, r, false
}

// database is the one that the client asks for. PostgreSQL's default is the name of the user.
func (s startup) database() string { return cmp.Or(s.params["database"], s.params["user"]) }
