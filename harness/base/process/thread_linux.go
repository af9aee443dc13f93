package process

import (
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"
)

// StartLimited is cmd.Start on a thread of its own. limit runs there first, so the command inherits the limits that it
// sets, such as a seccomp filter. The rest of this program keeps its rights.
func StartLimited(cmd *exec.Cmd, limit func() error) error {
	started := make(chan error)
	go onLastThread(func() {
		err := limit()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			started <- err
			return
		}
		pid := cmd.Process.Pid
		started <- nil
		// The end of this thread would send the child its Pdeathsig. WNOWAIT leaves the exit status to cmd.Wait.
		for unix.Waitid(unix.P_PID, pid, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
		}
	})
	return <-started
}

// onLastThread runs f on a thread that ends afterwards, and its limits with it. The main thread cannot end.
func onLastThread(f func()) {
	runtime.LockOSThread()
	if unix.Gettid() != unix.Getpid() {
		f()
		return
	}
	defer runtime.UnlockOSThread()
	moved := make(chan struct{})
	go onLastThread(func() { close(moved); f() })
	<-moved
}
