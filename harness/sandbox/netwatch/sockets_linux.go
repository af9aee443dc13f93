package netwatch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// The messages of sock_diag(7), from linux/inet_diag.h.
type (
	diagID struct {
		SourcePort, DestinationPort [2]byte
		Source, Destination         [16]byte
		Interface                   uint32
		Cookie                      [2]uint32
	}
	diagRequest struct {
		Header                          unix.NlMsghdr
		Family, Protocol, Extensions, _ uint8
		States                          uint32
		ID                              diagID
	}
	diagAnswer struct {
		Family, State, Timer, Retransmits   uint8
		ID                                  diagID
		Expires, Unread, Unsent, UID, Inode uint32
	}
)

const (
	diagInfo = 2 // INET_DIAG_INFO, whose value is a struct tcp_info

	listening = 1 << unix.BPF_TCP_LISTEN
	connected = 1<<unix.BPF_TCP_ESTABLISHED | 1<<unix.BPF_TCP_SYN_SENT | 1<<unix.BPF_TCP_CLOSE_WAIT |
		1<<unix.BPF_TCP_FIN_WAIT1 | 1<<unix.BPF_TCP_FIN_WAIT2
)

// eachSocket visits the TCP sockets of this machine that are in some states. It needs no privilege.
func eachSocket(states uint32, visit func(s diagAnswer, attributes []byte)) error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	request := diagRequest{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, Extensions: 1 << (diagInfo - 1), States: states}
	request.Header = unix.NlMsghdr{
		Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST | unix.NLM_F_DUMP,
	}
	if err := dump(fd, request, visit); err != nil {
		return err
	}
	request.Family = unix.AF_INET6
	_ = dump(fd, request, visit) // fails without IPv6
	return nil
}

func dump(fd int, request diagRequest, visit func(diagAnswer, []byte)) error {
	if err := binary.Write(netlinkWriter(fd), binary.NativeEndian, request); err != nil {
		return err
	}
	for buffer := make([]byte, 32<<10); ; {
		n, err := unix.Read(fd, buffer)
		if err != nil {
			return err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:n])
		if err != nil {
			return err
		}
		for _, m := range messages {
			var s diagAnswer
			size, err := binary.Decode(m.Data, binary.NativeEndian, &s)
			switch {
			case m.Header.Type == unix.NLMSG_DONE && strings.Trim(string(m.Data), "\x00") == "":
				return nil
			case m.Header.Type != unix.SOCK_DIAG_BY_FAMILY || err != nil:
				return errors.New("the kernel does not list its sockets")
			}
			visit(s, m.Data[size:])
		}
	}
}

type netlinkWriter int

func (fd netlinkWriter) Write(p []byte) (int, error) { return unix.Write(int(fd), p) }

// bytesSent is how much each TCP connection has sent, by its inode. Retransmissions and keep-alives do not count.
func bytesSent() (map[uint64]uint64, error) {
	sent := map[uint64]uint64{}
	return sent, eachSocket(connected, func(s diagAnswer, attributes []byte) {
		for len(attributes) >= unix.SizeofRtAttr {
			size, kind := int(binary.NativeEndian.Uint16(attributes)), binary.NativeEndian.Uint16(attributes[2:])
			if size < unix.SizeofRtAttr || size > len(attributes) {
				return
			}
			if kind == diagInfo {
				var info unix.TCPInfo
				copy(unsafe.Slice((*byte)(unsafe.Pointer(&info)), unsafe.Sizeof(info)), attributes[unix.SizeofRtAttr:size])
				sent[uint64(s.Inode)] = info.Bytes_sent - info.Bytes_retrans
			}
			attributes = attributes[min(len(attributes), (size+3)&^3):]
		}
	})
}

// findListener finds the socket that accepts connections to an address of this machine.
func findListener(addr string) (l listener, found bool) {
	if _, err := netip.ParseAddrPort(addr); err != nil {
		return findUnixListener(addr)
	}
	err := eachSocket(listening, func(s diagAnswer, _ []byte) {
		ip := netip.AddrFrom16(s.ID.Source)
		if s.Family == unix.AF_INET {
			ip = netip.AddrFrom4([4]byte(s.ID.Source[:4]))
		}
		if accepts(netip.AddrPortFrom(ip, binary.BigEndian.Uint16(s.ID.SourcePort[:])), addr) {
			l, found = listener{uint64(s.Inode), s.UID}, true
		}
	})
	if err == nil {
		return l, found
	}
	lines, _ := process.Sockets(os.Getpid()) // much slower
	for _, line := range lines {
		if line.St == process.TCPListening && accepts(addrPort(line.LocalAddr, line.LocalPort), addr) {
			return listener{line.Inode, uint32(line.UID)}, true
		}
	}
	return l, false
}

func findUnixListener(path string) (l listener, found bool) {
	file, err := os.Stat(path)
	if err != nil && !strings.HasPrefix(path, "@") {
		return l, false
	}
	if err == nil {
		l.uid = file.Sys().(*syscall.Stat_t).Uid
	}
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return l, true
	}
	table, err := fs.NetUNIX()
	if err != nil {
		return l, true
	}
	for _, row := range table.Rows {
		if row.Flags == 0 || filepath.Base(row.Path) != filepath.Base(path) { // only listeners have flags
			continue
		}
		if bound, err := os.Stat(row.Path); row.Path == path || err == nil && os.SameFile(bound, file) {
			return listener{row.Inode, l.uid}, true
		} else if !filepath.IsAbs(row.Path) { // its process has another working directory
			l.inode = row.Inode
		}
	}
	return l, file != nil // the listener may be in a container
}

// program is the name of the process that listens. That of another user cannot be seen, but servers such as PostgreSQL
// have a user of their own.
func (l listener) program() string {
	if name := process.NameOfHolder(l.inode); name != "" {
		return name
	}
	if owner, err := user.LookupId(strconv.Itoa(int(l.uid))); err == nil && l.uid != 0 && int(l.uid) != os.Getuid() {
		return owner.Username
	}
	return ""
}

// inodeOf is the inode of the socket that a descriptor in /proc stands for.
func inodeOf(link string) (inode uint64, err error) {
	name, err := os.Readlink(link)
	if err == nil {
		_, err = fmt.Sscanf(name, "socket:[%d]", &inode)
	}
	return inode, err
}

func isOpen(link string, inode uint64) bool {
	now, err := inodeOf(link)
	return err == nil && now == inode
}

func socketsOf(groups []int) (list []tcpSocket) {
	lines, held := process.Sockets(groups...)
	for _, line := range lines {
		if held(line.Inode) {
			local, remote := addrPort(line.LocalAddr, line.LocalPort), addrPort(line.RemAddr, line.RemPort)
			list = append(list, tcpSocket{line.Inode, local, remote, line.St == process.TCPListening})
		}
	}
	return list
}

func addrPort(ip []byte, port uint64) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(ip) // it has 4 or 16 bytes
	return netip.AddrPortFrom(addr, uint16(port))
}
