package seal

import (
	"fmt"
	"os"
	"slices"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// IsBusy says whether a process group is at work.
func IsBusy(group int) bool { return isBusy(group, 0) }

// isBusy says whether a thread of a process group runs, or waits for a processor, a disk or the view.
// It leaves one process out.
func isBusy(group, except int) bool {
	for pid, thread := range process.Threads(group) {
		if pid != except && (process.WantsToRun(thread) || view.Holds(thread.PID)) {
			return true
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

// lineageOf lists the ids in the process.Lineage of the process that has a thread.
func lineageOf(thread int) (pids []int) {
	p, _ := procfs.NewProc(thread) // its error comes again below
	status, err := p.NewStatus()
	if err != nil {
		return nil
	}
	for stat := range process.Lineage(status.TGID) {
		pids = append(pids, stat.PID)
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
