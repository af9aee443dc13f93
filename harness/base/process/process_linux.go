package process

import (
	"syscall"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// hasStopped says whether all threads of a child have stopped. WNOWAIT leaves the state for other callers of wait.
func hasStopped(pid int) bool {
	var info unix.Siginfo
	err := unix.Waitid(unix.P_PID, pid, &info, unix.WSTOPPED|unix.WNOHANG|unix.WNOWAIT, nil)
	return err == nil && info.Signo != 0
}

// onlyZombies says whether all processes of a group have ended. In a container without an init process, nothing reaps them.
func onlyZombies(group int) bool {
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if of, _ := unix.Getpgid(p.PID); of != group {
			continue
		}
		// A process that refuses signals belongs to another user, and waiting for it might never end.
		if stat, err := p.Stat(); err == nil && (stat.State != "Z" || stat.NumThreads > 1) && unix.Kill(p.PID, 0) == nil {
			return false
		}
	}
	return true
}
