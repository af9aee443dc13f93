package rig

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
)

// forKeeper implements keeper.Requests and keeper.Listener.
type forKeeper struct{ x *Rig }

func (k forKeeper) Servers() []int { return k.x.Keeper.Servers()[:len(k.x.Clients)] }

func (k forKeeper) RetryServer() int { return k.x.retryServer() }

func (k forKeeper) LeaveTrial() { k.x.Window = nil }

func (k forKeeper) Settle(ctx context.Context) error { return k.x.Ops.Await(ctx, wait.Settled()) }

func (k forKeeper) Patience() time.Duration { return max(k.x.Judge.Recovery, k.x.Judge.Patience) }

func (k forKeeper) Subscriptions() (all []keeper.Subscription) {
	for _, s := range k.x.Subscriptions {
		all = append(all, keeper.Subscription{Process: s.Process, Queue: s.queue, IsActive: s.isActive})
	}
	return all
}

func (k forKeeper) Timing() keeper.Timing {
	switch traits := k.x.Ops.Traits(); {
	case traits.Exclusive:
		return keeper.Never
	case k.x.Aim != NoFaults && traits.SendsSetup && k.x.Observer.Active():
		return keeper.AfterTrial
	}
	return keeper.AtOnce
}

// Aside counts the requests for the open window, and exempts their calls.
func (k forKeeper) Aside(ctx context.Context, warm func(keeper.Send) error) error {
	x := k.x
	if err := x.Ops.Await(ctx, wait.CallsSettled()); err != nil {
		return err
	}
	began, sent := time.Now(), 0
	err := warm(func(server int) (answer keeper.Answer, err error) {
		client := x.Clients[server-1]
		answer.Served, err = x.Verifier.Warm(ctx, x.Plain(client, func(c explore.Case, a explore.Attempt) {
			sent++
			answer.Took = time.Duration(a.DoneNS - a.SentNS)
			x.noteWarmUp(c, client.Play(a))
		}))
		answer.Slow = answer.Took > service.Promptly
		return answer, err
	})
	if err == nil {
		err = x.Ops.Await(ctx, wait.CallsSettled())
	}
	if err == nil && x.CountsCalls() {
		_, err = x.OnceCallsSince(ctx, began) // waits for all calls
		x.Bed.Ledger.Exempt(began, sent)
	}
	return err
}

func (k forKeeper) Rewarm(ctx context.Context) error {
	x := k.x
	switch {
	case x.Rewarm != nil:
		return x.Rewarm(ctx)
	case x.SparesOtherServers():
		return x.Keeper.Warm(ctx, WarmUpOf(1, min(max(x.Connections, 1), WarmUps)))
	}
	return x.Keeper.Warm(ctx, keeper.WarmUp{Servers: k.Servers(), Successes: WarmUps})
}

func (k forKeeper) Refresh(ctx context.Context, server int) error {
	return k.x.Verifier.Refresh(ctx, k.x.Plain(k.x.Clients[server-1], nil))
}

func (k forKeeper) LeavesWorkOut(ctx context.Context, server int) bool {
	return k.x.Verifier.LeavesWorkOut(ctx, k.x.Plain(k.x.Clients[server-1], nil))
}

func (k forKeeper) SkippingRestarts(since *time.Time) func() {
	return explore.SkippingRestarts(k.x.Stage, since)
}

func (k forKeeper) NoteRestart(took time.Duration) {
	if k.x.Stage != nil { // it opens after the first requests
		explore.NoteRestart(k.x.Stage, took)
	}
}

func (k forKeeper) Forget(number int) {
	switch gated := k.x.Gated[number]; {
	case gated == nil:
	case k.x.ProcessAt(number).HeldDown():
		explore.ForgetIdle(gated)
	default:
		gated.Forget()
	}
	if number > 0 && number <= len(k.x.Clients) {
		k.x.Clients[number-1].Close()
	}
}
