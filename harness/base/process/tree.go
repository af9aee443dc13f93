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

// TreeOf describes a process group. It is asked often during a start, so it reads the other processes of the machine
// only for a member that has no child left in the group.
func TreeOf(group int) (t Tree) {
	members := statsOf(func(_, itsGroup int) bool { return itsGroup == group })
	for _, member := range members {
		if isZombie(member) {
			continue
		}
		t.PIDs = append(t.PIDs, member.PID)
		if !hasLostChildren(member, members) {
			continue
		}
		leaders := statsOf(func(pid, itsGroup int) bool { return itsGroup == pid }) // a child that leaves the group leads its own
		if hasLostChildren(member, slices.Concat(members, leaders)) {
			t.LostChild = true
			t.WatchesFiles = t.WatchesFiles || watchesFiles(member.PID)
		}
	}
	return t
}

// statsOf reads the processes that a function chooses. It leaves out a process that has just ended.
func statsOf(chooses func(pid, group int) bool) (stats []procfs.ProcStat) {
	all, _ := procfs.AllProcs()
	for _, p := range all {
		group, _ := unix.Getpgid(p.PID)
		if !chooses(p.PID, group) {
			continue
		}
		stat, err := p.Stat()
		if err == nil {
			stats = append(stats, stat)
		}
	}
	return stats
}

// hasLostChildren reports whether a parent has had a child, and has no running child among some processes.
func hasLostChildren(parent procfs.ProcStat, among []procfs.ProcStat) bool {
	hadChild := parent.CMinFlt > 0 // the page faults of the children that it has waited for
	for _, p := range among {
		if p.PPID != parent.PID {
			continue
		}
		if !isZombie(p) {
			return false
		}
		hadChild = true
	}
	return hadChild
}

func isZombie(p procfs.ProcStat) bool { return p.State == "Z" }

func watchesFiles(pid int) bool {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return false
	}
	files, _ := p.FileDescriptorTargets() // a process that has ended has none
	return slices.ContainsFunc(files, isFileWatch)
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

// IsBelow reports whether a process is in a process group, or descends from a member. A watcher or a terminal gives its
// child a group of its own.
func IsBelow(group, pid int) bool {
	for stat := range Lineage(pid) {
		if stat.PGRP == group {
			return true
		}
	}
	return false
}
