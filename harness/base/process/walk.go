package process

import (
	"iter"
	"os"

	"github.com/prometheus/procfs"
)

// Lineage yields a process, then its parent, and so on. It stops before this program, and at a process that has ended.
func Lineage(pid int) iter.Seq[procfs.ProcStat] {
	return func(yield func(procfs.ProcStat) bool) {
		for next := pid; next > 1 && next != os.Getpid(); {
			p, err := procfs.NewProc(next)
			if err != nil {
				return
			}
			stat, err := p.Stat()
			if err != nil || !yield(stat) {
				return
			}
			next = stat.PPID
		}
	}
}

// Threads yields those of a process group, each with the id of its process. Without /proc there are none.
func Threads(group int) iter.Seq2[int, procfs.ProcStat] {
	return func(yield func(int, procfs.ProcStat) bool) {
		for _, p := range statsOf(func(_, of int) bool { return of == group }) {
			threads, _ := procfs.AllThreads(p.PID) // the errors mean that a process has ended
			for _, thread := range threads {
				if stat, err := thread.Stat(); err == nil && !yield(p.PID, stat) {
					return
				}
			}
		}
	}
}

// WantsToRun reports whether a thread runs, or waits for a processor or a disk.
func WantsToRun(thread procfs.ProcStat) bool { return thread.State == "R" || thread.State == "D" }

// IsAtWork reports whether the main thread of a process wants to run. Without /proc it is false.
func IsAtWork(pid int) bool {
	for stat := range Lineage(pid) {
		return WantsToRun(stat)
	}
	return false
}
