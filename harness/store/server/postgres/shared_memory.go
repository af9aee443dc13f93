package postgres

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// sharedMemoryLine is the line of postmaster.pid, counted from zero, with the key and
// the id of the server's System V shared memory.
const sharedMemoryLine = 6

// removeSharedMemory removes the shared memory that a killed server leaves in the
// kernel. It is small, but the number of segments on a machine is limited. A server that
// ended in good order has removed its pid file and the segment.
func removeSharedMemory(data string) {
	id, ok := sharedMemoryID(filepath.Join(data, "postmaster.pid"))
	if !ok {
		return
	}
	var segment unix.SysvShmDesc
	if _, err := unix.SysvShmCtl(id, unix.IPC_STAT, &segment); err != nil || segment.Nattch > 0 {
		return // it is gone, or the id belongs to another program by now
	}
	_, _ = unix.SysvShmCtl(id, unix.IPC_RMID, nil)
}

// sharedMemoryID reads the id from the pid file that a killed server leaves.
func sharedMemoryID(pidFile string) (id int, ok bool) {
	content, err := os.ReadFile(pidFile)
	if err != nil {
		return 0, false
	}
	lines := strings.Split(string(content), "\n")
	if len(lines) <= sharedMemoryLine {
		return 0, false
	}
	words := strings.Fields(lines[sharedMemoryLine])
	if len(words) != 2 {
		return 0, false
	}
	id, err = strconv.Atoi(words[1])
	return id, err == nil
}
