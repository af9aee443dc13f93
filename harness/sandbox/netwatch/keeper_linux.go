package netwatch

import (
	"os"
	"os/exec"
	"syscall"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// A command may leave a daemon behind, as Gradle does. The daemon keeps the filter, and its connect calls would fail once
// nobody answers them. So a copy of this program, the keeper, allows them all for as long as the daemon lives.
const keeperName = "idemstorm-keeper"

// The harness is also a library, so the keeper cannot be a subcommand.
func init() {
	if len(os.Args) == 1 && os.Args[0] == keeperName {
		const firstExtraFile = 3
		answerCalls(os.NewFile(firstExtraFile, "seccomp"), -1, (*Call).Continue)
		os.Exit(0)
	}
}

func leaveToKeeper(filter *os.File) {
	keeper := &exec.Cmd{
		Path: "/proc/self/exe", Args: []string{keeperName}, Dir: "/", Env: []string{}, ExtraFiles: []*os.File{filter},
		SysProcAttr: &syscall.SysProcAttr{Setsid: true},
	}
	if keeper.Start() == nil { // otherwise the daemon needs a restart
		_ = keeper.Process.Release()
	}
}

// callers are the processes that have made a call, by the id of the thread.
type callers map[uint32]int

const mostCallers = 4096

// add returns the process of a thread; 0 if it has ended.
func (c callers) add(thread uint32) (pid int) {
	if pid, known := c[thread]; known && unix.Tgkill(pid, int(thread), 0) != unix.ESRCH { // ids are used again
		return pid
	}
	if p, err := procfs.NewProc(int(thread)); err == nil {
		if status, err := p.NewStatus(); err == nil {
			pid = status.TGID
		}
	}
	if pid != 0 && len(c) < mostCallers {
		c[thread] = pid
	}
	return pid
}

// anyAlive tells a daemon from zombies, which hold a filter too.
func (c callers) anyAlive() bool {
	for _, pid := range c {
		if p, err := procfs.NewProc(pid); err == nil {
			if stat, err := p.Stat(); err == nil && stat.State != "Z" {
				return true
			}
		}
	}
	return false
}
