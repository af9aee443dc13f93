package seal

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"sync"

	"golang.org/x/net/dns/dnsmessage"
)

var (
	localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

	// ownAddress is the address of every space, and the names get those after it. They are public, because services
	// refuse to call private and reserved ones. No packet leaves a space, so it does not matter who owns them.
	ownAddress = netip.AddrFrom4([4]byte{11, 77, 0, 1})
)

// mostNames bounds the names of one network.
const mostNames = 60000

// names gives each host name an address, so that a connect call shows which name was meant. It asks no other server.
type names struct {
	mu        sync.Mutex
	addresses map[string]netip.Addr
	hosts     map[netip.Addr]string
	last      netip.Addr
}

// addressOf fails only if there are too many names.
func (n *names) addressOf(host string) (addr netip.Addr, ok bool) {
	if host == Localhost || strings.HasSuffix(host, "."+Localhost) {
		return localhost, true
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.addresses == nil {
		n.addresses, n.hosts, n.last = map[string]netip.Addr{}, map[netip.Addr]string{}, ownAddress
	}
	if addr, ok = n.addresses[host]; ok || len(n.addresses) >= mostNames {
		return addr, ok
	}
	n.last = n.last.Next()
	n.addresses[host], n.hosts[n.last] = n.last, host
	return n.last, true
}

// hostAt is Dial.Host for an address.
func (n *names) hostAt(addr netip.Addr) string {
	if addr = addr.Unmap(); addr.IsLoopback() || addr.IsUnspecified() || addr == ownAddress {
		return Localhost
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if host, named := n.hosts[addr]; named {
		return host
	}
	return addr.String()
}

// serve answers queries until the socket is closed.
func (n *names) serve(socket net.PacketConn) {
	for query := make([]byte, 4096); ; {
		size, from, err := socket.ReadFrom(query)
		if err != nil {
			return
		}
		if answer, err := n.answer(query[:size]); err == nil {
			_, _ = socket.WriteTo(answer, from) // the client asks again
		}
	}
}

// answer knows an IPv4 address for every name, and where the server of a mongodb+srv URL is.
func (n *names) answer(query []byte) ([]byte, error) {
	var parser dnsmessage.Parser
	asked, err := parser.Start(query)
	if err != nil {
		return nil, err
	}
	q, err := parser.Question()
	if err != nil {
		return nil, err
	}
	m := dnsmessage.Message{Questions: []dnsmessage.Question{q}, Header: dnsmessage.Header{
		ID: asked.ID, Response: true, Authoritative: true, RecursionDesired: asked.RecursionDesired, RecursionAvailable: true,
	}}
	name := strings.ToLower(strings.TrimSuffix(q.Name.String(), "."))
	header := dnsmessage.ResourceHeader{Name: q.Name, Class: dnsmessage.ClassINET, TTL: 3600}
	switch cluster, isMongo := strings.CutPrefix(name, "_mongodb._tcp."); {
	case q.Type == dnsmessage.TypeA:
		if addr, ok := n.addressOf(name); ok {
			m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.AResource{A: addr.As4()}}}
		}
	case q.Type == dnsmessage.TypeSRV && isMongo: // clients accept only a host in the domain of the cluster
		host, _ := dnsmessage.NewName("db." + cluster + ".") // it is shorter than the question
		m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.SRVResource{Port: 27017, Target: host}}}
	}
	return m.Pack()
}

var hostsLine = regexp.MustCompile(`(?m)^\s*hosts:.*$`)

// resolverFiles make every resolver library ask names.
func resolverFiles() map[string][]byte {
	machine, _ := os.Hostname()                      // without a name, there is none to look up
	switches, _ := os.ReadFile("/etc/nsswitch.conf") // a file that is missing is not covered
	return map[string][]byte{
		"/etc/hosts":         fmt.Appendf(nil, "127.0.0.1 localhost %s\n::1 localhost ip6-localhost\n", machine),
		"/etc/resolv.conf":   []byte("nameserver 127.0.0.1\n"),
		"/etc/nsswitch.conf": append(hostsLine.ReplaceAll(switches, nil), "\nhosts: files dns\n"...),
	}
}
