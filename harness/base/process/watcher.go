package process

import (
	"errors"
	"slices"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// A watcher such as nodemon lives on after its server has crashed, and waits for a file to change.

const (
	lookForCrashEvery = 100 * time.Millisecond
	// reactsWithin is the time that a parent gets to end by itself, or to start another server.
	reactsWithin = 500 * time.Millisecond
)

// EndWithServer lets a child count as crashed once a process below it has ended, no other has taken its place, and
// serves reports false. It returns at once, and watches until the child has ended.
func EndWithServer(p *Process, serves func() bool) {
	known := descendants(p.PID())
	go func() {
		for len(known) > 0 && p.outlives(lookForCrashEvery) {
			if !slices.ContainsFunc(known, isGone) || !p.outlives(reactsWithin) {
				continue
			}
			now := descendants(p.PID())
			replaced := slices.ContainsFunc(now, func(pid int) bool { return !slices.Contains(known, pid) })
			if !replaced && !serves() && !p.sent.Load() {
				p.lostServer.Store(true)
				_ = p.cmd.Process.Kill() // it may just have ended; awaitGroup ends the others
			}
			known = now
		}
	}()
}

// outlives reports whether the child still runs after some time.
func (p *Process) outlives(d time.Duration) bool {
	select {
	case <-p.done:
		return false
	case <-time.After(d):
		return true
	}
}

// descendants lists the other processes in the group of a child. Without /proc it finds none.
func descendants(leader int) (pids []int) {
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if group, _ := unix.Getpgid(p.PID); group == leader && p.PID != leader {
			pids = append(pids, p.PID)
		}
	}
	return pids
}

func isGone(pid int) bool { return errors.Is(unix.Kill(pid, 0), unix.ESRCH) }
