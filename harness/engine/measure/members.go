package measure

import (
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// WatchedAnswer is an empty JSON object whose readers WatchMembers can follow.
const WatchedAnswer = sleeps.WatchedAnswer

// WatchMembers returns what lists the members that the service has looked for in such answers since. watched is false
// unless a preload has seen one parsed.
func WatchMembers(r operation.Runner) func() (names []string, watched bool) {
	preloads := testbed.Preloads(r.Testbed())
	mark := preloads.Mark()
	return func() ([]string, bool) { return preloads.Members(mark) }
}
