package keeper

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
)

// This file ends and starts processes. It sends no request, so a trial may be open.

// Revive starts those of some processes again that have ended, as a supervisor does. Without numbers it looks at all.
func (k *Keeper) Revive(ctx context.Context, numbers ...int) error {
	if len(numbers) == 0 {
		numbers = k.All()
	}
	k.restarting.Lock()
	defer k.restarting.Unlock()
	for _, n := range numbers {
		if p := k.processes.At(n); p.IsChild() && !p.Running() {
			if err := k.revive(ctx, n, p); err != nil {
				return fmt.Errorf("start %s again, which had ended by itself: %w", p.Name(), err)
			}
		}
	}
	return nil
}

func (k *Keeper) revive(ctx context.Context, n int, p Process) error {
	status, _ := p.ExitStatus()
	struck := false
	k.locked(func() {
		struck = k.owed.everStruck
		k.record.Restarts++
		k.record.BelowWatcher = k.record.BelowWatcher || status.Code < 0 && status.Signal == ""
	})
	if n < 0 {
		k.locked(func() { k.record.Companions = schedule.AddNew(k.record.Companions, p.Name()) })
		k.forget(n) // so the lease of its job ends, and nothing waits for its next step
	}
	if n < 0 && status.ByItself && !struck { // many workers exit over a fault on purpose
		how := verdict.Crash{Code: status.Code, Signal: status.Signal}.ExitStatus()
		k.processes.Tell(ctx, fmt.Sprintf("%s has ended by itself (%s), so the test starts it again. See %s", p.Name(), how, filepath.Base(p.Log())))
	}
	began := time.Now()
	err := p.Start(ctx)
	if err == nil && k.listener != nil {
		k.listener.NoteRestart(time.Since(began))
	}
	return err
}

// BetweenRestarts waits until Revive starts no process, and calls a function.
func (k *Keeper) BetweenRestarts(do func()) {
	k.restarting.Lock()
	defer k.restarting.Unlock()
	do()
}

// Replace kills some processes, and starts them again.
func (k *Keeper) Replace(ctx context.Context, numbers ...int) error {
	if err := k.Kill(numbers...); err != nil {
		return err
	}
	return k.Start(ctx, numbers...)
}

// Kill is the first half of Replace. It leaves the servers alone that run in the caller's own process.
func (k *Keeper) Kill(numbers ...int) (failed error) {
	for _, n := range numbers {
		p := k.processes.At(n)
		if !p.IsChild() {
			continue
		}
		if err := p.Kill(); err != nil && p.Running() { // otherwise it had just ended
			failed = errors.Join(failed, err)
		}
		k.forget(n)
	}
	return failed
}

// Retire kills some companions for as long as the probe has their testbed.
func (k *Keeper) Retire(numbers ...int) error {
	for _, n := range numbers {
		k.processes.At(n).KeepDown(true)
	}
	return k.Kill(numbers...)
}

// Start is the second half of Replace, and also follows the kill of a fault. The processes start side by side. One
// that exits over that gets another start by itself.
func (k *Keeper) Start(ctx context.Context, numbers ...int) error {
	errs := make([]error, len(numbers))
	together := ctx
	if len(numbers) > 1 {
		together = launch.BesideOthers(ctx)
	}
	var starting sync.WaitGroup
	for i, n := range numbers {
		starting.Go(func() { errs[i] = k.processes.At(n).Start(together) })
	}
	starting.Wait()
	for i, n := range numbers {
		p := k.processes.At(n)
		if len(numbers) > 1 && errors.Is(errs[i], process.ErrExited) {
			errs[i] = p.Start(ctx)
		}
		if errs[i] != nil {
			return fmt.Errorf("start %s again: %w", p.Name(), errs[i])
		}
	}
	return nil
}

// Without stops some processes by their usual signal for as long as a function runs.
func (k *Keeper) Without(ctx context.Context, numbers []int, do func() error) (err error) {
	for _, n := range numbers {
		if err := k.processes.At(n).Stop(ctx); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, k.Start(ctx, n)) }()
	}
	return do()
}

func (k *Keeper) forget(n int) {
	if k.listener != nil {
		k.listener.Forget(n)
	}
}
