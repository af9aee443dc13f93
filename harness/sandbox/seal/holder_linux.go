package seal

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/userns"
)

// holderKind sets up the network of a space, and makes sockets there.
var holderKind = userns.Kind{
	Name: "idemstorm-seal", Network: true, Rights: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_SYS_CHROOT},
}

func init() { userns.Serve(holderKind, setUp, makeSockets) }

type holderInput struct {
	HasView bool // the first file is the tree of a view
	Covers  []cover
	Files   map[string]int // to cover, with the index of the cover; many have the same certificates
}

func newHolderInput(hasView bool, covers map[string]cover) holderInput {
	input := holderInput{HasView: hasView, Files: map[string]int{}}
	for path, c := range covers {
		at := slices.IndexFunc(input.Covers, func(other cover) bool { return other.Link == c.Link && bytes.Equal(other.Content, c.Content) })
		if at < 0 {
			at, input.Covers = len(input.Covers), append(input.Covers, c)
		}
		input.Files[path] = at
	}
	return input
}

// makeSockets answers a request of three bytes: the family, the type and the number.
func makeSockets(request []byte) (fds []int, err error) {
	for len(fds) < int(request[2]) {
		fd, err := unix.Socket(int(request[0]), int(request[1])|unix.SOCK_NONBLOCK, 0)
		if err != nil {
			return fds, err
		}
		fds = append(fds, fd)
	}
	return fds, nil
}

// enterView mounts a view over the root. A process that enters the namespace later gets the topmost mount as its root.
func enterView() error {
	const tree = userns.FirstFile
	defer unix.Close(tree)
	if err := unix.MoveMount(tree, "", unix.AT_FDCWD, "/", unix.MOVE_MOUNT_F_EMPTY_PATH); err != nil {
		return err
	}
	return cmp.Or(unix.Fchdir(tree), unix.Chroot("."))
}

// setUp prepares the network and the files.
func setUp(input holderInput) error {
	files := input.Files
	// The covers are made in the real temporary folder, which a view may show read-only.
	temp, err := os.OpenFile(os.TempDir(), unix.O_PATH, 0)
	if err != nil {
		return fmt.Errorf("the temporary folder cannot be used (%w)", err)
	}
	defer temp.Close()
	if input.HasView {
		if err := enterView(); err != nil {
			return fmt.Errorf("a user namespace may not mount the view of the files here (%w)", err)
		}
	}
	if err := setUpLoopback(); err != nil {
		return fmt.Errorf("a user namespace may not have a network here (%w)", err)
	}
	// A container may keep this file read-only. Then only root can listen on port 80, as outside.
	_ = os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0)
	// The mounts of a new user namespace pass nothing back to the machine.
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if err := input.Covers[files[path]].mount(path, fmt.Sprint("/proc/self/fd/", temp.Fd())); err != nil {
			return fmt.Errorf("a user namespace may not mount over %s here (%w)", path, err)
		}
	}
	return nil
}

// mount leaves nothing behind: a mount keeps a file that has lost its name.
func (c cover) mount(path, temp string) error {
	if _, err := os.Stat(path); err != nil {
		return nil // the service cannot read it either
	}
	if c.Link != "" {
		return mountLink(path, c.Link, temp)
	}
	file, err := os.CreateTemp(temp, "idemstorm-cover-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(c.Content)
	if err := errors.Join(err, file.Chmod(0o444), file.Close()); err != nil {
		return err
	}
	return unix.Mount(file.Name(), path, "", unix.MS_BIND, "")
}

// mountLink mounts a symbolic link itself, which mount(2) would follow.
func mountLink(path, to, temp string) error {
	dir, err := os.MkdirTemp(temp, "idemstorm-cover-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.Symlink(to, dir+"/link"); err != nil {
		return err
	}
	link, err := unix.OpenTree(unix.AT_FDCWD, dir+"/link", unix.OPEN_TREE_CLONE|unix.AT_SYMLINK_NOFOLLOW)
	if err != nil {
		return err
	}
	defer unix.Close(link)
	return unix.MoveMount(link, "", unix.AT_FDCWD, path, unix.MOVE_MOUNT_F_EMPTY_PATH)
}

// setUpLoopback brings the only interface up, and makes every IPv4 address one of its own. Programs that look for a route
// or for an address beside 127.0.0.1 then find one.
func setUpLoopback() error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW, unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	const index = 1 // of lo
	up := unix.IfInfomsg{Index: index, Flags: unix.IFF_UP, Change: unix.IFF_UP}
	address := struct {
		unix.IfAddrmsg
		unix.RtAttr
		Local [4]byte
	}{
		unix.IfAddrmsg{Family: unix.AF_INET, Prefixlen: 32, Index: index},
		unix.RtAttr{Len: 8, Type: unix.IFA_LOCAL},
		ownAddress.As4(),
	}
	route := struct {
		unix.RtMsg
		unix.RtAttr
		Interface uint32
	}{
		unix.RtMsg{
			Family: unix.AF_INET, Table: unix.RT_TABLE_LOCAL, Protocol: unix.RTPROT_BOOT, Scope: unix.RT_SCOPE_HOST, Type: unix.RTN_LOCAL,
		},
		unix.RtAttr{Len: 8, Type: unix.RTA_OIF},
		index,
	}
	return cmp.Or(
		configure(fd, unix.RTM_NEWLINK, 0, up),
		configure(fd, unix.RTM_NEWADDR, unix.NLM_F_CREATE, address),
		configure(fd, unix.RTM_NEWROUTE, unix.NLM_F_CREATE, route),
	)
}

// configure sends a message of rtnetlink(7), and reads its acknowledgement.
func configure(fd int, kind, flags uint16, body any) error {
	header := unix.NlMsghdr{
		Len: uint32(unix.SizeofNlMsghdr + binary.Size(body)), Type: kind, Flags: flags | unix.NLM_F_REQUEST | unix.NLM_F_ACK,
	}
	message, _ := binary.Append(nil, binary.NativeEndian, header) // its size is fixed
	message, err := binary.Append(message, binary.NativeEndian, body)
	if err == nil {
		_, err = unix.Write(fd, message)
	}
	answer := make([]byte, 1024)
	if err == nil {
		_, err = unix.Read(fd, answer)
	}
	if errno := -int32(binary.NativeEndian.Uint32(answer[unix.SizeofNlMsghdr:])); errno != 0 {
		return unix.Errno(errno)
	}
	return err
}
