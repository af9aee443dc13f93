package testbed

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// Dialled says where the requests of a recorded command have gone in the sealed network.
type Dialled struct {
	Service   []int // the ports that lead to the service
	OwnServer bool  // some went to a server of its own
	Database  bool  // the command has connected to a database of the test
	// OwnStores are the kinds that it has started itself, by their titles. The error is nil if the test's store has
	// answered in their place.
	OwnStores map[string]error
}

// DialledByCommand follows Record.
func DialledByCommand(b *Testbed) Dialled {
	p := &b.commandPorts
	p.mu.Lock()
	defer p.mu.Unlock()
	return Dialled{slices.Sorted(maps.Keys(p.service)), p.ownServer, p.database.Load(), maps.Clone(p.ownStores)}
}

type commandPorts struct {
	mu        sync.Mutex
	service   map[int]bool
	ownServer bool
	ownStores map[string]error
	database  atomic.Bool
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

func (p *commandPorts) noteOwnStore(title string, notReplaced error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ownStores == nil {
		p.ownStores = map[string]error{}
	}
	p.ownStores[title] = cmp.Or(p.ownStores[title], notReplaced)
}
