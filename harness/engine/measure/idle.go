package measure

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file watches a service that gets no request.

// Rest returns what changes without a request. It lasts as long as an earlier operation did, so that the same timers
// fire. The zero Result gives the shortest rest.
func Rest(ctx context.Context, r operation.Runner, kind effect.Kind, like operation.Result) effect.Window {
	return rest(ctx, r, kind, like.Took)
}

func rest(ctx context.Context, r operation.Runner, kind effect.Kind, d time.Duration) effect.Window {
	r.Await(ctx, wait.Rest(d))
	w := r.EndWindow(ctx)
	w.Kind = kind
	return w
}

// Idle adds some rests to the controls, and returns them. What changes only at first is late work of requests. What
// goes on is the work of a timer. silent says that the service has sent nothing meanwhile.
func Idle(ctx context.Context, r operation.Runner, like operation.Result) (rests []effect.Window, silent bool) {
	addRest := func(kind effect.Kind, d time.Duration) {
		w := rest(ctx, r, kind, d)
		r.Observer().AddControl(w)
		rests = append(rests, w)
	}
	r.EndWindow(ctx)
	hasSent := testbed.HasSent(r.Testbed())
	addRest(effect.Late, r.Traits().Timing.Lag)
	if !r.Observer().Model().Quiet(rests[0]) || like.Took > wait.Tick {
		addRest(effect.Idle, like.Took)
	}
	if !r.Observer().Model().Quiet(rests[0]) { // the timer may fire seldom
		addRest(effect.Idle, 4*wait.Tick)
	}
	return rests, !hasSent()
}

// GiveTime lets the latest operation do all its work.
func GiveTime(ctx context.Context, r operation.Runner) error {
	r.Await(ctx, wait.Queues())
	if err := service.Pause(ctx, r.Traits().Effects); err != nil {
		return err
	}
	r.Await(ctx, wait.NoLonger())
	return nil
}
