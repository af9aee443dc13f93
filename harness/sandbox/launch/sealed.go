package launch

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
)

// Sealed starts each child process in a network of its own. So all replicas may listen on the same port.
type Sealed struct {
	Network *seal.Network
	Watch   *netwatch.Watch // of the network

	portWithin time.Duration // 0 is the constant of that name
}

// Prepare implements Launcher.
func (l *Sealed) Prepare(s Spec) Process {
	if s.Role == seal.Store {
		return Command{Watch: l.Watch, View: l.Network.View}.Prepare(s)
	}
	if s.Found == nil {
		s.Found = new(atomic.Int64)
	}
	if s.SidePorts == nil {
		s.SidePorts = new(sync.Map)
	}
	return newChild(s, func(port int) (site, error) {
		here := &enclosure{launcher: l, spec: s, given: port}
		if s.Role == seal.Server {
			here.given = cmp.Or(int(s.Found.Load()), s.Port, port)
		}
		var err error
		if here.space, err = l.Network.Open(s.Process, here.given); err != nil {
			return nil, fmt.Errorf("seal %s: %w", s.Label, err)
		}
		if err := here.space.Publish(loopback.Addr(port)); err != nil {
			here.close()
			return nil, err
		}
		l.Watch.Own(loopback.Addr(port))
		return here, nil
	})
}

// Run implements Launcher.
func (l *Sealed) Run(who seal.Process, port int, cmd *exec.Cmd) error {
	space, err := l.Network.Open(who, port)
	if err != nil {
		return fmt.Errorf("seal it: %w", err)
	}
	defer space.Close()
	return process.RunWith(cmd, space.Start)
}

// enclosure is the site of a sealed process.
type enclosure struct {
	launcher *Sealed
	spec     Spec
	space    *seal.Space
	given    int
	search   portSearch
}

func (e *enclosure) port() int                 { return e.given }
func (e *enclosure) start(cmd *exec.Cmd) error { return e.space.Start(cmd) }
func (e *enclosure) patience() time.Duration   { return lookForPortEvery }
func (e *enclosure) isOld() bool               { return e.space.HasOldView() }
func (e *enclosure) close()                    { e.space.Close() }

func (e *enclosure) plan(ctx context.Context, program process.Spec) *shortcut.Start {
	return shortcut.In(ctx).Plan(e.spec.Kind, e.space, e.space.View(), program, e.given)
}

const lookForPortEvery = 100 * time.Millisecond
