package seal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/userns"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// answerSocket is the listener to which accepted dials of Unix sockets are led.
const answerSocket = "@idemstorm"

// namespace is the kernel's side of a space.
type namespace struct {
	holder   *userns.Holder
	resolver net.PacketConn

	accepting sync.Mutex // pairs a connect call with its accept, and guards tcp
	tcp       []standIn
	unix      net.Listener

	mu    sync.Mutex
	spare map[int][]int // TCP sockets, by family
}

// openNamespace starts a holder, which shows the given content in place of some files. The view may be nil.
func openNamespace(v *view.View, covers map[string]cover) (ns *namespace, err error) {
	var files []*os.File
	if v != nil {
		tree, err := v.Tree()
		if err != nil {
			return nil, err
		}
		defer tree.Close()
		files = append(files, tree)
	}
	ns = &namespace{spare: map[int][]int{}}
	if ns.holder, err = userns.Start(holderKind, newHolderInput(v != nil, covers), files...); err != nil {
		return nil, err
	}
	if err = ns.listen(); err == nil {
		err = ns.checkAccess()
	}
	if err != nil {
		ns.close()
		return nil, err
	}
	return ns, nil
}

// adopt turns a descriptor into a connection or a listener, and closes it.
func adopt[T any](fd int, convert func(*os.File) (T, error)) (T, error) {
	file := os.NewFile(uintptr(fd), "socket")
	defer file.Close()
	return convert(file)
}

// listen opens the resolver and the listeners. The owner of a namespace may bind its low ports.
func (ns *namespace) listen() error {
	fd, err := ns.bound(unix.AF_INET, unix.SOCK_DGRAM, &unix.SockaddrInet4{Addr: localhost.As4(), Port: 53})
	if err == nil {
		ns.resolver, err = adopt(fd, net.FilePacketConn)
	}
	if err == nil {
		fd, err = ns.bound(unix.AF_UNIX, unix.SOCK_STREAM, &unix.SockaddrUnix{Name: answerSocket})
	}
	if err == nil {
		ns.unix, err = adopt(fd, net.FileListener)
	}
	return err
}

func (ns *namespace) bound(family, kind int, at unix.Sockaddr) (int, error) {
	fds, err := ns.sockets(family, kind, 1)
	if err != nil {
		return -1, err
	}
	if err = unix.Bind(fds[0], at); err == nil && kind == unix.SOCK_STREAM {
		err = unix.Listen(fds[0], unix.SOMAXCONN)
	}
	if err != nil {
		return -1, errors.Join(fmt.Errorf("listen in a user namespace: %w", err), unix.Close(fds[0]))
	}
	return fds[0], nil
}

// checkAccess fails if this program may not take the sockets of the processes inside.
func (ns *namespace) checkAccess() error {
	holder, err := unix.PidfdOpen(ns.holder.PID(), 0)
	if err == nil {
		defer unix.Close(holder)
		var fd int
		if fd, err = unix.PidfdGetfd(holder, userns.Channel, 0); err == nil {
			return unix.Close(fd)
		}
	}
	return fmt.Errorf("this system allows no pidfd_getfd (%w)", err)
}

// sockets gets at least one socket from the holder.
func (ns *namespace) sockets(family, kind, count int) ([]int, error) {
	return ns.holder.Ask([]byte{uint8(family), uint8(kind), uint8(count)}, count)
}

// socketsAtOnce is how many sockets the holder makes in advance, so that few connections wait for it.
const socketsAtOnce = 32

func (ns *namespace) socket(family int) (fd int, err error) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	spare := ns.spare[family]
	if len(spare) == 0 {
		if spare, err = ns.sockets(family, unix.SOCK_STREAM, socketsAtOnce); err != nil {
			return -1, err
		}
	}
	ns.spare[family] = spare[1:]
	return spare[0], nil
}

func sockaddr(to netip.AddrPort) (family int, addr unix.Sockaddr) {
	if to.Addr().Is4() {
		return unix.AF_INET, &unix.SockaddrInet4{Addr: to.Addr().As4(), Port: int(to.Port())}
	}
	return unix.AF_INET6, &unix.SockaddrInet6{Addr: to.Addr().As16(), Port: int(to.Port())}
}

func (ns *namespace) dial(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
	family, addr := sockaddr(to)
	fd, err := ns.socket(family)
	if err != nil {
		return nil, err
	}
	return adopt(fd, func(socket *os.File) (net.Conn, error) {
		if err := connect(ctx, socket, addr); err != nil {
			return nil, err
		}
		return net.FileConn(socket)
	})
}

// connect connects a socket that does not block, and waits for the result.
func connect(ctx context.Context, socket *os.File, to unix.Sockaddr) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = socket.SetWriteDeadline(time.Unix(1, 0)) })() // it may be closed by then
	gaveUp := raw.Write(func(fd uintptr) (done bool) {
		if err = unix.Connect(int(fd), to); err == unix.EINPROGRESS { // on loopback, the result is usually there at once
			err = unix.Connect(int(fd), to)
		}
		return err != unix.EALREADY
	})
	if gaveUp != nil {
		return cmp.Or(ctx.Err(), gaveUp)
	}
	return os.NewSyscallError("connect", err)
}

func (ns *namespace) close() {
	// Nothing was written that an error could lose.
	for _, socket := range []interface{ Close() error }{ns.resolver, ns.unix} {
		if socket != nil {
			_ = socket.Close()
		}
	}
	ns.closeStandIns()
	ns.mu.Lock()
	defer ns.mu.Unlock()
	for _, fds := range ns.spare {
		for _, fd := range fds {
			_ = unix.Close(fd)
		}
	}
	clear(ns.spare)
	ns.holder.Close()
}
