//go:build !unix

package http1

import "net"

// socketOf knows no quicker way to use a connection here.
func socketOf(c net.Conn) exchanger { return ordinary{c} }
