package wire

import (
	"net/netip"
	"testing"
)

// A recorded test suite lets the kernel of its sealed network choose the port of its own server, from 32768 up.
func TestAProxyTakesNoPortThatTheKernelGivesOut(t *testing.T) {
	for range 50 {
		p, err := Listen(Options{Upstream: "127.0.0.1:1"})
		if err != nil {
			t.Fatal(err)
		}
		if port := netip.MustParseAddrPort(p.Addr()).Port(); port >= 32768 {
			t.Errorf("the proxy has the port %d", port)
		}
		p.Close()
	}
}
