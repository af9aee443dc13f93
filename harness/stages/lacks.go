package stages

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/news"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

func lacksSomething(t target.Target) bool {
	lacks, err := preflight.Lacks(t)
	return len(lacks) > 0 || err != nil
}

// untilLack ends the context of a stage when the target file lacks something. A check goes on if its testbed has all that.
func untilLack(ctx context.Context, t target.Target, stage probe.Stage) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	stopWatching := watchLacks(t, func() {
		if lacksSomething(t) && !(stage.Demand == probe.Checks && lacksOnlyLines(t)) {
			cancel()
		}
	})
	return ctx, func() {
		stopWatching()
		cancel()
	}
}

// watchLacks calls look a moment after each sign that preflight.Lacks may list more, until stop is called. That moment lets the
// service dial its other stores.
func watchLacks(t target.Target, look func()) (stop func()) {
	const moment = 250 * time.Millisecond
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	for _, signal := range []*news.Signal{&habit.Of(t).Found, &userdata.LoginsOf(t).Noted, &habit.Own[mailbox.Clients](t).Left} {
		next := signal.Next()
		watching.Go(func() {
			for {
				select {
				case <-next:
				case <-ctx.Done():
					return
				}
				next = signal.Next()
				if service.Pause(ctx, moment) == nil {
					look()
				}
			}
		})
	}
	return func() {
		cancel()
		watching.Wait()
	}
}

// lacksOnlyLines reports whether the target file lacks only stores that the testbed of the check has attached.
func lacksOnlyLines(t target.Target) bool {
	n := target.LacksInPlace(t)
	lacks, _ := preflight.Lacks(t) // an error leaves none
	return n > 0 && n == len(lacks)
}

// endAtRefusedLogin ends a start whose service was refused at a database that the target file does not name yet. Such
// a service may neither listen nor exit. The set-up then adds that line, and starts it again.
func endAtRefusedLogin(t target.Target, end func()) (stop func()) {
	refused := func() int {
		return len(slices.DeleteFunc(t.FoundStores(), func(f target.Found) bool { return f.Store.Database == "" }))
	}
	known := refused()
	return watchLacks(t, func() {
		if refused() > known {
			end()
		}
	})
}
