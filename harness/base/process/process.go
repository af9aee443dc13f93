// Package process starts the programs of a run as child processes. If the harness dies, they are killed with their process groups.
package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Spec is what to start.
type Spec struct {
	Path string
	Args []string
	Dir  string   // working directory; "" is the harness's own
	Env  []string // added to the harness's own environment
	Log  string   // file that stdout and stderr are appended to

	Start func(*exec.Cmd) error // in place of cmd.Start; may be nil
}

// Process is a running child.
type Process struct {
	cmd  *exec.Cmd
	done chan struct{} // closed when the child was reaped, and its process group is gone
	err  error         // of Wait; read after done
	sent atomic.Bool   // this program has told the child to end

	lostServer atomic.Bool // see EndWithServer
}

// ExitStatus is how a child ended.
type ExitStatus struct {
	ByItself bool   // this program did not tell it to end
	Code     int    // exit code; -1 after a signal, and if only a watcher knows it
	Signal   string // such as "killed"; "" without one
}

// ExitStatus says how the child ended; ended is false while it runs.
func (p *Process) ExitStatus() (e ExitStatus, ended bool) {
	select {
	case <-p.done:
	default:
		return ExitStatus{}, false
	}
	e = ExitStatus{ByItself: !p.sent.Load(), Code: p.cmd.ProcessState.ExitCode()}
	if status, ok := p.cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() && !p.lostServer.Load() {
		e.Signal = status.Signal().String()
	}
	return e, true
}

// Start starts c. The child gets its own process group, so that a terminal's Ctrl-C reaches only the harness, which then stops its children in
// order.
func Start(c Spec) (*Process, error) {
	log, err := os.OpenFile(c.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the server's log: %w", err)
	}
	defer log.Close()
	cmd := exec.Command(c.Path, c.Args...)
	cmd.Env = append(Environ(), c.Env...)
	cmd.Dir = c.Dir
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = attributes()
	p := &Process{cmd: cmd, done: make(chan struct{})}
	started := make(chan error, 1)
	go func() {
		// The kernel sends Pdeathsig when the thread that forked ends, so this thread must live as long as the child.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		release, err := startGuarded(cmd, c.Start)
		started <- err
		if err != nil {
			return
		}
		p.err = cmd.Wait()
		p.awaitGroup()
		release()
		close(p.done)
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", c.Path, err)
	}
	return p, nil
}

// PID is the child's process id.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Exited is closed when the child has ended.
func (p *Process) Exited() <-chan struct{} { return p.done }

// Err says how the child ended; nil for exit code 0. Call it only after Exited is closed.
func (p *Process) Err() error { return p.err }

// Kill ends the child at once (SIGKILL) and waits for it.
func (p *Process) Kill() error {
	if err := p.signal(syscall.SIGKILL); err != nil {
		return err
	}
	<-p.done
	return nil
}

// Pause suspends the child (SIGSTOP), and returns when all its threads have stopped.
func (p *Process) Pause() error {
	if err := p.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), pauseWithin)
	defer cancel()
	if Poll(ctx, p.done, func() bool { return hasStopped(p.PID()) }) != nil && ctx.Err() != nil {
		return fmt.Errorf("pause process %d: it still runs after %v", p.PID(), pauseWithin)
	}
	return nil
}

// pauseWithin bounds the wait for a signal to reach every thread.
const pauseWithin = 10 * time.Second

// Resume continues a paused child (SIGCONT).
func (p *Process) Resume() error { return p.signal(syscall.SIGCONT) }

// Stop asks the child to end (SIGTERM), and kills it after grace or when ctx ends.
func (p *Process) Stop(ctx context.Context, grace time.Duration) error {
	return p.StopBy(ctx, syscall.SIGTERM, grace)
}

// StopBy is Stop with another signal.
func (p *Process) StopBy(ctx context.Context, sig syscall.Signal, grace time.Duration) error {
	_ = p.Resume() // a paused child would not see the request
	if err := p.signal(sig); err != nil {
		return err
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case <-p.done:
		return nil
	case <-timer.C:
	case <-ctx.Done():
	}
	return p.Kill()
}

// signal sends sig to the child's process group: a shell or npm may have started the server. It is no error if the child has ended already.
func (p *Process) signal(sig syscall.Signal) error {
	select {
	case <-p.done: // another process may have the same id by now
		return nil
	default:
	}
	if sig != syscall.SIGSTOP && sig != syscall.SIGCONT {
		p.sent.Store(true)
	}
	err := unix.Kill(-p.PID(), sig)
	if err == nil || errors.Is(err, unix.ESRCH) {
		return nil
	}
	return fmt.Errorf("signal %v to process %d: %w", sig, p.PID(), err)
}
