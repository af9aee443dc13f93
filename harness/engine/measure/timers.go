package measure

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A watch for timers is cut into slices.
const watchSlice = 5 * time.Second

// AvoidTick waits if a full minute is near. The work of a cron job would count as that of the next operations.
func AvoidTick(ctx context.Context, operations int) error {
	next := time.Now().Truncate(time.Minute).Add(time.Minute)
	if time.Until(next) > min(watchSlice+time.Duration(operations)*2*service.Promptly, time.Minute/2) {
		return nil
	}
	return service.Pause(ctx, time.Until(next)+wait.Tick)
}

// AwaitTimers lets real time pass after an operation has ended, and returns what has changed in each part of it.
func AwaitTimers(ctx context.Context, r operation.Runner, atLeast time.Duration) (windows []effect.Window, watched time.Duration) {
	for ; watched < atLeast && ctx.Err() == nil; watched += watchSlice {
		windows = append(windows, rest(ctx, r, effect.Tested, watchSlice))
	}
	return windows, watched
}

// AwaitLastTick follows AwaitTimers, and returns the rest of the work of a tick that had begun.
func AwaitLastTick(ctx context.Context, r operation.Runner) effect.Window {
	r.Await(ctx, wait.Queues())
	return rest(ctx, r, effect.Tested, wait.Tick)
}
