package mysqlwire

import (
	"bufio"
	"encoding/binary"
	"errors"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// maxLogin is the largest message that is kept before a client has logged in (bytes).
const maxLogin = 1 << 20

// greet passes the greeting of the server and the reply of the client, and starts TLS if the client asks for it. It returns
// readers of the rest. If ok is false, the connection is over.
func (s *session) greet(client *bufio.Reader) (fromClient, fromServer *bufio.Reader, ok bool) {
	server := bufio.NewReaderSize(s.conn.Server, wire.ChunkSize)
	_, greeting, err := readMessage(server, nil, maxLogin)
	if err == nil {
		s.thread, ok = plain(greeting)
	}
	_, _ = s.conn.Down.Write(greeting)
	if !ok { // such as an error: too many connections
		s.passUnread(client, server)
		return nil, nil, false
	}

	if s.conn.Guest != nil {
		client, ok = s.admit(greeting[headerLen:], client, server)
		return client, server, ok
	}

	flags, reply, err := readCapabilities(client)
	if err == nil && flags&encrypt != 0 { // the client sends its whole reply after the TLS handshake
		if _, err := s.conn.Server.Write(reply); err != nil {
			return nil, nil, false
		}
		if client, ok = s.conn.StartTLS(client); !ok {
			return nil, nil, false
		}
		server.Reset(s.conn.Server)
		flags, reply, err = readCapabilities(client)
	}
	_, _ = s.conn.Up.Write(reply)
	if err != nil {
		if errors.Is(err, errUnknown) {
			s.conn.Proxy.Count.Unparsed.Add(1)
		}
		s.passUnread(client, server)
		return nil, nil, false
	}
	s.shorter = flags&deprecateEOF != 0
	return client, server, true
}

// passUnread copies both directions until the connection ends.
func (s *session) passUnread(client, server *bufio.Reader) {
	if buffered, _ := server.Peek(server.Buffered()); len(buffered) > 0 {
		_, _ = s.conn.Down.Write(buffered)
	}
	s.conn.Pass(client, nil, nil)
}

// readCapabilities reads a message that begins with the capabilities of the client. raw is what the server gets.
func readCapabilities(client *bufio.Reader) (flags uint32, raw []byte, err error) {
	payload, raw, err := readMessage(client, nil, maxLogin)
	if err != nil {
		return 0, raw, err
	}
	if len(payload) < 4 {
		return 0, raw, errUnknown
	}
	dropClientFlags(raw[headerLen:])
	return binary.LittleEndian.Uint32(payload), raw, nil
}

// limit waits for the next message of either side, and returns how large it may be.
func (s *session) limit(r *bufio.Reader) int {
	if _, err := r.Peek(1); err == nil && s.loggedIn.Load() {
		return maxCommand
	}
	return maxLogin
}

// hidden are capabilities of the server that plain takes out.
const hidden = compress | compressZstd | attributes

// dropClientFlags takes them out of what a client says to have too. MySQL's own client says so whatever the server offers, and then acts by the server's offer.
func dropClientFlags(reply []byte) {
	binary.LittleEndian.PutUint32(reply, binary.LittleEndian.Uint32(reply)&^hidden)
}

// plain takes compression out of the greeting of a server, and what MariaDB adds to answers that the proxy does not follow. It returns the id of the server's thread.
func plain(greeting []byte) (thread uint32, ok bool) {
	p := greeting[headerLen:]
	end := 1
	for end < len(p) && p[end] != 0 { // the version
		end++
	}
	at := end + 1 // of the thread id
	if len(p) < at+4+8+1+2 || p[0] != 10 {
		return 0, false
	}
	thread = binary.LittleEndian.Uint32(p[at:])
	low := at + 4 + 8 + 1
	flags := binary.LittleEndian.Uint16(p[low:])
	binary.LittleEndian.PutUint16(p[low:], flags&^(hidden&(1<<16-1)))
	if high := low + 2 + 1 + 2; len(p) >= high+2+1+10 {
		upper := binary.LittleEndian.Uint16(p[high:])
		binary.LittleEndian.PutUint16(p[high:], upper&^(hidden>>16))
		if flags&longPassword == 0 {
			more := p[high+2+1+6 : high+2+1+10]
			more[0] &= bulk | metadata
			clear(more[1:])
		}
	}
	return thread, true
}
