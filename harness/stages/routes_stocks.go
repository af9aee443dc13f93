package stages

import (
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
)

// stocks gathers what a file and its whole recording say about the numbers that a route moves.
func (r *route) stocks(of target.Target, all []*route) probe.Stocks {
	s := probe.Stocks{MayRepeat: r.In(of.MayRepeat), MustNotRepeat: r.In(of.MustNotRepeat)}
	for _, other := range all {
		if r.kept == nil || other.kept == nil {
			continue
		}
		s.Counted = append(s.Counted, other.kept.Counts()...)
		if other != r && other.kept.IsSameOperation(r.kept) && other.NotTested == "" {
			s.Covered = append(s.Covered, other.kept.LeavesEnough()...)
		}
	}
	return s
}
