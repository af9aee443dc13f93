//go:build unix

package http1

import (
	"io"
	"net"
	"os"
	"syscall"
)

// socket reads and sends with two system calls for each request. A net.Conn needs three, because it begins to read
// before there is an answer.
type socket struct {
	*net.TCPConn
	raw syscall.RawConn

	// The call under way. Closures for it would be allocated each time.
	bytes             []byte
	done              int
	err               error
	sending, fetching func(fd uintptr) (ended bool)
}

// socketOf returns the quickest way to use a connection.
func socketOf(c net.Conn) exchanger {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return ordinary{c}
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return ordinary{c}
	}
	s := &socket{TCPConn: tcp, raw: raw}
	s.sending, s.fetching = s.sendOnce, s.fetch
	return s
}

// send writes the request, and waits until the answer begins or the deadline passes.
func (s *socket) send(request []byte) (int, error) {
	// Go forgets that a socket is readable when a read begins. So the write must be part of the read: otherwise a quick
	// answer would wake nobody.
	s.bytes, s.done = request, 0
	_ = s.raw.Read(s.sending) // the next write or read gets the same error
	if s.done == len(request) {
		return s.done, nil
	}
	rest, err := s.Write(request[s.done:])
	return s.done + rest, err
}

func (s *socket) sendOnce(fd uintptr) (ended bool) {
	if s.done > 0 || len(s.bytes) == 0 {
		return true
	}
	n, _ := sendNow(fd, s.bytes)
	s.done = max(n, 0)
	return s.done < len(s.bytes)
}

// Read implements io.Reader, with the errors of a net.Conn.
func (s *socket) Read(p []byte) (int, error) {
	s.bytes = p
	switch {
	case len(p) == 0 || s.raw.Read(s.fetching) != nil || s.err == syscall.EINTR:
		return s.TCPConn.Read(p)
	case s.err != nil:
		return 0, &net.OpError{Op: "read", Net: "tcp", Source: s.LocalAddr(), Addr: s.RemoteAddr(), Err: os.NewSyscallError("read", s.err)}
	case s.done == 0:
		return 0, io.EOF
	}
	return s.done, nil
}

func (s *socket) fetch(fd uintptr) (ended bool) {
	s.done, s.err = readNow(fd, s.bytes)
	return s.err != syscall.EAGAIN
}
