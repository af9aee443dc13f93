package netwatch

import (
	"os"
	"path/filepath"
	"slices"
)

// Listening returns the peer at an address of this machine, if something listens there. It does not connect.
func Listening(addr string) (_ Peer, listens bool) {
	l, listens := findListener(addr)
	if !listens {
		return Peer{}, false
	}
	return Peer{Addr: addr, Program: l.program()}, true
}

// running is a process of this machine.
type running struct {
	parent    int
	name, dir string
}

// firstAssigned is the lowest port that systems give to a program that asks for any.
const firstAssigned = 32768

// ServersIn lists the addresses of the servers that run in a folder or below it, and belong to no test. The tools of an
// editor listen there too, on assigned ports. So at such a port, only a program counts that a test runs as well.
func ServersIn(dir string) (addrs []string) {
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	all, tested := processes(), map[string]bool{}
	var others []int
	for pid, p := range all {
		if belongsToTest(all, pid) {
			tested[p.name] = true
		} else if below, err := filepath.Rel(dir, p.dir); err == nil && filepath.IsLocal(below) {
			others = append(others, pid)
		}
	}
	for _, pid := range others {
		for _, at := range listenersOf(pid) {
			if at.Port() < firstAssigned || tested[all[pid].name] {
				addrs = append(addrs, Canonical(at))
			}
		}
	}
	slices.Sort(addrs)
	return slices.Compact(addrs)
}

// belongsToTest says whether a process descends from this program, of which several may run.
func belongsToTest(all map[int]running, pid int) bool {
	for range len(all) {
		p, found := all[pid]
		if !found || p.name == all[os.Getpid()].name {
			return found
		}
		pid = p.parent
	}
	return false
}
