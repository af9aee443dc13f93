package explore

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// ReadReplica is an address at which the service has only read, while it has written to the same store at another one.
type ReadReplica struct {
	Store   schedule.Store
	Address string
	// ReadsWork says that it has looked there for something that it has written. A store whose steps need an interpreter does not tell.
	ReadsWork bool
}

// addressUses has what the service has done at each address of its stores.
type addressUses struct {
	mu   sync.Mutex
	uses map[ReadReplica]*addressUse
}

type addressUse struct {
	wrote         bool
	read, written map[string]bool
}

func (a *addressUses) note(s *step.Step, o step.Outcome) {
	if s.Setup || s.Role != "" || s.Store == schedule.HTTP {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	at := ReadReplica{Store: s.Store, Address: s.Server}
	if a.uses == nil {
		a.uses = map[ReadReplica]*addressUse{}
	}
	if a.uses[at] == nil {
		a.uses[at] = &addressUse{read: map[string]bool{}, written: map[string]bool{}}
	}
	use, things := a.uses[at], a.uses[at].read
	if o.Wrote && !o.Perhaps || s.Writes && s.Interpreted == nil {
		use.wrote, things = true, use.written
	}
	const mostThings = 1 << 12 // each key of a store may be one
	for _, u := range s.Footprint.Uses {
		if len(things) < mostThings {
			things[u.Of] = true
		}
	}
}

// ReadReplicas lists them by the steps so far.
func (s *Stage) ReadReplicas() (replicas []ReadReplica) {
	a := &s.addresses
	a.mu.Lock()
	defer a.mu.Unlock()
	for at, use := range a.uses {
		hasPrimary := false
		for other, primary := range a.uses {
			if other.Store == at.Store && primary.wrote {
				hasPrimary = true
				at.ReadsWork = at.ReadsWork || slices.ContainsFunc(slices.Collect(maps.Keys(use.read)), func(of string) bool { return primary.written[of] })
			}
		}
		if hasPrimary && !use.wrote && at.Address != "" {
			replicas = append(replicas, at)
		}
	}
	slices.SortFunc(replicas, func(a, b ReadReplica) int { return strings.Compare(a.Address, b.Address) })
	return replicas
}
