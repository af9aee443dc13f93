package store

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// NoteServer notes that a store answers in place of a server that the service has dialled.
func (s *Set) NoteServer(to *Named, server string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.servers == nil {
		s.servers = map[*Named][]string{}
	}
	if !slices.Contains(s.servers[to], server) {
		s.servers[to] = append(s.servers[to], server)
	}
}

// ServersOf lists the servers in whose place a store has answered.
func (s *Set) ServersOf(n *Named) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.servers[n])
}

// Assumed names each store that answers in place of several servers.
func (s *Set) Assumed() (lines []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.stores {
		servers := slices.Sorted(slices.Values(s.servers[n]))
		if _, isBroker := n.Store.(Broker); len(servers) < 2 || isBroker {
			continue
		}
		lines = append(lines, fmt.Sprintf("%s are one %s", strings.Join(servers, " and "), n.Driver.Title))
	}
	return lines
}

// Keyed is a Store that can show whether the service takes it for a replica of another one.
type Keyed interface {
	// OnlyRead lists some keys that the service has looked up. It lists none if the service has also written.
	OnlyRead(context.Context) []string
	// HasAny reports whether one of the keys exists.
	HasAny(ctx context.Context, keys []string) bool
}

// ReadReplica is a server to which the service never writes, and at which it looks for keys that it has written elsewhere.
type ReadReplica struct {
	Server string
	Of     string // a server, or the name of a store that the service has not dialled
	Driver Driver
}

// Replicas finds the servers whose empty stores hide from the service what it has written.
func (s *Set) Replicas(ctx context.Context) (found []ReadReplica) {
	s.mu.Lock()
	stores, servers := slices.Clone(s.stores), maps.Clone(s.servers)
	s.mu.Unlock()
	for _, n := range stores {
		asked, is := n.Store.(Keyed)
		if !is || len(servers[n]) == 0 {
			continue
		}
		keys := asked.OnlyRead(ctx)
		at := slices.IndexFunc(stores, func(other *Named) bool {
			written, is := other.Store.(Keyed)
			return is && other != n && len(keys) > 0 && written.HasAny(ctx, keys)
		})
		if at < 0 {
			continue
		}
		of := stores[at].Name
		if dialled := servers[stores[at]]; len(dialled) > 0 {
			of = dialled[0]
		}
		found = append(found, ReadReplica{servers[n][0], of, n.Driver})
	}
	return found
}
