package renew

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// Variant is a target that generates one value of its request.
type Variant struct {
	Target target.Target
	// Raised has that value plus one. It is nil unless the value is a whole number, which is then Number.
	Raised *target.Target
	Number int
}

// countsRows reports whether the value of a variant says how many rows to write, as in {"copies": 3}. Such a number
// names no operation, and a generated one would keep the service busy for minutes.
func (e *experiment) countsRows(ctx context.Context, v Variant, wanted marks) bool {
	usual := countNewRows(e.first.changes)
	if v.Raised == nil || usual < max(v.Number, 1) {
		return false
	}
	return countNewRows(e.send(ctx, *v.Raised, renewal.Way{}, wanted).changes) > usual
}

func countNewRows(changes []effect.Change) (rows int) {
	for _, c := range changes {
		if c.Old == nil {
			rows++
		}
	}
	return rows
}
