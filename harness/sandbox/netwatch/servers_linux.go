package netwatch

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func processes() map[int]running {
	all := map[int]running{}
	list, _ := procfs.AllProcs() // without /proc, none is known
	for _, p := range list {
		if stat, err := p.Stat(); err == nil {
			dir, _ := p.Cwd() // that of another user is hidden
			all[p.PID] = running{parent: stat.PPID, name: stat.Comm, dir: dir}
		}
	}
	return all
}

func listenersOf(pid int) (list []netip.AddrPort) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return nil
	}
	held, _ := p.FileDescriptorTargets() // it may have ended
	lines, _ := process.Sockets(pid)
	for _, line := range lines {
		if line.St == process.TCPListening && slices.Contains(held, fmt.Sprintf("socket:[%d]", line.Inode)) {
			list = append(list, addrPort(line.LocalAddr, line.LocalPort))
		}
	}
	return list
}
