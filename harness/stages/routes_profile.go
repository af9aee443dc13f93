package stages

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// saveProfiles writes into the user's file what the checks have written into the private files of their routes. One line
// is enough if each recorded route with a key has the profile.
func (s *setup) saveProfiles(all []*route, turns []*routeTurn) {
	turns = slices.DeleteFunc(slices.Clone(turns), func(r *routeTurn) bool { return r.profile == nil })
	if len(turns) == 0 {
		return
	}
	differs := func(r *route) bool {
		return r.kept == nil && !s.o.Target.Records() || r.hasKey && !r.Needless && !slices.ContainsFunc(turns, func(t *routeTurn) bool { return t.of == r })
	}
	first := turns[0].profile
	lines := []result.Fix{preflight.ProfileLine(first.Profile)}
	if slices.ContainsFunc(all, differs) {
		lines = nil
		for _, r := range turns {
			lines = append(lines, r.of.Own(preflight.ProfileLine(r.profile.Profile)))
		}
	}
	switch err := preflight.Declare(s.o.File, lines...); {
	case err != nil: // this test has used the profile all the same
		s.o.tell(first.Why + " " + err.Error())
	case len(lines) > 1:
		s.tellWritten(first.Why, fmt.Sprintf("that profile for %d routes", len(lines)))
	default:
		s.tellWritten(first.Why, lines[0].Line())
	}
}
