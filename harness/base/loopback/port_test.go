package loopback_test

import (
	"net"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// While a server is down, no outgoing connection may take its port.
func TestAFreePortCanBeBoundAndIsNoEphemeralPort(t *testing.T) {
	for range 200 {
		port, err := loopback.FreePort()
		if err != nil {
			t.Fatal(err)
		}
		if port < 1024 || port >= 32768 {
			t.Fatalf("port %d", port)
		}
		listener, err := net.Listen("tcp", loopback.Addr(port))
		if err != nil {
			t.Fatal(err)
		}
		listener.Close()
	}
}

// Two runs at a time choose hundreds of ports, and bind them later.
func TestNoPortIsGivenOutTwice(t *testing.T) {
	given := map[int]bool{}
	for range 200 {
		port, err := loopback.FreePort()
		if err != nil {
			t.Fatal(err)
		}
		if given[port] {
			t.Fatalf("port %d was given out before", port)
		}
		given[port] = true
	}
}
