package launch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// This file finds the port of a sealed server that ignores the one that it is told. A port for a debugger, for metrics
// or for a helper may be open long before the one for requests.

// portSearch is what one start has shown while only other ports were open.
type portSearch struct {
	of            *process.Process
	began, looked time.Time
	rested        time.Duration // a process that works may still be starting
	uses          map[int]portUse
}

// findPort sends the requests to the port that the process has opened in place of the given one.
func (e *enclosure) findPort(ctx context.Context, p *process.Process) error {
	ports := e.space.Ports()
	if len(ports) == 0 || slices.Contains(ports, e.space.Port()) {
		return nil
	}
	s := &e.search
	s.look(p)
	usual := cmp.Or(e.launcher.portWithin, portWithin)
	short, long := usual/20, 3*usual
	isNamed := slices.Contains(ports, e.spec.NamedPort)
	if isNamed && s.hasWaited(short) && e.useOf(ctx, e.spec.NamedPort) == forRequests {
		e.takePort(e.spec.NamedPort)
		return nil
	}
	if !s.hasWaited(usual) {
		return nil
	}
	ports = slices.DeleteFunc(ports, func(port int) bool { return e.useOf(ctx, port) == notForRequests })
	switch {
	case len(ports) > 1 && !slices.Contains(e.space.Ports(), e.given):
		return fmt.Errorf("the server listens on the ports %v, and not on port %d, which it got as %s; "+
			"write the one for requests as start.port, or in the URL of a curl line", ports, e.given, e.spec.PortEnv)
	case len(ports) == 1 && (s.uses[ports[0]] == forRequests || ports[0] == e.spec.NamedPort || s.hasWaited(long)):
		e.takePort(ports[0])
	}
	return nil
}

func (s *portSearch) look(p *process.Process) {
	now := time.Now()
	if s.of != p {
		*s = portSearch{of: p, began: now, looked: now, uses: map[int]portUse{}}
	}
	if !seal.IsBusy(p.PID()) {
		s.rested += now.Sub(s.looked)
	}
	s.looked = now
}

// hasWaited also becomes true for a process that never rests.
func (s *portSearch) hasWaited(rest time.Duration) bool {
	return s.rested >= rest || s.looked.Sub(s.began) >= readyWithin/2
}

// useOf asks each open port once.
func (e *enclosure) useOf(ctx context.Context, port int) portUse {
	if use, known := e.search.uses[port]; known {
		return use
	}
	if _, isSide := e.spec.SidePorts.Load(port); isSide || !e.space.Accepts(ctx, port) {
		return notForRequests
	}
	e.search.uses[port] = askPort(ctx, port, e.space.DialPort)
	return e.search.uses[port]
}

// takePort does nothing if the given port has been opened meanwhile.
func (e *enclosure) takePort(port int) {
	if !slices.Contains(e.space.Ports(), e.given) {
		e.space.SetPort(port)
		e.spec.Found.Store(int64(port))
	}
}

// noteReady keeps the other ports of a process that serves at the given one. No later start takes them, however slow.
func (e *enclosure) noteReady() {
	if e.space.Port() != e.given {
		return
	}
	for _, port := range e.space.Ports() {
		if port != e.given {
			e.spec.SidePorts.Store(port, true)
		}
	}
}
