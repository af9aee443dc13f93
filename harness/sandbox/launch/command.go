package launch

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// Command starts child processes on the network of this machine. Each gets a free port.
type Command struct {
	Redirector Redirector      // may be nil
	Watch      *netwatch.Watch // sees their connections; may be nil
	View       *view.View      // has their files; may be nil
	Copy       *view.Copy      // has their files where there is no view; may be nil
	Writable   func() []string // with Copy: further paths to which they may write
}

// Prepare implements Launcher.
func (l Command) Prepare(s Spec) Process {
	return newChild(s, func(port int) (site, error) {
		l.Watch.Own(loopback.Addr(port))
		return machine{l, s, port}, nil
	})
}

// Run implements Launcher.
func (l Command) Run(_ seal.Process, port int, cmd *exec.Cmd) error {
	l.Watch.Own(loopback.Addr(port))
	return process.RunWith(cmd, l.start)
}

func (l Command) start(cmd *exec.Cmd) error {
	if err := l.View.Enter(cmd); err != nil {
		return err
	}
	l.Copy.Enter(cmd)
	return l.Watch.Start(cmd, l.limitWrites)
}

func (l Command) limitWrites() error {
	if l.Copy == nil {
		return nil
	}
	return confine.LimitWrites(l.Copy.Writable(l.Writable()...))
}

// ErrFixedPort ends the error of a server that is not sealed, and ignores the port that it is told.
var ErrFixedPort = errors.New("a fixed port needs the sealed network")

// portWithin is how long a process may listen on other ports only, before it is taken not to know its own.
const portWithin = 10 * time.Second

// machine is the site of a process that is not sealed.
type machine struct {
	Command
	spec  Spec
	given int
}

func (m machine) port() int               { return m.given }
func (m machine) patience() time.Duration { return portWithin }
func (m machine) noteReady()              {}
func (m machine) isOld() bool             { return false }
func (m machine) close()                  {}

// plan takes no shortcut, because only the seal shows what a launcher does.
func (m machine) plan(context.Context, process.Spec) *shortcut.Start { return nil }

func (m machine) findPort(_ context.Context, p *process.Process) error {
	ports := process.OpenPorts(p.PID())
	if len(ports) == 0 || slices.Contains(ports, uint64(m.given)) {
		return nil
	}
	return fmt.Errorf("the server listens on port %d, and not on port %d, which it got as %s; "+
		"write {{port}} where the command names the port; %w", ports[0], m.given, m.spec.PortEnv, ErrFixedPort)
}
