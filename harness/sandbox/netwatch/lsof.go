package netwatch

import (
	"net/netip"
	"strconv"
	"strings"
)

// parseLsof reads lines such as p123, n*:3000 and n127.0.0.1:50000->127.0.0.1:6379.
func parseLsof(out string) map[int][]tcpSocket {
	sockets, pid := map[int][]tcpSocket{}, 0
	for _, line := range strings.Fields(out) {
		if line[0] == 'p' {
			pid, _ = strconv.Atoi(line[1:])
		}
		from, to, connected := strings.Cut(line[1:], "->")
		local, err := netip.ParseAddrPort(strings.Replace(from, "*:", "0.0.0.0:", 1))
		if line[0] != 'n' || err != nil {
			continue
		}
		remote, _ := netip.ParseAddrPort(to) // a listener has none
		id := uint64(local.Port())<<16 | uint64(remote.Port())
		sockets[pid] = append(sockets[pid], tcpSocket{inode: id, local: local, remote: remote, listens: !connected})
	}
	return sockets
}

// parseLsofProcesses reads lines such as p123, R1, cnode and n/Users/me/shop.
func parseLsofProcesses(out string) map[int]running {
	all, pid := map[int]running{}, 0
	for line := range strings.Lines(out) {
		p, value := all[pid], strings.TrimSuffix(line[1:], "\n")
		switch line[0] {
		case 'p':
			pid, _ = strconv.Atoi(value)
			continue
		case 'R':
			p.parent, _ = strconv.Atoi(value)
		case 'c':
			p.name = value
		case 'n':
			p.dir = value
		}
		all[pid] = p
	}
	return all
}
