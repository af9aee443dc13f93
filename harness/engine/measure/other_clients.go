package measure

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// WatchVisitors sends nothing for as long as other processes of the service keep connecting to a server, within bounds.
// If they turn out to send the request of the test, it adds that rest to the controls. It reports whether it has had a reason
// to watch.
func WatchVisitors(ctx context.Context, r operation.Runner) (watched bool) {
	const longestGap = 3 * wait.Tick
	controls := slices.Clip(r.Observer().Facts().Controls)
	if testbed.Visits(r.Testbed()) == 0 || !slices.ContainsFunc(controls, hasCall) || len(effect.CallsOfOtherClients(controls)) > 0 {
		return false
	}
	r.Await(ctx, wait.Settled())
	r.EndWindow(ctx)
	all, began := effect.Window{Kind: effect.Idle}, time.Now()
	visits, visited := testbed.Visits(r.Testbed()), began
	for time.Since(visited) < longestGap && time.Since(began) < 2*wait.Latest && ctx.Err() == nil {
		w := rest(ctx, r, effect.Idle, wait.Tick)
		all.End, all.Changes = w.End, append(all.Changes, w.Changes...)
		if len(effect.CallsOfOtherClients(append(controls, all))) > 0 {
			r.Observer().AddControl(all)
			break
		}
		if now := testbed.Visits(r.Testbed()); now != visits {
			visits, visited = now, time.Now()
		}
	}
	return true
}

func hasCall(w effect.Window) bool {
	return slices.ContainsFunc(w.Changes, func(c effect.Change) bool { return c.Store == effect.Calls })
}
