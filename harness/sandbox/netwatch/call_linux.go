package netwatch

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Call is a connect, listen or Held call of the service. Its thread waits until Continue or Return is called.
type Call struct {
	PID int // of its process

	raw    notification
	filter *os.File
}

// Number is that of the system call.
func (c *Call) Number() int32 { return c.raw.number }

// Thread is the id of the thread that waits.
func (c *Call) Thread() int { return int(c.raw.thread) }

// Int is an argument of the type int, counted from 0.
func (c *Call) Int(arg int) int { return int(int32(c.raw.args[arg])) }

// Path reads an argument that is a path; "" if it cannot be read.
func (c *Call) Path(arg int) string {
	raw, _ := c.read(arg, unix.PathMax) // it ends early at a page that is not mapped
	return string(raw[:max(bytes.IndexByte(raw, 0), 0)])
}

// Listens tells listen from connect.
func (c *Call) Listens() bool { return c.raw.number == unix.SYS_LISTEN }

// FD is the number of the socket in its process.
func (c *Call) FD() int { return c.Int(0) }

// Continue lets the kernel make the call.
func (c *Call) Continue() { c.send(answer{flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}) }

// Return ends the call with an error, or with success for 0. The kernel does nothing.
func (c *Call) Return(errno unix.Errno) { c.send(answer{errno: -int32(errno)}) }

func (c *Call) send(a answer) {
	a.id = c.raw.id
	_ = c.control(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&a)) // it fails if the process was killed
}

func (c *Call) control(request uintptr, argument unsafe.Pointer) error {
	filter, err := c.filter.SyscallConn()
	if err != nil {
		return err
	}
	closed := filter.Control(func(fd uintptr) {
		for err = unix.EINTR; err == unix.EINTR; {
			err = ioctl(int(fd), request, argument)
		}
	})
	return cmp.Or(closed, err)
}

// Socket returns a descriptor for the socket of the call. The caller closes it.
func (c *Call) Socket() (fd int, err error) {
	process, err := unix.PidfdOpen(c.PID, 0)
	if err != nil {
		return -1, err
	}
	defer unix.Close(process)
	return unix.PidfdGetfd(process, c.FD(), 0)
}

// Replace gives the process a copy of another socket, under the number of its own (Linux 5.9).
func (c *Call) Replace(fd int, closeOnExec bool) error {
	request := struct { // struct seccomp_notif_addfd
		id                              uint64
		flags, source, target, newFlags uint32
	}{id: c.raw.id, flags: unix.SECCOMP_ADDFD_FLAG_SETFD, source: uint32(fd), target: uint32(c.FD())}
	if closeOnExec {
		request.newFlags = unix.O_CLOEXEC
	}
	return c.control(unix.SECCOMP_IOCTL_NOTIF_ADDFD, unsafe.Pointer(&request))
}

// Address reads where a connect call leads: to an IP address, to the path of a Unix socket, or to neither.
func (c *Call) Address() (to netip.AddrPort, path string, err error) {
	raw, err := c.read(1, min(uint32(c.Int(2)), unix.SizeofSockaddrAny))
	if len(raw) < 3 {
		return to, "", err
	}
	switch family := binary.NativeEndian.Uint16(raw); {
	case family == unix.AF_INET && len(raw) >= 8:
		to = netip.AddrPortFrom(netip.AddrFrom4([4]byte(raw[4:8])), binary.BigEndian.Uint16(raw[2:]))
	case family == unix.AF_INET6 && len(raw) >= 24:
		to = netip.AddrPortFrom(netip.AddrFrom16([16]byte(raw[8:24])), binary.BigEndian.Uint16(raw[2:]))
	case family == unix.AF_UNIX && raw[2] == 0:
		path = "@" + strings.ReplaceAll(string(raw[3:]), "\x00", "@") // as /proc/net/unix writes an abstract name
	case family == unix.AF_UNIX:
		path, _, _ = strings.Cut(string(raw[2:]), "\x00")
		path = c.Abs(path)
	}
	return to, path, err
}

// Abs makes a path absolute, as the process of the call sees it.
func (c *Call) Abs(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	dir, _ := os.Readlink(fmt.Sprintf("/proc/%d/cwd", c.raw.thread)) // it fails if the process was killed
	return filepath.Join(dir, path)
}

// read copies what an argument points to from the memory of the process.
func (c *Call) read(arg int, size uint32) ([]byte, error) {
	raw := make([]byte, size)
	if len(raw) == 0 {
		return nil, nil
	}
	local := unix.Iovec{Base: &raw[0]}
	local.SetLen(len(raw))
	remote := unix.RemoteIovec{Base: uintptr(c.raw.args[arg]), Len: len(raw)}
	n, err := unix.ProcessVMReadv(int(c.raw.thread), []unix.Iovec{local}, []unix.RemoteIovec{remote}, 0)
	return raw[:max(n, 0)], os.NewSyscallError("process_vm_readv", err)
}
