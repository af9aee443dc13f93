package testbed

import (
	"maps"
	"slices"
	"sync"
)

// Dialled says where the requests of a recorded command have gone in the sealed network.
type Dialled struct {
	Service   []int // the ports that lead to the service
	OwnServer bool  // some went to a server of its own
}

// DialledByCommand follows Record.
func DialledByCommand(b *Testbed) Dialled {
	p := &b.commandPorts
	p.mu.Lock()
	defer p.mu.Unlock()
	return Dialled{slices.Sorted(maps.Keys(p.service)), p.ownServer}
}

type commandPorts struct {
	mu        sync.Mutex
	service   map[int]bool
	ownServer bool
}

func (p *commandPorts) noteService(port int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.service == nil {
		p.service = map[int]bool{}
	}
	p.service[port] = true
}

func (p *commandPorts) noteOwnServer(port int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ownServer = true
	delete(p.service, port)
}

func (p *commandPorts) leadsToService(port int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.service[port]
}
