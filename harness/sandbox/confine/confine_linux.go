package confine

import (
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// Connections says whether this system keeps confined programs from other addresses.
func Connections() bool { return netwatch.CanRefuse() }

// Thread confines the connections of all that this thread starts from now on. The goroutine must stay locked to its
// thread for good.
func Thread() error { return watch.TrapThread() }

// start starts a command from a thread whose limits it inherits.
func start(cmd *exec.Cmd, folders []string) error {
	if netwatch.GainsPrivileges(cmd.Path) { // a snap would not start; it has a confinement of its own
		return cmd.Start()
	}
	started := make(chan error)
	go onLastThread(func() {
		err := Thread()
		if err == nil {
			err = limitWrites(folders)
		}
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
