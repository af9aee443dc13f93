package keeper

import (
	"context"
	"path/filepath"
	"sync"
)

// mostExits is how often a companion is started again during one wait.
const mostExits = 5

// Watch starts each companion again as soon as it has ended by itself, until stop is called. working ends early if a
// companion does not stay up.
func (k *Keeper) Watch(ctx context.Context) (working context.Context, stop func()) {
	supervised := false
	k.locked(func() { supervised = k.supervised })
	if supervised {
		return ctx, func() {}
	}
	working, giveUp := context.WithCancel(ctx)
	stopped := make(chan struct{})
	var watching sync.WaitGroup
	for _, n := range k.Companions() {
		watching.Go(func() {
			if !k.keepsUp(ctx, n, stopped) {
				giveUp()
			}
		})
	}
	return working, func() {
		close(stopped)
		watching.Wait()
		giveUp()
	}
}

// keepsUp follows one companion. It leaves one alone that the test has ended.
func (k *Keeper) keepsUp(ctx context.Context, n int, stopped <-chan struct{}) bool {
	p := k.processes.At(n)
	for exits := 0; p.IsChild() && awaitExit(p, stopped) && ctx.Err() == nil; exits++ {
		status, ended := p.ExitStatus()
		switch {
		case !ended: // another wait has started it already
			continue
		case !status.ByItself, p.HeldDown():
			return true
		case exits == mostExits:
			k.processes.Tell(ctx, p.Name()+" ends again after each start, so the test does not wait for its jobs. See "+filepath.Base(p.Log()))
			return false
		}
		// The end of the wait cuts no start short.
		if err := k.Revive(context.WithoutCancel(ctx), n); err != nil {
			k.processes.Tell(ctx, err.Error())
			return false
		}
	}
	return true
}

// awaitExit reports whether a process has ended before a wait has.
func awaitExit(p Process, stopped <-chan struct{}) bool {
	select {
	case <-p.Exited():
		return true
	case <-stopped:
		return !p.Running()
	}
}
