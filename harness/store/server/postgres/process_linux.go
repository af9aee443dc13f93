package postgres

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// processAttributes puts a child into its own process group, so that Ctrl-C reaches this
// program first. The kernel ends the child with this program. It sends SIGQUIT and not
// SIGKILL, so that the postmaster ends its children.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGQUIT}
}

// children lists the processes whose parent is pid.
func children(pid int) ([]int, error) {
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		return nil, err
	}
	var found []int
	for _, path := range stats {
		child, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if _, parent := readProcessState(child); parent == pid {
			found = append(found, child)
		}
	}
	return found, nil
}

// hasStopped reports whether the process is stopped or has ended.
func hasStopped(pid int) bool {
	state, _ := readProcessState(pid)
	return state == 'T' || state == 't' || state == 'Z' || state == 0
}

// readProcessState reads a process's state letter and parent. Both are 0 if it has ended.
func readProcessState(pid int) (state byte, parent int) {
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, 0
	}
	// The command's name is in parentheses and may hold spaces and parentheses itself.
	fields := bytes.Fields(line[bytes.LastIndexByte(line, ')')+1:])
	if len(fields) < 2 {
		return 0, 0
	}
	parent, _ = strconv.Atoi(string(fields[1]))
	return fields[0][0], parent
}
