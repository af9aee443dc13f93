package userns

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Kind is one job for holders.
type Kind struct {
	Name    string    // of the process
	Network bool      // it also has a network namespace
	Rights  []uintptr // the capabilities that it needs
}

// Holder is the side of this program.
type Holder struct {
	kind    Kind
	nsenter string // the program
	cmd     *exec.Cmd

	mu      sync.Mutex
	channel *net.UnixConn
}

// message stands on the holder's standard input.
type message[T any] struct {
	Outside string // the mount namespace of this program
	Input   T
}

// Start starts a holder, whose Serve gets the input. The files get the descriptors from FirstFile on.
func Start[T any](k Kind, input T, files ...*os.File) (*Holder, error) {
	nsenter, err := exec.LookPath("nsenter")
	if err != nil {
		return nil, errors.New("nsenter (of util-linux) is not installed")
	}
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(message[T]{mountsOf("self"), input}); err != nil {
		return nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), k.Name), os.NewFile(uintptr(pair[1]), k.Name)
	defer ours.Close()
	defer theirs.Close()
	channel, err := net.FileConn(ours)
	if err != nil {
		return nil, err
	}
	h := &Holder{kind: k, nsenter: nsenter, channel: channel.(*net.UnixConn)}
	flags := uintptr(unix.CLONE_NEWUSER | unix.CLONE_NEWNS)
	if k.Network {
		flags |= unix.CLONE_NEWNET
	}
	stdin := io.MultiReader(&encoded) // it forgets the buffer once that is read; a holder is remembered for longer
	start := func(users, groups []syscall.SysProcIDMap, all bool) error {
		h.cmd = &exec.Cmd{
			Path: "/proc/self/exe", Args: []string{k.Name}, Dir: "/", Stdin: stdin, ExtraFiles: append([]*os.File{theirs}, files...),
			Env: []string{"GOMAXPROCS=1", "TMPDIR=" + os.TempDir()},
			SysProcAttr: &syscall.SysProcAttr{
				Setpgid: true, Cloneflags: flags, AmbientCaps: k.Rights,
				UidMappings: users, GidMappings: groups, GidMappingsEnableSetgroups: all,
			},
		}
		return h.cmd.Start()
	}
	// Root keeps its power over the files of other users only if they exist in the namespace.
	if os.Geteuid() == 0 && start(allIDs("uid_map"), allIDs("gid_map"), true) == nil {
		return h, nil
	}
	if err := start(oneID(os.Geteuid()), oneID(os.Getegid()), false); err != nil {
		_ = channel.Close() // nothing was written
		return nil, fmt.Errorf("this system allows no user namespace (%w)", cmp.Or(errors.Unwrap(err), err))
	}
	return h, nil
}

func oneID(id int) []syscall.SysProcIDMap {
	return []syscall.SysProcIDMap{{ContainerID: id, HostID: id, Size: 1}}
}

// allIDs maps each id that this process knows to itself.
func allIDs(file string) (ids []syscall.SysProcIDMap) {
	text, _ := os.ReadFile("/proc/self/" + file) // without it, no namespace can be made
	for line := range strings.Lines(string(text)) {
		var first, outside, size int
		if _, err := fmt.Sscan(line, &first, &outside, &size); err == nil {
			ids = append(ids, syscall.SysProcIDMap{ContainerID: first, HostID: first, Size: size})
		}
	}
	return ids
}

// PID is the process id of the holder.
func (h *Holder) PID() int { return h.cmd.Process.Pid }

// Root is the folder below which this program finds the files as the holder sees them.
func (h *Holder) Root() string { return "/proc/" + strconv.Itoa(h.PID()) + "/root" }

// answerWithin bounds the wait for an answer of the holder, and so for its start.
const answerWithin = time.Minute

// Ask sends a request, and returns at least one of the descriptors that answer it. The caller closes them.
func (h *Holder) Ask(request []byte, most int) ([]int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	text, rights := make([]byte, 1024), make([]byte, unix.CmsgSpace(4*most))
	var size, rightsSize int
	err := h.channel.SetDeadline(time.Now().Add(answerWithin))
	if err == nil {
		_, err = h.channel.Write(request)
	}
	if err == nil {
		size, rightsSize, _, _, err = h.channel.ReadMsgUnix(text, rights)
	}
	if err != nil {
		return nil, fmt.Errorf("ask the process %s: %w", h.kind.Name, err)
	}
	if size > 1 {
		return nil, errors.New(string(text[:size]))
	}
	if messages, err := unix.ParseSocketControlMessage(rights[:rightsSize]); err == nil && len(messages) > 0 {
		if fds, err := unix.ParseUnixRights(&messages[0]); err == nil && len(fds) > 0 {
			return fds, nil
		}
	}
	return nil, os.NewSyscallError("recvmsg", unix.EMFILE) // the kernel drops the descriptors that do not fit
}

// Enter makes a command begin with nsenter, which replaces itself by the program: a Go program has threads, and cannot
// enter a user namespace. The process keeps its id, its parent and its user.
func (h *Holder) Enter(cmd *exec.Cmd) error {
	dir, err := filepath.Abs(cmd.Dir)
	if err = cmp.Or(cmd.Err, err); err != nil {
		return err
	}
	program := cmd.Path
	if !filepath.IsAbs(program) {
		program = filepath.Join(dir, program)
	}
	inside := h.Root() + h.Resolve(dir)
	if _, err := os.Stat(inside); err != nil {
		return &os.PathError{Op: "chdir", Path: dir, Err: errors.Unwrap(err)}
	}
	if _, err := exec.LookPath(h.Root() + h.Resolve(program)); err != nil {
		return &exec.Error{Name: program, Err: cmp.Or(errors.Unwrap(errors.Unwrap(err)), errors.Unwrap(err))}
	}
	// nsenter opens the directory before it enters. Through /proc, it is the one that the holder sees.
	nsenter := []string{"nsenter", "-t", strconv.Itoa(h.PID()), "-U", "-m", "--preserve-credentials", "-w" + inside}
	if h.kind.Network {
		nsenter = append(nsenter, "-n")
	}
	cmd.Path, cmd.Args = h.nsenter, append(append(nsenter, "--", cmd.Path), cmd.Args[1:]...)
	return nil
}

// Resolve follows the links of an absolute path as the holder would. A path that does not exist stays as it is.
func (h *Holder) Resolve(path string) string {
	root, err := unix.Open(h.Root(), unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return path
	}
	defer unix.Close(root)
	fd, direct, err := OpenInRoot(root, path)
	if err != nil {
		return path
	}
	defer unix.Close(fd)
	if _, err := os.Lstat(h.Root() + direct); err != nil { // such as a covered file, which has lost its name
		return path
	}
	return direct
}

// OpenInRoot opens a path as a process with that root folder would, and also returns it without links.
func OpenInRoot(root int, path string) (fd int, direct string, err error) {
	how := &unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_IN_ROOT}
	fd, err = unix.Openat2(root, path, how)
	for tries := 0; err == unix.EAGAIN && tries < 100; tries++ { // another process has mounted or renamed something
		fd, err = unix.Openat2(root, path, how)
	}
	if err != nil {
		return -1, "", err
	}
	if direct, err = os.Readlink("/proc/self/fd/" + strconv.Itoa(fd)); err != nil {
		return -1, "", errors.Join(err, unix.Close(fd))
	}
	return fd, direct, nil
}

// Close ends the holder, which kills the processes that are left in its namespaces.
func (h *Holder) Close() {
	_ = h.channel.Close() // nothing was written that an error could lose
	defer time.AfterFunc(answerWithin, func() { _ = h.cmd.Process.Kill() }).Stop()
	_ = h.cmd.Wait()
}
