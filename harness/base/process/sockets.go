package process

import (
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/prometheus/procfs"
)

// States of a TCP socket in /proc.
const (
	TCPEstablished = 1
	TCPListening   = 10
)

// Sockets lists the TCP sockets on the networks of process groups. own says whether one of the groups holds a socket. Without /proc it finds none.
func Sockets(groups ...int) (sockets procfs.NetTCP, own func(inode uint64) bool) {
	held := map[string]bool{} // as descriptors name them
	own = func(inode uint64) bool { return held[fmt.Sprintf("socket:[%d]", inode)] }
	all, err := procfs.AllProcs()
	if err != nil {
		return nil, own
	}
	for _, proc := range all {
		if group, err := syscall.Getpgid(proc.PID); err == nil && slices.Contains(groups, group) {
			targets, _ := proc.FileDescriptorTargets() // a process that has ended has none
			for _, target := range targets {
				held[target] = true
			}
		}
	}
	read := map[string]bool{} // networks; the kernel takes long to list one
	for _, group := range groups {
		folder := fmt.Sprintf("/proc/%d", group)
		network, _ := os.Readlink(folder + "/ns/net")
		fs, err := procfs.NewFS(folder)
		if err != nil || read[network] {
			continue
		}
		read[network] = true
		//lint:ignore SA1019 netlink, which is to replace it, shows this program's network alone, and a server may run in a container's
		four, _ := fs.NetTCP()
		//lint:ignore SA1019 as above; it is missing without IPv6
		six, _ := fs.NetTCP6()
		sockets = append(append(sockets, four...), six...)
	}
	return sockets, own
}

// OpenPorts are the TCP ports that a process group listens on.
func OpenPorts(group int) (ports []uint64) {
	sockets, own := Sockets(group)
	for _, s := range sockets {
		if s.St == TCPListening && own(s.Inode) {
			ports = append(ports, s.LocalPort)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// NameOfHolder is the name of a process that holds a socket; "" if there is none.
func NameOfHolder(inode uint64) string {
	all, _ := procfs.AllProcs()
	for _, proc := range all {
		targets, _ := proc.FileDescriptorTargets() // a process that has ended has none
		if slices.Contains(targets, fmt.Sprintf("socket:[%d]", inode)) {
			name, _ := proc.Comm()
			return name
		}
	}
	return ""
}
