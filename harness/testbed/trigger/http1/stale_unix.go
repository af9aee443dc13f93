//go:build unix

package http1

import (
	"crypto/tls"
	"net"
	"syscall"
)

// hasInput checks, without waiting, whether the server has closed an idle connection or sent something on it. Either makes it unusable, so the byte
// that is read here does not matter.
func hasInput(c net.Conn) bool {
	if t, ok := c.(*tls.Conn); ok {
		c = t.NetConn()
	}
	sc, ok := c.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return true
	}
	waiting := false
	err = raw.Read(func(fd uintptr) bool {
		var b [1]byte
		_, err := syscall.Read(int(fd), b[:])
		waiting = err == syscall.EAGAIN || err == syscall.EWOULDBLOCK
		return true
	})
	return err != nil || !waiting
}
