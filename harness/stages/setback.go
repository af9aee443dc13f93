package stages

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe"
)

// setback is what the results of a round ask for before its open stages can run.
type setback struct {
	probe.Setback
	lacks bool // the target file lacks a store, a provider or a log-in

	questions []result.Question // of the check, which the user can answer
}

func (s *setback) add(more probe.Setback) {
	if s.Repairs == nil {
		s.Repairs = more.Repairs
	}
	s.Offers, s.Anew = s.Offers || more.Offers, s.Anew || more.Anew
}

// replans reports whether the repair changes the target, and so ends the round.
func (s setback) replans() bool {
	return s.Repairs != nil || s.Offers || s.lacks || len(s.questions) > 0
}

func (s setback) exists() bool { return s.replans() || s.Anew }
