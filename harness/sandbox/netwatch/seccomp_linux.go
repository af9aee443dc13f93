package netwatch

import (
	"errors"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// notification is a system call that waits for its answer: struct seccomp_notif of seccomp_unotify(2).
type notification struct {
	id     uint64
	thread uint32
	_      uint32
	number int32
	_      uint32
	_      uint64
	args   [6]uint64
}

// answer is struct seccomp_notif_resp.
type answer struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

var architectures = map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}

// Held is a kind of system call that waits for an answer.
type Held struct {
	Number int32
	Arg    int    // counted from 0
	Bits   uint32 // unless this is 0, a call waits only if Arg has one of them
}

// installFilter makes connect and listen calls of this thread, and of the processes that it starts, wait for an answer on
// the returned descriptor. So do the given calls. A thread cannot get rid of a filter.
func installFilter(more ...Held) (fd int, err error) {
	architecture, known := architectures[runtime.GOARCH]
	if !known {
		return -1, errors.ErrUnsupported
	}
	const load, equals, result = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_RET
	const numberAt, architectureAt, argsAt = 0, 4, 16 // in struct seccomp_data
	allow := unix.SockFilter{Code: result, K: unix.SECCOMP_RET_ALLOW}
	hold := unix.SockFilter{Code: result, K: unix.SECCOMP_RET_USER_NOTIF}
	filter := []unix.SockFilter{
		{Code: load, K: architectureAt}, {Code: equals, K: architecture, Jt: 1}, allow, {Code: load, K: numberAt},
	}
	for _, h := range append([]Held{{Number: unix.SYS_CONNECT}, {Number: unix.SYS_LISTEN}}, more...) {
		then := []unix.SockFilter{hold}
		if h.Bits != 0 {
			then = []unix.SockFilter{
				{Code: load, K: uint32(argsAt + 8*h.Arg)}, {Code: unix.BPF_JMP | unix.BPF_JSET, K: h.Bits, Jf: 1}, hold, allow,
			}
		}
		filter = append(append(filter, unix.SockFilter{Code: equals, K: uint32(h.Number), Jf: uint8(len(then))}), then...)
	}
	filter = append(filter, allow)
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	install := func(flag uintptr) (int, error) {
		flags := flag | unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
		fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
		if errno != 0 {
			return -1, errno
		}
		return int(fd), nil
	}
	// The first flag keeps signals from interrupting a call that is being answered (Linux 5.19). The second does nothing
	// here, but a kernel that knows it can let a call continue (Linux 5.7).
	for _, flag := range []uintptr{unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH} {
		if fd, err = install(flag); err == unix.EACCES && unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == nil {
			fd, err = install(flag)
		}
		if err != unix.EINVAL {
			break
		}
	}
	return fd, err
}

// answerCalls answers the calls of a filter, until it has no process left or until stop is readable. A negative stop never
// is. It reports whether processes may be left.
func answerCalls(filter *os.File, stop int, answer func(*Call)) (inUse bool) {
	fd := int(filter.Fd())
	for {
		ready := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}, {Fd: int32(stop), Events: unix.POLLIN}}
		switch _, err := unix.Poll(ready, -1); {
		case err == unix.EINTR:
			continue
		case ready[0].Revents != 0 && ready[0].Revents&unix.POLLIN == 0 && ready[0].Revents&unix.POLLERR == 0:
			return false
		case err != nil || ready[1].Revents != 0:
			return true
		case ready[0].Revents&unix.POLLIN == 0: // POLLERR: a signal has interrupted the kernel
			continue
		}
		c := &Call{filter: filter}
		if ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&c.raw)) == nil { // otherwise its process was killed
			answer(c)
		}
	}
}

func ioctl(fd int, request uintptr, argument unsafe.Pointer) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(argument)); errno != 0 {
		return errno
	}
	return nil
}
