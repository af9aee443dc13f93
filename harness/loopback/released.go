// Package loopback only forwards, to harness/internal/base/loopback, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/loopback].
package loopback

import internal "github.com/idemstorm/idemstorm/harness/internal/base/loopback"

// Is reports whether host is this machine's loopback interface: a loopback address or localhost. It resolves no names.
func Is(host string) bool {
	return internal.Is(host)
}

// Host is the address that all servers of a run listen on.
const Host = internal.Host

// FreePort finds a port that could be bound a moment ago, and that no other harness on this machine has given out. A program that is no harness may still
// take it first: a server that finds its port taken must try another.
func FreePort() (int, error) {
	return internal.FreePort()
}

// Addr is host:port for a loopback port.
func Addr(port int) string {
	return internal.Addr(port)
}

// Server is an HTTP server that can be taken down and started again at the same address.
type Server = internal.Server
