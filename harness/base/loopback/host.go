package loopback

import "net"

// Is reports whether host is this machine's loopback interface: a loopback address or localhost. It resolves no names.
func Is(host string) bool {
	if host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
