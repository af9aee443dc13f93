package peer

import (
	"cmp"
	"errors"
	"net"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Identity is what is known of an address.
type Identity struct {
	Addr     string   // IP address and port, or the path of a Unix socket
	Kind     string   // of the store; "" if nothing shows that it is one
	Program  string   // that listens there; may be ""
	Variable Variable // that probably holds the address; may be zero
	Allowed  bool
	Lack     string // why no store of the test answers at the address of a sealed service; may be ""
}

// Directory identifies addresses.
type Directory struct {
	Variables []Variable
	Allow     []string                       // as in the target file
	Resolve   func(hostPort string) []string // gives IP addresses with the port
}

// Identify takes the kind from the strongest evidence: the scheme of a URL with this address, the program that listens
// there, the name of the socket, or the usual port.
func (d Directory) Identify(addr, program string) Identity {
	holders := slices.DeleteFunc(slices.Clone(d.Variables), func(v Variable) bool { return !d.leadsTo(v.Addr, addr) })
	if len(holders) == 0 {
		holders = slices.DeleteFunc(slices.Clone(d.Variables), func(v Variable) bool { return !mayLeadTo(v, addr) })
	}
	slices.SortStableFunc(holders, func(a, b Variable) int { return rank(a) - rank(b) })
	id := Identity{Addr: addr, Program: program}
	if len(holders) > 0 {
		id.Variable = holders[0]
	}
	_, port, err := net.SplitHostPort(addr)
	id.Kind = cmp.Or(id.Variable.Kind, kindOfProgram(program).name, KindAt(addr))
	id.Allowed = slices.ContainsFunc(d.Allow, func(entry string) bool {
		named := slices.ContainsFunc(holders, func(v Variable) bool { return v.Name == entry })
		return named || !d.isVariable(entry) && (d.leadsTo(entry, addr) || err == nil && d.leadsTo(withPort(entry, port), addr))
	})
	return id
}

// rank puts the URLs of stores first, and among them those that reach the service.
func rank(v Variable) (n int) {
	if v.Kind == "" {
		n += 2
	}
	if v.Set {
		n++
	}
	return n
}

var upperName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)

// isVariable tells the name of a variable from that of a host, which would be looked up.
func (d Directory) isVariable(entry string) bool {
	return upperName.MatchString(entry) || slices.ContainsFunc(d.Variables, func(v Variable) bool { return v.Name == entry })
}

// withPort adds a port to a host alone. Anything else becomes "".
func withPort(entry, port string) string {
	if host := strings.Trim(entry, "[]"); hostName.MatchString(host) && !hostAndPort.MatchString(entry) {
		return net.JoinHostPort(host, port)
	}
	return ""
}

// IsRelativePath says whether an entry of allow is a file or folder that begins with a dot or in the home folder.
func IsRelativePath(entry string) bool {
	first, _, _ := strings.Cut(entry, "/")
	return first == "." || first == ".." || strings.HasPrefix(entry, "~/")
}

func isPath(addr string) bool { return strings.HasPrefix(addr, "/") || strings.HasPrefix(addr, "@") }

func (d Directory) leadsTo(written, addr string) bool {
	if isPath(written) || isPath(addr) {
		return written == addr || written == filepath.Dir(addr)
	}
	_, port, _ := net.SplitHostPort(addr)
	return strings.HasSuffix(written, ":"+port) && slices.Contains(d.Resolve(written), addr)
}

// mayLeadTo is true for the URL of a store on another machine with the same port: the name of a hosted database gives
// other IP addresses at each look-up.
func mayLeadTo(v Variable, addr string) bool {
	to, err := netip.ParseAddrPort(addr)
	host, port, _ := net.SplitHostPort(v.Addr)
	isName := net.ParseIP(host) == nil && host != "localhost"
	remote := err == nil && !to.Addr().IsLoopback()
	return remote && v.Kind != "" && isName && port == strconv.Itoa(int(to.Port())) && port != otherPorts["https"]
}

// CheckAllowed checks an entry of allow. Its error does not quote the entry, which may be a URL with a password.
func CheckAllowed(entry string) error {
	_, port, err := net.SplitHostPort(entry)
	number, _ := strconv.Atoi(port)
	switch {
	case isPath(entry), IsRelativePath(entry), net.ParseIP(strings.Trim(entry, "[]")) != nil:
		return nil
	case err == nil && group(hostAndPort, entry) == entry && number > 0 && number < 1<<16:
		return nil
	case entry != "" && !strings.Contains(entry, ":") && hostName.MatchString(entry) && !isPort(entry):
		return nil
	}
	return errors.New("it is no address; write host:port, a host, a path such as ./uploads, or the name of a variable such as SEARCH_URL")
}
