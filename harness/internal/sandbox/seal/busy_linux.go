package seal

import (
	"fmt"
	"os"
	"slices"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/view"
)

// IsBusy says whether a process group is at work.
func IsBusy(group int) bool { return isBusy(group, 0) }

// isBusy says whether a thread of a process group runs, or waits for a processor, a disk or the view.
// It leaves one process out.
func isBusy(group, except int) bool {
	all, _ := procfs.AllProcs() // the errors mean that a process has ended
	for _, p := range all {
		if of, _ := unix.Getpgid(p.PID); of != group || p.PID == except {
			continue
		}
		threads, _ := procfs.AllThreads(p.PID)
		for _, thread := range threads {
			if stat, err := thread.Stat(); err == nil && (stat.State == "R" || stat.State == "D" || view.Holds(thread.PID)) {
				return true
			}
		}
	}
	return false
}

// hasBackground says whether a group has a process that runs beside that of a thread: neither has started the other.
func hasBackground(group, thread int) bool {
	own := lineageOf(thread)
	return len(own) > 0 && slices.ContainsFunc(process.TreeOf(group).PIDs, func(pid int) bool {
		return !slices.Contains(own, pid) && !slices.Contains(lineageOf(pid), own[0])
	})
}

// lineageOf lists the process of a thread, then its parent, and so on. It stops at a process that has ended.
func lineageOf(thread int) (pids []int) {
	for thread > 0 && !slices.Contains(pids, thread) {
		p, _ := procfs.NewProc(thread) // its error comes again below
		status, noStatus := p.NewStatus()
		stat, noStat := p.Stat()
		if noStatus != nil || noStat != nil {
			break
		}
		pids = append(pids, status.TGID)
		thread = stat.PPID
	}
	return pids
}

// Processes lists those of the service that run in the space, also if they have left their process group.
func (s *Space) Processes() (pids []int) {
	networkOf := func(pid int) string {
		name, _ := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", pid)) // the errors mean that a process has ended
		return name
	}
	holder := s.ns.holder.PID()
	own := networkOf(holder)
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if p.PID != holder && networkOf(p.PID) == own {
			pids = append(pids, p.PID)
		}
	}
	return pids
}
