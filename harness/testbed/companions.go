package testbed

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/testbed/seal"
	"github.com/idemstorm/idemstorm/harness/process"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// companionActor is the actor number of the first companion, beyond those of requests.
const companionActor = 10

// startCompanions starts the companions, when the tables exist. Each process has a path of its own to the database, so
// that faults reach it.
func (b *Testbed) startCompanions(ctx context.Context) error {
	for _, c := range b.Target.Companions {
		for n := 1; n <= c.Processes(); n++ {
			addresses := b.addresses
			number := -1 - len(b.Companions)
			err := b.connectAll(ctx, number, &addresses)
			if err == nil && b.options.Ordered {
				err = b.openCalls(ctx, number, &addresses)
			}
			if err != nil {
				return fmt.Errorf("%s %d: %w", c.Name, n, err)
			}
			if addresses, err = b.withRole(ctx, companionActor+len(b.Companions), addresses); err != nil {
				return err
			}
			process := b.Target.Companion(c, n, addresses, b.options.Dir)
			b.Companions = append(b.Companions, process)
			if err := process.Start(ctx); err != nil {
				return fmt.Errorf("%s: %w", b.Target.File(), err)
			}
			if err := b.awaitCompanion(ctx, c, process); err != nil {
				return fmt.Errorf("%s: %w", b.Target.File(), err)
			}
		}
	}
	return nil
}

const (
	// companionWithin bounds the wait for the first start of a companion that says nothing when it is ready.
	companionWithin = 10 * time.Second
	// restsAfter is how long such a companion must sleep to count as started.
	restsAfter = 200 * time.Millisecond
)

// awaitCompanion watches the first start of a companion until it rests or ends. One that ends with 0 is a one-off: it
// is no companion any more, and later testbeds wait for it too.
func (b *Testbed) awaitCompanion(ctx context.Context, c target.Companion, p *target.Replica) error {
	habit := "companion " + c.Name + " stays"
	stays, known := b.Target.Habits().Load(habit)
	if c.Every != "" || !p.IsChild() || stays == true {
		return nil
	}
	waiting, cancel := context.WithTimeout(ctx, companionWithin)
	defer cancel()
	worked := time.Now()
	_ = process.Poll(waiting, p.Exited(), func() bool { // a companion that keeps working has started too
		if seal.IsBusy(p.Process().PID()) {
			worked = time.Now()
		}
		return !known && time.Since(worked) > restsAfter
	})
	switch status, ended := p.ExitStatus(); {
	case ctx.Err() != nil:
		return ctx.Err()
	case ended && (status.Code != 0 || !status.ByItself):
		how := verdict.Crash{Code: status.Code, Signal: status.Signal}.ExitStatus()
		return fmt.Errorf("companions.%s.command: it ended at its start (%s); correct it, or remove it if the service "+
			"does not need it; %s", c.Name, how, process.End(p.Log()))
	case ended:
		b.Companions = slices.DeleteFunc(b.Companions, func(other *target.Replica) bool { return other == p })
		warn(ctx, fmt.Sprintf("the companion %s ends by itself, so it runs once in each testbed", c.Name))
	}
	b.Target.Habits().LoadOrStore(habit, p.Running())
	return nil
}
