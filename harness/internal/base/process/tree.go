package process

import (
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// Tree describes the processes of one command at one moment. Without /proc it is zero.
type Tree struct {
	PIDs []int // of the processes that run
	// LostChild says that a process has had children, and that all of them have ended. nodemon looks so after the crash
	// of its server, but so does a server that has once run git.
	LostChild bool
	// WatchesFiles says that such a process has asked the kernel for changes of files.
	WatchesFiles bool
}

// TreeOf describes a process group.
func TreeOf(group int) (t Tree) {
	all, _ := procfs.AllProcs()
	hasChild, hasZombie := map[int]bool{}, map[int]bool{}
	var members []procfs.Proc
	for _, p := range all {
		of, _ := unix.Getpgid(p.PID)
		if of != group && of != p.PID { // a child that leaves the group leads its own
			continue
		}
		stat, err := p.Stat()
		if err != nil { // it has just ended
			continue
		}
		if stat.State == "Z" {
			hasZombie[stat.PPID] = true
			continue
		}
		hasChild[stat.PPID] = true
		if of == group {
			members = append(members, p)
		}
	}
	for _, p := range members {
		t.PIDs = append(t.PIDs, p.PID)
		stat, _ := p.Stat()
		hadChild := hasZombie[p.PID] || stat.CMinFlt > 0 // the page faults of the children that it has waited for
		if !hadChild || hasChild[p.PID] {
			continue
		}
		files, _ := p.FileDescriptorTargets()
		t.LostChild = true
		t.WatchesFiles = t.WatchesFiles || slices.ContainsFunc(files, isFileWatch)
	}
	return t
}

func isFileWatch(descriptor string) bool { return strings.HasSuffix(descriptor, ":inotify") }

// HasConnection reports whether a process group has an established TCP connection.
func HasConnection(group int) bool {
	sockets, own := Sockets(group)
	for _, s := range sockets {
		if s.St == TCPEstablished && own(s.Inode) {
			return true
		}
	}
	return false
}
