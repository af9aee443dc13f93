package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// endsTest reports whether stages have a finding after which the others are needless. A minor one, such as a 500 for the
// loser of a race, leaves open whether work is doubled or lost.
func endsTest(accepted []target.Accepted, stages ...combined.Stage) bool {
	return slices.ContainsFunc(combined.Result{Stages: stages, Accept: accepted}.Judge().Findings, func(f combined.Finding) bool {
		return f.Accepted == "" && !invariant.Minor(f.Invariant)
	})
}
