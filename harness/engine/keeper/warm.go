package keeper

import (
	"context"
	"errors"
	"time"
)

// A pool notices a broken connection only when it uses it, which would disturb the next trial. So this file sends plain
// requests to servers until their connections work again.

// Requests is how a probe sends its plain request.
type Requests interface {
	// Servers are those that get requests, and RetryServer is the one that no fault strikes.
	Servers() []int
	RetryServer() int
	Subscriptions() []Subscription

	// Timing says when a warm-up may follow the fault of the open trial.
	Timing() Timing
	// Aside keeps the requests of a warm-up apart from those of the trials.
	Aside(ctx context.Context, warm func(Send) error) error
	// Rewarm sends what follows Broke.
	Rewarm(context.Context) error
	// LeaveTrial says that no further request belongs to the last trial.
	LeaveTrial()
	// Settle waits for the work of the requests so far.
	Settle(context.Context) error

	// Refresh and LeavesWorkOut are those of operation.Verifier.
	Refresh(ctx context.Context, server int) error
	LeavesWorkOut(ctx context.Context, server int) bool

	// Patience is how long a server may fail after a fault.
	Patience() time.Duration
	// SkippingRestarts returns a function that moves a time forward by the restarts since its last call.
	SkippingRestarts(*time.Time) (skip func())
}

// Send sends the plain request to a server under a new key.
type Send func(server int) (Answer, error)

// Answer is how a server has taken that request.
type Answer struct {
	Served bool
	Slow   bool // it has given a server that exits after a fault the time to do so
	Took   time.Duration
}

// Timing says when a warm-up may follow a fault.
type Timing int

// The times for a warm-up.
const (
	AtOnce     Timing = iota // the trial counts its requests
	AfterTrial               // its setup could hide work of the trial
	Never                    // it would take the data of the trial back; the proofs of Ready make up for it
)

// WarmUp is how many requests in a row must succeed at each of some servers.
type WarmUp struct {
	Servers   []int
	Successes int
}

const (
	// UsualSuccesses are enough for the connections that one request at a time uses.
	UsualSuccesses = 3

	warmEvery = 10 * time.Millisecond
	warmTries = 200
)

// Heal follows a fault inside its trial. The warm-up waits if it would disturb that trial.
func (k *Keeper) Heal(ctx context.Context, w WarmUp) error {
	switch k.requests.Timing() {
	case AtOnce:
		return k.Warm(ctx, w)
	case AfterTrial:
		k.locked(func() { k.owed.postponed = &w })
	}
	return k.Revive(ctx)
}

// HealAll is Heal after a failure that has broken all connections.
func (k *Keeper) HealAll(ctx context.Context) error {
	if k.requests.Timing() == Never {
		k.Broke()
	}
	return errors.Join(k.Revive(ctx), k.Heal(ctx, WarmUp{Servers: k.requests.Servers(), Successes: UsualSuccesses}))
}

func (k *Keeper) warmOwed(ctx context.Context) error {
	cold := false
	k.locked(func() {
		cold, k.owed.cold = k.owed.cold, false
		if cold {
			k.owed.postponed = nil
		}
	})
	if !cold {
		return k.CatchUp(ctx)
	}
	k.requests.LeaveTrial()
	return k.requests.Rewarm(ctx)
}

// CatchUp sends the warm-up that Heal has put off, if no trial follows.
func (k *Keeper) CatchUp(ctx context.Context) error {
	var w *WarmUp
	k.locked(func() { w, k.owed.postponed = k.owed.postponed, nil })
	if w == nil {
		return nil
	}
	k.requests.LeaveTrial()
	return errors.Join(k.Warm(ctx, *w), k.requests.Settle(ctx))
}

// Warm sends a warm-up now. A server that does not come back becomes a suspect.
func (k *Keeper) Warm(ctx context.Context, w WarmUp) error {
	return k.requests.Aside(ctx, func(send Send) error {
		for _, server := range w.Servers {
			if err := k.warmServer(ctx, send, server, w); err != nil {
				return err
			}
		}
		return nil
	})
}

func (k *Keeper) warmServer(ctx context.Context, send Send, server int, w WarmUp) error {
	well, since := 0, time.Now()
	skipRestarts := k.requests.SkippingRestarts(&since)
	tick := time.NewTicker(warmEvery)
	defer tick.Stop()
	for range warmTries {
		skipRestarts()
		a, err := send(server)
		if err != nil {
			return err
		}
		if a.Served {
			well++
			if well == w.Successes || len(w.Servers) == 1 && a.Slow {
				return nil
			}
			continue
		}
		alone := false // otherwise it may wait for a lock that expires
		if other := k.requests.RetryServer(); a.Took > AnswersWithin/2 && server != other {
			a, err = send(other)
			alone = a.Served
		}
		if alone || time.Since(since) > max(AnswersWithin, k.requests.Patience()) {
			k.Suspect(server)
			k.locked(func() { k.record.Hung = true })
			return err
		}
		well = 0
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := k.Revive(ctx); err != nil {
			return err
		}
	}
	return nil
}
