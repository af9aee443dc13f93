package netwatch

import (
	"context"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Canonical writes all spellings of the loopback interface alike: a client of localhost tries several.
func Canonical(addr netip.AddrPort) string {
	ip := addr.Addr().Unmap().WithZone("")
	if ip.IsUnspecified() || ip == netip.IPv6Loopback() {
		ip = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return netip.AddrPortFrom(ip, addr.Port()).String()
}

const resolveWithin = 2 * time.Second

// Resolve lists the forms that host:port may have as Peer.Addr. Only a host name is looked up.
func Resolve(addr string) (list []string) {
	host, portText, err := net.SplitHostPort(addr)
	port, bad := strconv.ParseUint(portText, 10, 16)
	if err != nil || bad != nil {
		return nil
	}
	if host == "" || host == "localhost" {
		host = "127.0.0.1"
	}
	ctx, cancel := context.WithTimeout(context.Background(), resolveWithin)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // the service cannot reach an unknown host either
	for _, ip := range ips {
		list = append(list, Canonical(netip.AddrPortFrom(ip, uint16(port))))
	}
	return list
}

// Spell is Resolve for the sealed network, where a peer has the name that the service has looked up.
func Spell(addr string) []string {
	if host, _, _ := net.SplitHostPort(addr); host != "" && host != "localhost" && net.ParseIP(host) == nil {
		return []string{strings.ToLower(addr)}
	}
	return Resolve(addr)
}

var interfaces = sync.OnceValue(func() (list []netip.Addr) {
	addrs, _ := net.InterfaceAddrs() // then only loopback counts as this machine
	for _, addr := range addrs {
		if prefix, err := netip.ParsePrefix(addr.String()); err == nil {
			list = append(list, prefix.Addr())
		}
	}
	return list
})

// IsLocal says whether a Peer.Addr is on this machine. A host name is not looked up.
func IsLocal(addr string) bool {
	tcp, err := netip.ParseAddrPort(addr)
	if err != nil {
		return strings.HasPrefix(addr, "/") || strings.HasPrefix(addr, "@")
	}
	return tcp.Addr().IsLoopback() || slices.Contains(interfaces(), tcp.Addr())
}

// accepts says whether a socket that is bound to one address takes connections to another of this machine.
func accepts(bound netip.AddrPort, addr string) bool {
	to, err := netip.ParseAddrPort(addr)
	return err == nil && bound.Port() == to.Port() && (bound.Addr().Unmap().IsUnspecified() || Canonical(bound) == addr)
}

// systemSockets are those by which the C library looks up hosts and users, and writes the system's log.
var systemSockets = []string{
	"/run/nscd/", "/run/nslcd/", "/run/systemd/", "/run/dbus/", "/run/avahi-daemon/", "/run/samba/winbindd/",
	"/lib/sss/pipes/", "/dev/log",
}

// SystemSocketFolders lists the places of those sockets.
func SystemSocketFolders() (folders []string) {
	for _, prefix := range systemSockets {
		if strings.HasSuffix(prefix, "/") {
			folders = append(folders, "/var"+prefix)
		}
	}
	return folders
}

// IsSystemSocket says whether a path is one of those.
func IsSystemSocket(path string) bool {
	path = strings.TrimPrefix(path, "/var")
	return slices.ContainsFunc(systemSockets, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// GainsPrivileges says whether a program would fail under an ordinary user's filter, which disables set-user-ID bits.
func GainsPrivileges(path string) bool {
	info, err := os.Stat(path)
	setsID := err == nil && info.Mode()&(os.ModeSetuid|os.ModeSetgid) != 0
	return setsID || strings.Contains(path, "/snap/bin/") || strings.HasPrefix(filepath.Base(path), "podman")
}
