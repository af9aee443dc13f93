package process

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"syscall"
)

// guardScript reads the id of a process group. It kills the group if its input then ends without another line, as it does
// when this program dies.
const guardScript = `read -r group && { read -r _ || kill -s KILL -- "-$group"; }`

// startGuarded starts cmd, which must lead a process group, beside a shell that kills the group if this program dies. The
// kernel would end only cmd itself, and not the server that npm or sh has started. release ends the shell.
func startGuarded(cmd *exec.Cmd, start func(*exec.Cmd) error) (release func(), err error) {
	if start == nil {
		start = (*exec.Cmd).Start
	}
	guard := exec.Command("/bin/sh", "-c", guardScript)
	guard.Dir, guard.SysProcAttr = "/", &syscall.SysProcAttr{Setpgid: true} // the terminal's signals must not end it
	input, err := guard.StdinPipe()
	if err == nil {
		err = guard.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the shell that cleans up: %w", err)
	}
	// The errors below mean that somebody has ended the shell. cmd works without it.
	end := func() { _, _ = input.Close(), guard.Wait() }
	if err := start(cmd); err != nil {
		end()
		return nil, err
	}
	_, _ = fmt.Fprintln(input, cmd.Process.Pid)
	return func() {
		_, _ = io.WriteString(input, "\n")
		end()
	}, nil
}

// Run is cmd.Run for a command of exec.CommandContext. If the context ends or this program dies meanwhile, the processes
// that the command has started end too.
func Run(cmd *exec.Cmd) error { return RunWith(cmd, nil) }

// RunWith is Run with a function in place of cmd.Start. It may be nil.
func RunWith(cmd *exec.Cmd, start func(*exec.Cmd) error) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	release, err := startGuarded(cmd, start)
	if err != nil {
		return err
	}
	defer release()
	return cmd.Wait()
}

// awaitGroup returns when the processes that an ended child has started are gone. After Stop they have the rest of its
// grace. Otherwise they are killed: they would keep the port from the next start.
func (p *Process) awaitGroup() {
	_ = Poll(context.Background(), nil, func() bool {
		signal := syscall.SIGKILL
		if p.sent.Load() {
			signal = 0 // only asks whether the group exists
		}
		return syscall.Kill(-p.PID(), signal) != nil || onlyZombies(p.PID())
	})
}
