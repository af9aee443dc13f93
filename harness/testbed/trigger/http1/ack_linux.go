package http1

import (
	"net"
	"syscall"
)

// acknowledger returns a function that acknowledges at once what a connection has received. A server that writes its
// answer in pieces, as Django's does, may hold the next piece back until then (Nagle's algorithm), and Linux would wait
// 40 ms.
func acknowledger(c net.Conn) func() {
	sc, ok := c.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return nil
	}
	quick := func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 1) }
	return func() { _ = raw.Control(quick) } // an error only costs that time
}
