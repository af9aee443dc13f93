//go:build !linux

package seal

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os/exec"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// Only Linux has namespaces. Elsewhere no space opens, so nothing below openNamespace is called.

type (
	namespace struct{ resolver net.PacketConn }
	caller    struct{}
)

func openNamespace(*view.View, map[string]cover) (*namespace, error) {
	return nil, errors.New("only Linux has network namespaces")
}

func (*namespace) dial(context.Context, netip.AddrPort) (net.Conn, error) {
	return nil, errors.ErrUnsupported
}

func (*namespace) close()                 {}
func (*Space) start(*exec.Cmd) error      { return errors.ErrUnsupported }
func (*caller) accept() (net.Conn, error) { return nil, errors.ErrUnsupported }
func (*caller) join(netip.AddrPort) bool  { return false }
func (*caller) proceed()                  {}
func (*caller) refuse()                   {}
func (*caller) pid() int                  { return 0 }
func isBusy(int, int) bool                { return false }
func hasBackground(int, int) bool         { return false }

// IsBusy is false: only Linux shows whether a process group is at work.
func IsBusy(int) bool { return false }

// Processes lists none.
func (*Space) Processes() []int { return nil }
