package keeper

import (
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// owed is what the next Ready must do.
type owed struct {
	everStruck bool    // a fault has struck at some time
	struck     bool    // one has since the last Ready
	proofs     int     // plain requests that the first server then gets
	cold       bool    // all connections have broken
	postponed  *WarmUp // it would have disturbed its trial
	suspects   []int   // servers that serve no more
}

// Struck says that a fault may have ended or harmed any process. If the data go back, the first server must prove
// itself with some requests.
func (k *Keeper) Struck(proofs int) {
	k.locked(func() { k.owed.everStruck, k.owed.struck, k.owed.proofs = true, true, proofs })
}

// Broke says that all connections have broken, or are new.
func (k *Keeper) Broke() { k.locked(func() { k.owed.cold = true }) }

// Suspect says that a server serves no more. It is replaced by the Ready that follows the next Struck. So its key is
// judged first, since the kill also ends a forgotten transaction.
func (k *Keeper) Suspect(server int) {
	k.locked(func() { k.owed.suspects = schedule.AddNew(k.owed.suspects, server) })
}

// OwesWarmUp reports whether a request may still meet a broken connection.
func (k *Keeper) OwesWarmUp() (owes bool) {
	k.locked(func() { owes = k.owed.cold || k.owed.postponed != nil })
	return owes
}

// Ready brings all processes back into service between two trials. It does nothing if nothing has happened.
func (k *Keeper) Ready(ctx context.Context) error {
	struck, proofs := false, 0
	k.locked(func() {
		struck, proofs = k.owed.struck, k.owed.proofs
		k.owed.struck = false
	})
	if !struck {
		return k.warmOwed(ctx)
	}
	err := k.Revive(ctx)
	if err == nil {
		err = k.AwaitConsumers(ctx)
	}
	if err == nil {
		err = k.warmOwed(ctx)
	}
	for ; proofs > 0 && err == nil; proofs-- {
		err = k.requests.Refresh(ctx, 1)
	}
	if err != nil {
		return err
	}
	return k.replaceSuspects(ctx)
}

// Prove replaces the servers that succeed without a part of their work, as one does that never reconnects to its
// queue. Controls on such a server would make the loss look usual.
func (k *Keeper) Prove(ctx context.Context) error {
	for _, server := range k.requests.Servers() {
		if k.requests.LeavesWorkOut(ctx, server) {
			k.Suspect(server)
		}
	}
	return k.replaceSuspects(ctx)
}

func (k *Keeper) replaceSuspects(ctx context.Context) error {
	var suspects []int
	k.locked(func() { suspects, k.owed.suspects = k.owed.suspects, nil })
	for _, server := range suspects {
		k.requests.LeaveTrial()
		if err := k.Replace(ctx, server); err != nil {
			return fmt.Errorf("%s served no more: %w", k.processes.At(server).Name(), err)
		}
		if err := k.Warm(ctx, WarmUp{Servers: []int{server}, Successes: UsualSuccesses}); err != nil {
			return err
		}
	}
	return nil
}

// Subscription is a queue that a process consumes.
type Subscription struct {
	Process  int
	Queue    string
	IsActive func() bool
}

// AwaitConsumers waits until the processes consume again after a fault. One that does not is replaced.
func (k *Keeper) AwaitConsumers(ctx context.Context) error {
	for _, s := range k.requests.Subscriptions() {
		p := k.processes.At(s.Process)
		if p.HeldDown() || s.IsActive() || comesBack(ctx, p, s) || ctx.Err() != nil {
			continue
		}
		k.locked(func() {
			if p.Running() {
				k.record.Unsubscribed = true
			} else {
				k.record.Restarts++
			}
		})
		if err := k.Replace(ctx, s.Process); err != nil {
			return fmt.Errorf("%s no longer consumed %s: %w", p.Name(), s.Queue, err)
		}
		if !comesBack(ctx, p, s) && ctx.Err() == nil {
			return fmt.Errorf("%s was started again, and does not consume %s; see its log", p.Name(), s.Queue)
		}
	}
	return ctx.Err()
}

// AnswersWithin bounds a request that nothing holds, and the return of a consumer.
const AnswersWithin = 10 * time.Second

func comesBack(ctx context.Context, p Process, s Subscription) bool {
	waiting, cancel := context.WithTimeout(ctx, AnswersWithin)
	defer cancel()
	return process.Poll(waiting, p.Exited(), s.IsActive) == nil
}
