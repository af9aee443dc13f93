package postgres

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"syscall"
	"time"
)

// settleInterval is the time between two looks at a process's state.
const settleInterval = time.Millisecond

// readyInterval is the time between two attempts to connect.
const readyInterval = 10 * time.Millisecond

// waitDelay bounds the wait for the log of a child that has ended. A backend that outlives the postmaster keeps the pipe open.
const waitDelay = time.Second

// process is a child of this program: the server, initdb or pgbouncer.
type process struct {
	pid    int
	exited chan struct{} // closed once the child has been waited for
	err    error         // how it ended; read only after exited is closed
}

// startProcess starts cmd on a thread that lives as long as the child, because the
// kernel sends the parent-death signal when the *thread* that forked ends.
func startProcess(cmd *exec.Cmd) (*process, error) { return startProcessBy(cmd, (*exec.Cmd).Start) }

// startProcessBy is startProcess with a function in place of cmd.Start.
func startProcessBy(cmd *exec.Cmd, start func(*exec.Cmd) error) (*process, error) {
	cmd.WaitDelay = waitDelay
	p := &process{exited: make(chan struct{})}
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := start(cmd)
		if err == nil {
			p.pid = cmd.Process.Pid
		}
		started <- err
		if err == nil {
			p.err = cmd.Wait()
			close(p.exited)
		}
	}()
	return p, <-started
}

func (p *process) isRunning() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// awaitReady calls ping until it succeeds, the process ends, or ctx ends.
func (p *process) awaitReady(ctx context.Context, ping func(context.Context) error) error {
	ticker := time.NewTicker(readyInterval)
	defer ticker.Stop()
	for {
		err := ping(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-p.exited:
			if p.err == nil {
				return errors.New("it ended before it answered: exit status 0")
			}
			return fmt.Errorf("it ended before it answered: %w", p.err)
		case <-ctx.Done():
			return fmt.Errorf("%w; last attempt to connect: %w", ctx.Err(), err)
		case <-ticker.C:
		}
	}
}

// kill ends the process and its children with SIGKILL, and waits for it. It stops the
// process first, so that no new children can start.
func (p *process) kill() error {
	pids, err := p.stopAll()
	for _, pid := range slices.Backward(pids) {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	if !p.awaitExit(stopLimit) {
		return errors.Join(err, fmt.Errorf("process %d survived SIGKILL for %v", p.pid, stopLimit))
	}
	return err
}

func (p *process) awaitExit(limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-p.exited:
		return true
	case <-timer.C:
		return false
	}
}

// pause stops the process and its children, and returns their ids when all have stopped.
func (p *process) pause() ([]int, error) {
	pids, err := p.stopAll()
	if err != nil {
		return pids, err
	}
	deadline := time.Now().Add(stopLimit)
	for _, pid := range pids {
		for !hasStopped(pid) {
			if time.Now().After(deadline) {
				return pids, fmt.Errorf("process %d still runs after SIGSTOP", pid)
			}
			time.Sleep(settleInterval)
		}
	}
	return pids, nil
}

// stopAll sends SIGSTOP to the process and then to its children. It lists the children
// until there is no new one, since a fork may have been under way.
func (p *process) stopAll() ([]int, error) {
	_ = syscall.Kill(p.pid, syscall.SIGSTOP)
	pids := []int{p.pid}
	for {
		found, err := children(p.pid)
		if err != nil {
			return pids, fmt.Errorf("list the children of process %d: %w", p.pid, err)
		}
		added := false
		for _, pid := range found {
			if !slices.Contains(pids, pid) {
				_ = syscall.Kill(pid, syscall.SIGSTOP)
				pids, added = append(pids, pid), true
			}
		}
		if !added {
			return pids, nil
		}
	}
}
