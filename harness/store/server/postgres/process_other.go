//go:build !linux

package postgres

import (
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// processAttributes puts a child into its own process group, so that Ctrl-C reaches this
// program first. Here only the watchdog ends the child with this program.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true}
}

// children lists the processes whose parent is pid.
func children(pid int) ([]int, error) {
	listing, err := exec.Command("pgrep", "-P", strconv.Itoa(pid)).Output()
	var status *exec.ExitError
	if err != nil && (!errors.As(err, &status) || status.ExitCode() != 1) {
		return nil, err
	}
	var found []int
	for word := range strings.FieldsSeq(string(listing)) {
		if child, err := strconv.Atoi(word); err == nil {
			found = append(found, child)
		}
	}
	return found, nil
}

// hasStopped reports whether the process is stopped or has ended.
func hasStopped(pid int) bool {
	state, err := exec.Command("ps", "-o", "state=", "-p", strconv.Itoa(pid)).Output()
	return err != nil || strings.ContainsAny(strings.TrimSpace(string(state)), "TZ")
}
