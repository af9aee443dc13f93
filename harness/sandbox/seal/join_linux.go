package seal

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// join replaces the process's socket by one of this machine that is connected to a listener of the test. The bytes then
// take the same way as without a seal. It reports whether it has answered the call.
func (c *caller) join(to netip.AddrPort) (answered bool) {
	if !c.to.IsValid() || c.to.Addr().Is4() && !to.Addr().Is4() {
		return false
	}
	if !c.to.Addr().Is4() {
		to = netip.AddrPortFrom(netip.AddrFrom16(to.Addr().As16()), to.Port())
	}
	flags, replaceable := c.describe()
	if !replaceable {
		return false
	}
	family, addr := sockaddr(to)
	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return false
	}
	socket := os.NewFile(uintptr(fd), "socket")
	defer socket.Close()
	copyOptions(fd, c.fd)
	ctx, cancel := context.WithTimeout(c.ctx, forwardWithin)
	defer cancel()
	if connect(ctx, socket, addr) != nil {
		c.refuse()
		return true
	}
	if unix.SetNonblock(fd, flags&unix.O_NONBLOCK != 0) != nil || c.call.Replace(fd, flags&unix.O_CLOEXEC != 0) != nil {
		return false
	}
	_ = socket.Close() // the process has its copy
	c.end(0)
	return true
}

var flagsLine = regexp.MustCompile(`(?m)^flags:\s*([0-7]+)$`)

// describe returns the flags of the process's descriptor. A socket cannot be replaced if the process has another
// descriptor for it, or has added it to an epoll set, as Netty and nginx do before they connect.
func (c *caller) describe() (flags int64, replaceable bool) {
	folder := fmt.Sprintf("/proc/%d/", c.pid())
	own := strconv.Itoa(c.call.FD())
	info, _ := os.ReadFile(folder + "fdinfo/" + own) // then there are no flags
	socket, _ := os.Readlink(folder + "fd/" + own)
	entries, err := os.ReadDir(folder + "fd")
	found := flagsLine.FindSubmatch(info)
	if err != nil || found == nil {
		return 0, false
	}
	inode, _ := strconv.ParseUint(strings.Trim(socket, "socket:[]"), 10, 64)
	for _, entry := range entries {
		switch link, _ := os.Readlink(folder + "fd/" + entry.Name()); {
		case link == socket && entry.Name() != own:
			return 0, false
		case link == "anon_inode:[eventpoll]":
			if set, _ := os.ReadFile(folder + "fdinfo/" + entry.Name()); strings.Contains(string(set), fmt.Sprintf(" ino:%x ", inode)) {
				return 0, false
			}
		}
	}
	flags, err = strconv.ParseInt(string(found[1]), 8, 64)
	return flags, err == nil
}

// copyOptions copies what clients set before they connect. An option that fails keeps its default.
func copyOptions(to, from int) {
	for _, o := range [][2]int{
		{unix.IPPROTO_TCP, unix.TCP_NODELAY},
		{unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT},
		{unix.SOL_SOCKET, unix.SO_KEEPALIVE},
		{unix.IPPROTO_TCP, unix.TCP_KEEPIDLE},
		{unix.IPPROTO_TCP, unix.TCP_KEEPINTVL},
		{unix.IPPROTO_TCP, unix.TCP_KEEPCNT},
	} {
		if value, err := unix.GetsockoptInt(from, o[0], o[1]); err == nil {
			_ = unix.SetsockoptInt(to, o[0], o[1], value)
		}
	}
	for _, option := range []int{unix.SO_RCVTIMEO, unix.SO_SNDTIMEO} {
		if value, err := unix.GetsockoptTimeval(from, unix.SOL_SOCKET, option); err == nil {
			_ = unix.SetsockoptTimeval(to, unix.SOL_SOCKET, option, value)
		}
	}
	if value, err := unix.GetsockoptLinger(from, unix.SOL_SOCKET, unix.SO_LINGER); err == nil {
		_ = unix.SetsockoptLinger(to, unix.SOL_SOCKET, unix.SO_LINGER, value)
	}
}
