package exploration

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
)

// forKeeper implements keeper.Requests and keeper.Listener.
type forKeeper struct{ x *Exploration }

func (k forKeeper) Servers() []int   { return k.x.keeper.Servers()[:len(k.x.clients)] }
func (k forKeeper) RetryServer() int { return k.x.retryServer() }
func (k forKeeper) LeaveTrial()      { k.x.window = nil }

func (k forKeeper) Settle(ctx context.Context) error { return k.x.ops.Await(ctx, wait.Settled()) }
func (k forKeeper) Patience() time.Duration          { return max(k.x.judge.Recovery, k.x.judge.Patience) }

func (k forKeeper) Subscriptions() (all []keeper.Subscription) {
	for _, s := range k.x.subscriptions {
		all = append(all, keeper.Subscription{Process: s.process, Queue: s.queue, IsActive: s.isActive})
	}
	return all
}

func (k forKeeper) Timing() keeper.Timing {
	switch traits := k.x.ops.Traits(); {
	case traits.Exclusive:
		return keeper.Never
	case k.x.aim != noFaults && traits.SendsSetup && k.x.observer.Active():
		return keeper.AfterTrial
	}
	return keeper.AtOnce
}

// Aside counts the requests for the open window, and exempts their calls.
func (k forKeeper) Aside(ctx context.Context, warm func(keeper.Send) error) error {
	x := k.x
	if err := x.ops.Await(ctx, wait.CallsSettled()); err != nil {
		return err
	}
	began, sent := time.Now(), 0
	err := warm(func(server int) (answer keeper.Answer, err error) {
		client := x.clients[server-1]
		answer.Served, err = x.verifier.Warm(ctx, x.plain(client, func(c explore.Case, a explore.Attempt) {
			sent++
			answer.Took = time.Duration(a.DoneNS - a.SentNS)
			x.noteWarmUp(c, client.Play(a))
		}))
		answer.Slow = answer.Took > service.Promptly
		return answer, err
	})
	if err == nil {
		err = x.ops.Await(ctx, wait.CallsSettled())
	}
	if err == nil && x.countsCalls() {
		_, err = x.onceCallsSince(ctx, began) // waits for all calls
		x.bed.Ledger.Exempt(began, sent)
	}
	return err
}

func (k forKeeper) Rewarm(ctx context.Context) error {
	x := k.x
	switch {
	case x.combination != nil:
		return x.combination.warmUp(ctx)
	case x.sparesOtherServers():
		return x.keeper.Warm(ctx, warmUpOf(1, min(max(x.connections, 1), warmUps)))
	}
	return x.keeper.Warm(ctx, keeper.WarmUp{Servers: k.Servers(), Successes: warmUps})
}

func (k forKeeper) Refresh(ctx context.Context, server int) error {
	return k.x.verifier.Refresh(ctx, k.x.plain(k.x.clients[server-1], nil))
}

func (k forKeeper) LeavesWorkOut(ctx context.Context, server int) bool {
	return k.x.verifier.LeavesWorkOut(ctx, k.x.plain(k.x.clients[server-1], nil))
}

func (k forKeeper) SkippingRestarts(since *time.Time) func() {
	return explore.SkippingRestarts(k.x.stage, since)
}

func (k forKeeper) NoteRestart(took time.Duration) {
	if k.x.stage != nil { // it opens after the first requests
		explore.NoteRestart(k.x.stage, took)
	}
}

func (k forKeeper) Forget(number int) {
	if gated := k.x.gated[number]; gated != nil {
		gated.Forget()
	}
	if number > 0 && number <= len(k.x.clients) {
		k.x.clients[number-1].Close()
	}
}
