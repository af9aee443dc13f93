package postgres

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// newNamespace makes a mount namespace. If this program may mount, it is that of a thread of this program. Otherwise it belongs to a process
// in a user namespace, which most machines allow.
func newNamespace() (namespace, error) {
	thread, err := newThreadNamespace()
	if err == nil {
		return thread, nil
	}
	if os.Geteuid() == 0 {
		return nil, err
	}
	nsenter, err := exec.LookPath("nsenter")
	if err != nil {
		return nil, fmt.Errorf("find the program that enters a user namespace: %w", err)
	}
	return &userNamespace{nsenter: nsenter}, nil
}

// threadNamespace is the mount namespace of a thread that runs tasks.
type threadNamespace struct {
	tasks chan func()
	ended chan struct{}
}

func newThreadNamespace() (*threadNamespace, error) {
	n := &threadNamespace{tasks: make(chan func()), ended: make(chan struct{})}
	ready := make(chan error)
	run := func() {
		defer close(n.ended)
		err := unix.Unshare(unix.CLONE_NEWNS)
		if err != nil {
			err = fmt.Errorf("leave the shared mounts: %w", err)
		} else if err = unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
			err = fmt.Errorf("keep mounts private: %w", err)
		} else {
			err = confine.Thread()
		}
		ready <- err
		if err != nil {
			return
		}
		for task := range n.tasks {
			task()
		}
	}
	// The goroutine stays locked to its thread, so that the thread ends with it: no other goroutine may run among these mounts. It must not be
	// the main thread, which cannot end and whose mounts /proc/self shows.
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() != unix.Getpid() {
			run()
			return
		}
		moved := make(chan struct{})
		go func() {
			runtime.LockOSThread()
			close(moved)
			run()
		}()
		<-moved
		runtime.UnlockOSThread()
	}()
	return n, <-ready
}

// do runs f on the thread and waits for it.
func (n *threadNamespace) do(f func() error) error {
	result := make(chan error, 1)
	n.tasks <- func() { result <- f() }
	return <-result
}

// start starts cmd on the thread. The kernel sends its parent-death signal when the thread ends.
func (n *threadNamespace) start(cmd *exec.Cmd) (*process, error) {
	cmd.WaitDelay = waitDelay
	p := &process{exited: make(chan struct{})}
	if err := n.do(cmd.Start); err != nil {
		return nil, err
	}
	p.pid = cmd.Process.Pid
	go func() {
		p.err = cmd.Wait()
		close(p.exited)
	}()
	return p, nil
}

// close ends the thread.
func (n *threadNamespace) close() {
	close(n.tasks)
	<-n.ended
}

// accessPath is the path itself: the thread that runs do sees the mounts.
func (n *threadNamespace) accessPath(path string) string { return path }

func (n *threadNamespace) mount(path string, size int64, account *account) error {
	options := fmt.Sprintf("size=%d,mode=0700", size)
	if account != nil {
		options += fmt.Sprintf(",uid=%d,gid=%d", account.uid, account.gid)
	}
	return unix.Mount("idemstorm", path, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, options)
}
