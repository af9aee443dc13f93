//go:build !unix

package http1

import "net"

// hasInput cannot check without waiting here, so a dead connection costs one lost attempt.
func hasInput(net.Conn) bool { return false }
