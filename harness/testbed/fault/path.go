package fault

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/wire"
)

var (
	anyPath = []Target{Store, Database, Both}
	anyLink = []Target{Store, Database, Both, Redis}
)

// onPath makes the injector of a kind that changes the link of paths.
func onPath(link func(Spec) wire.Link) func(Spec, System) (Injector, error) {
	return func(s Spec, w System) (Injector, error) {
		paths, err := findPaths(s, w)
		return &pathInjector{link: link(s), paths: paths}, err
	}
}

func findPaths(s Spec, w System) (found []Path, err error) {
	for _, p := range w.Paths {
		if (s.On == Both && p.Target != Redis || s.On == p.Target) && (s.Replica == 0 || s.Replica == p.Replica) {
			found = append(found, p)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("nothing to strike: no %s path of replica %d", s.On, s.Replica)
	}
	return found, nil
}

// pathInjector applies a link to paths, and a clean one when it heals.
type pathInjector struct {
	link          wire.Link
	paths         []Path
	before, after int64
}

// Inject implements Injector. It returns when the link is in force on every path.
func (s *pathInjector) Inject(context.Context) error {
	if err := s.link.Validate(); err != nil {
		return err
	}
	s.before = s.total()
	for _, p := range s.paths {
		p.Route.Link().SetLink(s.link)
	}
	return nil
}

// Heal implements Injector.
func (s *pathInjector) Heal(context.Context) error {
	s.after = s.total()
	for _, p := range s.paths {
		p.Route.Link().SetLink(wire.Link{})
	}
	return nil
}

// Hits implements Injector: connections refused, reset or kept waiting, and chunks held or slowed, until healing began.
func (s *pathInjector) Hits() int64 { return s.after - s.before }

func (s *pathInjector) total() (n int64) {
	for _, p := range s.paths {
		stats := p.Route.Link().Stats()
		n += stats.Refused + stats.Reset + stats.Shaped
		if s.link.State == wire.Hang { // new connections are accepted and never answered
			n += stats.Accepted
		}
	}
	return n
}
