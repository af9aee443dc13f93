//go:build !linux

package netwatch

import (
	"context"
	"errors"
	"net/netip"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// CanRefuse says whether this system lets a watch refuse connections.
func CanRefuse() bool { return false }

type traps struct{}

func (*traps) close() {}

func (*Watch) startTrapped(*exec.Cmd, func() error) error {
	if _, err := exec.LookPath("lsof"); err != nil {
		return untrapped("lsof is not installed")
	}
	return untrapped(runtime.GOOS + " shows only open connections")
}

func socketsOf(groups []int) (list []tcpSocket) {
	var ids []string
	for _, group := range groups {
		ids = append(ids, strconv.Itoa(group))
	}
	for _, sockets := range lsof("-iTCP", "-g", strings.Join(ids, ",")) {
		list = append(list, sockets...)
	}
	return list
}

// findListener gives the id of the process in place of an inode.
func findListener(addr string) (listener, bool) {
	for pid, sockets := range lsof("-iTCP", "-sTCP:LISTEN") {
		for _, s := range sockets {
			if accepts(s.local, addr) {
				return listener{inode: uint64(pid)}, true
			}
		}
	}
	return listener{}, false
}

func (l listener) program() string {
	out, _ := exec.Command("ps", "-o", "ucomm=", "-p", strconv.FormatUint(l.inode, 10)).Output() // it may have ended
	return strings.TrimSuffix(filepath.Base(strings.TrimSpace(string(out))), ".")
}

func bytesSent() (map[uint64]uint64, error) { return nil, errors.ErrUnsupported }

func isOpen(string, uint64) bool { return false }

func processes() map[int]running { return parseLsofProcesses(runLsof("-FpRcn", "-d", "cwd")) }

func listenersOf(pid int) (list []netip.AddrPort) {
	for _, s := range lsof("-iTCP", "-sTCP:LISTEN", "-p", strconv.Itoa(pid))[pid] {
		list = append(list, s.local)
	}
	return list
}

const lsofWithin = 10 * time.Second

// lsof lists the TCP sockets that some options select, by the id of a process that holds them.
func lsof(options ...string) map[int][]tcpSocket { return parseLsof(runLsof("-Fpn", options...)) }

func runLsof(fields string, options ...string) string {
	ctx, cancel := context.WithTimeout(context.Background(), lsofWithin)
	defer cancel()
	// It also fails if it finds nothing. Blind says that connections may be missed.
	out, _ := exec.CommandContext(ctx, "lsof", append([]string{"-nPw", fields, "-a"}, options...)...).Output()
	return string(out)
}
