package postgres

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// userNamespace is a shell with its own user namespace and mount namespace, in which an ordinary user may mount. The shell keeps the user's id,
// since PostgreSQL refuses to run as root. It ends with its input, and so with this program.
type userNamespace struct {
	nsenter string // the program
	shell   *exec.Cmd
	input   io.Closer
}

// keepMount mounts the file system, prints "mounted", and keeps the namespaces until its input ends.
const keepMount = `mount -t tmpfs -o "$2" idemstorm "$1" && echo mounted && read -r end`

func (n *userNamespace) do(f func() error) error { return f() }

// accessPath leads through the directory in /proc that shows the files as the shell sees them.
func (n *userNamespace) accessPath(path string) string {
	return fmt.Sprintf("/proc/%d/root%s", n.shell.Process.Pid, path)
}

// mount starts the shell. It fails on a machine that does not let ordinary users create user namespaces or mount in them.
func (n *userNamespace) mount(path string, size int64, _ *account) (err error) {
	n.shell = exec.Command("/bin/sh", "-c", keepMount, "sh", path, fmt.Sprintf("size=%d,mode=0700,nosuid,nodev,noexec", size))
	n.shell.Dir = "/"
	n.shell.SysProcAttr = &syscall.SysProcAttr{
		Setpgid: true, Cloneflags: unix.CLONE_NEWUSER | unix.CLONE_NEWNS, AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN},
		UidMappings: []syscall.SysProcIDMap{{ContainerID: os.Getuid(), HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: os.Getgid(), HostID: os.Getgid(), Size: 1}},
	}
	var stderr bytes.Buffer
	n.shell.Stderr = &stderr
	output, err := n.shell.StdoutPipe()
	if err != nil {
		return err
	}
	if n.input, err = n.shell.StdinPipe(); err != nil {
		return err
	}
	if err := n.shell.Start(); err != nil {
		n.shell = nil
		return fmt.Errorf("enter a user namespace: %w", err)
	}
	if line, _ := bufio.NewReader(output).ReadString('\n'); line != "mounted\n" {
		n.close()
		return errors.New(strings.TrimSpace("mount in a user namespace: " + strings.Join(strings.Fields(stderr.String()), " ")))
	}
	return nil
}

// start starts cmd through nsenter, which replaces itself by cmd: process id, parent and parent-death signal stay. cmd may not mount.
func (n *userNamespace) start(cmd *exec.Cmd) (*process, error) {
	cmd.Args = append([]string{
		n.nsenter, "--user", "--mount", "--preserve-credentials", "--target", strconv.Itoa(n.shell.Process.Pid), "--",
	}, cmd.Args...)
	cmd.Path = n.nsenter
	return startProcessBy(cmd, confine.Start(confine.Anywhere)) // Landlock would keep nsenter from the shell
}

// close ends the shell.
func (n *userNamespace) close() {
	if n.shell == nil {
		return
	}
	_ = n.input.Close()
	_ = n.shell.Wait() // the end of its input gives an error
	n.shell = nil
}
