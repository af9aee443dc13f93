// Package process only forwards, to harness/internal/base/process, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/process].
package process

import (
	"context"
	"os/exec"

	"github.com/prometheus/procfs"

	internal "github.com/idemstorm/idemstorm/harness/internal/base/process"
)

// Run is cmd.Run for a command of exec.CommandContext. If the context ends or this program dies meanwhile, the processes
// that the command has started end too.
func Run(cmd *exec.Cmd) error {
	return internal.Run(cmd)
}

// RunWith is Run with a function in place of cmd.Start. It may be nil.
func RunWith(cmd *exec.Cmd, start func(*exec.Cmd) error) error {
	return internal.RunWith(cmd, start)
}

// Spec is what to start.
type Spec = internal.Spec

// Process is a running child.
type Process = internal.Process

// ExitStatus is how a child ended.
type ExitStatus = internal.ExitStatus

// Start starts c. The child gets its own process group, so that a terminal's Ctrl-C reaches only the harness, which then stops its children in
// order.
func Start(c Spec) (*Process, error) {
	return internal.Start(c)
}

// ErrNotReady is wrapped by the errors of Poll.
var ErrNotReady = internal.ErrNotReady

// ErrExited is wrapped beside ErrNotReady if the process has ended.
var ErrExited = internal.ErrExited

// Poll calls ok until it returns true, the process has exited, or ctx ends.
func Poll(ctx context.Context, exited <-chan struct{}, ok func() bool) error {
	return internal.Poll(ctx, exited, ok)
}

// End shows the end of a log file in one line, for an error message.
func End(path string) string {
	return internal.End(path)
}

// LastLines are the last lines of a log file that are not empty. If an error stands before a long trace, they begin with the error.
func LastLines(path string, n int) ([]string, error) {
	return internal.LastLines(path, n)
}

// Tail is LastLines of a text.
func Tail(text string, n int) []string {
	return internal.Tail(text, n)
}

// States of a TCP socket in /proc.
const (
	TCPEstablished = internal.TCPEstablished
	TCPListening   = internal.TCPListening
)

// Sockets lists the TCP sockets on the networks of process groups. own says whether one of the groups holds a socket. Without /proc it finds none.
func Sockets(groups ...int) (sockets procfs.NetTCP, own func(inode uint64) bool) {
	return internal.Sockets(groups...)
}

// OpenPorts are the TCP ports that a process group listens on.
func OpenPorts(group int) (ports []uint64) {
	return internal.OpenPorts(group)
}

// NameOfHolder is the name of a process that holds a socket; "" if there is none.
func NameOfHolder(inode uint64) string {
	return internal.NameOfHolder(inode)
}

// Wait is a wait for another program, such as a migration or a server that starts.
type Wait = internal.Wait

// Watcher learns that a wait begins. It returns what is called when the wait ends.
type Watcher = internal.Watcher

// WithWatcher returns a context whose waits are told to a watcher.
func WithWatcher(ctx context.Context, w Watcher) context.Context {
	return internal.WithWatcher(ctx, w)
}

// WithRemark returns a context whose waits have a remark after their name. It replaces an earlier remark.
func WithRemark(ctx context.Context, remark string) context.Context {
	return internal.WithRemark(ctx, remark)
}

// LastLineOf returns a Wait.LastLine for what a log file gets from now on. It may hold the lines of an earlier process.
func LastLineOf(log string) func() string {
	return internal.LastLineOf(log)
}

// Output keeps the end of what a program writes. It is safe for concurrent use.
type Output = internal.Output
