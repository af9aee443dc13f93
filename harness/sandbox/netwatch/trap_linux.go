package netwatch

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// traps are the goroutines that answer the filters of a watch.
type traps struct {
	mu      sync.Mutex
	stop    [2]*os.File // a pipe, whose end for writing is closed to stop them
	closed  bool
	serving sync.WaitGroup
}

// serve answers the calls of a filter in the background, and closes its descriptor in the end.
func (t *traps) serve(fd int, answer func(*Call)) (err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		err = errors.New("the testbed is closed")
	} else if t.stop[0] == nil {
		t.stop[0], t.stop[1], err = os.Pipe()
	}
	if err != nil {
		return errors.Join(err, unix.Close(fd))
	}
	stop := int(t.stop[0].Fd())
	t.serving.Go(func() {
		filter, seen := os.NewFile(uintptr(fd), "seccomp"), callers{}
		defer filter.Close()
		if answerCalls(filter, stop, func(c *Call) { c.PID = seen.add(c.raw.thread); answer(c) }) && seen.anyAlive() {
			leaveToKeeper(filter)
		}
	})
	return nil
}

func (t *traps) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.closed && t.stop[0] != nil {
		_ = t.stop[1].Close() // nothing was written
		t.serving.Wait()
		_ = t.stop[0].Close()
	}
	t.closed = true
}

func (w *Watch) startTrapped(cmd *exec.Cmd, limit func() error) error {
	return w.startFiltered(cmd, limit, w.answer, nil)
}

// StartAnswering starts a command from a thread that has the filter, so that the command inherits it. answer gets one
// call after the other, and must not wait; it may answer later.
func (w *Watch) StartAnswering(cmd *exec.Cmd, answer func(*Call), more ...Held) error {
	return w.startFiltered(cmd, noLimit, answer, more)
}

func (w *Watch) startFiltered(cmd *exec.Cmd, limit func() error, answer func(*Call), more []Held) error {
	if os.Getenv(offVariable) != "" {
		return ErrTurnedOff
	}
	if os.Geteuid() != 0 && GainsPrivileges(cmd.Path) {
		return untrapped(filepath.Base(cmd.Path) + " needs privileges")
	}
	return process.StartLimited(cmd, func() error {
		fd, err := installFilter(more...)
		if err != nil {
			return untrapped(fmt.Sprintf("this system allows no seccomp filter (%v)", err))
		}
		if err := w.traps.serve(fd, answer); err != nil {
			return err
		}
		return limit()
	})
}

// allow notes a call, and reports whether it may go on.
func (w *Watch) allow(c *Call) bool {
	link := fmt.Sprintf("/proc/%d/fd/%d", c.raw.thread, c.FD())
	if c.Listens() {
		if inode, err := inodeOf(link); err == nil {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.listeners[inode] = true
		}
		return true
	}
	to, addr, err := c.Address()
	if err != nil && !errors.Is(err, unix.ESRCH) && !errors.Is(err, unix.EFAULT) {
		w.noteBlind(fmt.Sprintf("a process of the service cannot be inspected (%v)", err))
	}
	if to.IsValid() {
		addr = Canonical(to)
	}
	if addr == "" || IsSystemSocket(addr) || isUDP(link) {
		return true
	}
	inode, err := inodeOf(link)
	return errors.Is(err, os.ErrNotExist) || w.connecting(addr, inode, link)
}

// isUDP is true for the sockets with which resolvers ask for names, and find the route to an address.
func isUDP(link string) bool {
	name := make([]byte, 32)
	_, err := unix.Getxattr(link, "system.sockprotoname", name)
	return err == nil && bytes.HasPrefix(name, []byte("UDP"))
}

// CanRefuse says whether this system lets a watch refuse connections.
func CanRefuse() bool { return canRefuse() }

var canRefuse = sync.OnceValue(func() bool {
	w := New(nil)
	defer w.Close()
	cmd := exec.Command("/bin/sh", "-c", ":")
	return w.StartAnswering(cmd, (*Call).Continue) == nil && cmd.Wait() == nil
})

func noLimit() error { return nil }
