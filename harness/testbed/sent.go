package testbed

import "github.com/idemstorm/idemstorm/harness/target"

// Sent grows with each byte that the service sends to a store, and with each call.
func Sent(bed *Testbed) (n int64) {
	for _, r := range bed.Attached().Routes() {
		if link := r.Link(); link != nil {
			n += link.Stats().BytesUp
		}
	}
	for _, p := range bed.CallPaths {
		n += p.Proxy.Calls()
	}
	return n
}

// SentBy counts the bytes that a server has sent to the stores.
func SentBy(bed *Testbed, server *target.Replica) (n int64) {
	for _, route := range bed.Attached().Routes() {
		if link := route.Link(); link != nil && route.Process == server.Number {
			n += link.Stats().BytesUp
		}
	}
	return n
}

// HasSent returns a function that reports whether Sent has grown since its last call.
func HasSent(bed *Testbed) func() bool {
	sent := Sent(bed)
	return func() bool {
		before := sent
		sent = Sent(bed)
		return sent != before
	}
}

// Visits counts the connections to the servers from other processes of the service. Only the seal sees them.
func Visits(bed *Testbed) int64 { return bed.network.Visits() }
