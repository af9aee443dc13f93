//go:build !linux

package http1

import "net"

// acknowledger has no way to hasten acknowledgements here.
func acknowledger(net.Conn) func() { return nil }
