package preflight

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/target"
)

// This file spares a recording the tries that would only show that it needs the tables and the rows of its project.

// RunFromGuess is Run for a recording that has not been made yet. It first tries Best with the migration and the seed of
// the project. If that leaves anything to mend, it begins again without them, and keeps what gets further.
func (s *Setup) RunFromGuess(ctx context.Context) error {
	written := s.Best
	guess := firstGuess(written)
	s.tried = map[string]Reached{}
	s.Reached = s.tryOnce(guess)
	s.Best = guess
	if len(guess.Repairs) == len(written.Repairs) {
		return s.applyRemedies(ctx)
	}
	for known := 0; known < len(s.Best.Repairs) && known < mostSetupRepairs && s.err == nil && ctx.Err() == nil; {
		known = len(s.Best.Repairs)
		s.addLacks()
	}
	if r := s.Reached; r.Progress == Served && r.Routes > 0 && !r.Wipes {
		return s.applyRemedies(ctx)
	}
	plain, _ := written.with(s.Best.Repairs[len(guess.Repairs):]...) // without those lines, it finds them again
	if s.err != nil || ctx.Err() != nil {
		s.Best = plain // nothing has proved the guess
		return s.err
	}
	s.tried[s.Best.text] = s.Reached
	own := Setup{Try: s.Try, Migrate: s.Migrate, Best: plain, Reached: s.tryOnce(plain), tried: s.tried}
	err := own.applyRemedies(ctx)
	if err == nil && s.Reached.Routes > 0 && s.Reached.beats(own.Reached) {
		return s.applyRemedies(ctx)
	}
	s.Best, s.Reached, s.rejected = own.Best, own.Reached, own.rejected
	return err
}

// firstGuess adds the likeliest migration and seed that may run.
func firstGuess(c Candidate) Candidate {
	if !mayGuessFirst(c.Target) || mayPreferFile(c) {
		return c
	}
	if !c.Target.HasSchema() {
		empty := Setup{Best: c, Reached: Reached{Progress: LacksTables}}
		if found := empty.migrations(); len(found) > 0 {
			c = found[0]
		}
	}
	if seeds := seedRepairs(c.Target, seedsOf(c.Target), "The recording begins with"); len(seeds) > 0 {
		c, _ = c.with(seeds[0]) // or it stays as it is
	}
	return c
}

// mayGuessFirst is false if an earlier set-up has chosen, or if a second recording could reach something of the user.
func mayGuessFirst(t target.Target) bool {
	return !t.Schema.Found && !t.Reset.Found && len(t.Data) == 0 && len(t.Allow) == 0 && !t.HasRunningStore()
}
