package mailbox

import (
	"errors"
	"net"
	"syscall"
	"time"
)

// onHangUp calls gone if the client closes its connection before stop is called. The proxy then learns that a mail which
// it holds has lost its sender. Nothing is taken from the connection.
func onHangUp(conn net.Conn, gone func()) (stop func()) {
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		gone()
		return func() {}
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = raw.Read(func(fd uintptr) bool { // stop ends it with an error
			n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
			if errors.Is(err, syscall.EAGAIN) {
				return false
			}
			if n <= 0 {
				gone()
			}
			return true
		})
	}()
	return func() {
		_ = conn.SetReadDeadline(time.Now()) // a closed connection ends the read too
		<-done
		_ = conn.SetReadDeadline(time.Time{})
	}
}
