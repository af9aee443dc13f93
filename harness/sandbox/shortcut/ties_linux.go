package shortcut

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// isTiedTo reports whether a process may have a pipe, a socket or an open file from those above it.
func isTiedTo(pid int, above []int) bool {
	entries, err := os.ReadDir(inProc(pid, "fd"))
	theirs, ours := openIn(above...), openIn(os.Getpid()) // each command inherits what this program was given
	log, _ := os.Readlink(inProc(pid, "fd/1"))            // a descriptor that was closed meanwhile leads nowhere
	return err != nil || slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		fd, _ := strconv.Atoi(e.Name())
		to, _ := os.Readlink(inProc(pid, "fd/"+e.Name()))
		if to == "" || to == log || slices.Contains(ours, to) || strings.HasPrefix(to, "anon_inode:") || isDevice(to) {
			return false
		}
		return slices.Contains(theirs, to) || strings.HasPrefix(to, "socket:") && slices.Contains(above, peerOf(pid, fd))
	})
}

// isDevice is true for /dev/null, and false for a file below /dev/shm.
func isDevice(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&os.ModeDevice != 0
}

// peerOf is the process that has made the other end of a Unix socket; 0 for none.
func peerOf(pid, fd int) int {
	process, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return 0
	}
	defer unix.Close(process)
	socket, err := unix.PidfdGetfd(process, fd, 0)
	if err != nil {
		return 0
	}
	defer unix.Close(socket)
	peer, err := unix.GetsockoptUcred(socket, unix.SOL_SOCKET, unix.SO_PEERCRED)
	if err != nil {
		return 0
	}
	return int(peer.Pid)
}
