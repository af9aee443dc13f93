package preflight

import (
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
)

// ErrNeedsLauncher says that a start without the launcher may explain why a check has not passed.
var ErrNeedsLauncher = errors.New("the check needs the whole start command")

// mayNeedLauncher reports whether the plain request was refused by a process that runs without its launcher. Then the
// check must repair nothing. It runs again with the whole command.
func (c *targetCheck) mayNeedLauncher() bool {
	return c.refused != nil && slices.ContainsFunc(c.Bed.Replicas, func(r *target.Replica) bool {
		return target.SkipsLauncher(r) && (r.URL() == c.refused.base || c.Target.Consumes())
	})
}
