package seal

import (
	"maps"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// Written is what the servers and the companions have done to one path.
type Written struct {
	By    int // the process of the last call
	Calls int // that were about to create, change or remove it
}

// files says which view each process has, and what they write in the shared one.
type files struct {
	mu      sync.Mutex
	own     map[Process]*view.View
	written map[string]Written
}

// SetView gives the later spaces of a process a view of their own; nil gives them Network.View again.
func (n *Network) SetView(who Process, v *view.View) {
	n.files.mu.Lock()
	defer n.files.mu.Unlock()
	n.files.own[who] = v
}

func (n *Network) viewOf(who Process) *view.View {
	n.files.mu.Lock()
	defer n.files.mu.Unlock()
	if own := n.files.own[who]; own != nil {
		return own
	}
	return n.View
}

// Written lists the writes in Network.View by their paths. complete is false if there were too many.
func (n *Network) Written() (_ map[string]Written, complete bool) {
	n.files.mu.Lock()
	defer n.files.mu.Unlock()
	return maps.Clone(n.files.written), len(n.files.written) < mostWrites
}

// View has the files that the processes of the space see. It may be nil.
func (s *Space) View() *view.View { return s.view }

// HasOldView reports whether SetView has given its process another one.
func (s *Space) HasOldView() bool { return s.view != s.network.viewOf(s.who) }

func (s *Space) noteWrite(pid int, path string) {
	if s.who.Role == Command || s.view != s.network.View {
		return
	}
	f := &s.network.files
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.written) < mostWrites {
		f.written[path] = Written{By: pid, Calls: f.written[path].Calls + 1}
	}
}
