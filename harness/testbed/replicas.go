package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// launcher chooses among the four ways to have the processes of a service.
func (b *Testbed) launcher() launch.Launcher {
	switch {
	case b.Target.Running():
		return launch.Running{URLs: b.Target.URL}
	case b.options.Serve != nil:
		return launch.InProcess{Serve: b.options.Serve}
	case b.Sealed():
		return &launch.Sealed{Network: b.network, Watch: b.guard.Watch()}
	}
	return launch.Command{Watch: b.guard.Watch()}
}

// enterRunning opens the entrances of a service that runs already.
func (b *Testbed) enterRunning(ctx context.Context) error {
	for n := range b.Target.URL {
		if _, err := b.newReplica(ctx, n+1, b.addresses); err != nil {
			return err
		}
	}
	return nil
}

// StartServers starts further servers on an open testbed, until it has n. Nothing else may use the testbed meanwhile.
// After an error, it may have a server that does not run.
func StartServers(ctx context.Context, b *Testbed, n int) error {
	if b.Target.Running() || len(b.entrances) >= n {
		return nil
	}
	return b.startLater(ctx, func(ctx context.Context) error { return b.startUpTo(ctx, n) })
}

// startLater counts a start on an open testbed as a part of its opening.
func (b *Testbed) startLater(ctx context.Context, start func(context.Context) error) error {
	began := time.Now()
	defer b.statements.leaveOut()()
	err := b.guarded(ctx, start)
	b.Database = b.database()
	b.openTook += time.Since(began)
	if err != nil {
		return unreachable(b.withCallTrouble(err))
	}
	return nil
}

// startReplicas starts the servers with which a testbed opens.
func (b *Testbed) startReplicas(ctx context.Context) error {
	if err := b.chooseRole(ctx); err != nil {
		return err
	}
	return b.startUpTo(ctx, cmp.Or(b.options.Replicas, b.Target.Start.Replicas))
}

// startUpTo starts the first server process alone, as its author does: it may create tables or rows. The others
// start together. If one of them exits, as at the lock of a migration, it is started once more by itself, and later
// testbeds start their processes in turn.
func (b *Testbed) startUpTo(ctx context.Context, replicas int) error {
	running := len(b.entrances)
	inTurn := &habit.Of(b.Target).StartsInTurn
	firstAlone := b.options.recorded == nil || !b.Target.HasSchema() // a server has run on recorded tables before
	firstAlone = firstAlone || b.keepsApart()                        // the others get a copy of its build
	startsInTurn := inTurn.Load()
	together := replicas-max(running, 1) > 1 || running == 0 && replicas == 2 && !firstAlone
	group, starting := errgroup.WithContext(ctx)
	if together {
		starting = launch.BesideOthers(starting)
	}
	exited := make(chan *target.Replica, replicas)
	var given []target.Addresses
	for n := running + 1; n <= replicas; n++ {
		addresses := b.addresses
		if err := b.openPaths(ctx, n, &addresses); err != nil {
			return errors.Join(err, group.Wait())
		}
		addresses, err := b.withRole(ctx, n, addresses)
		if err != nil {
			return errors.Join(err, group.Wait())
		}
		given = append(given, addresses)
		if err := b.giveView(n); err != nil {
			return errors.Join(err, group.Wait())
		}
		replica, err := b.newReplica(ctx, n, addresses)
		if err != nil {
			return errors.Join(err, group.Wait())
		}
		if !replica.IsChild() {
			if err := replica.Start(ctx); err != nil {
				return err
			}
			continue
		}
		b.Replicas = append(b.Replicas, replica)
		if n == 1 && firstAlone || startsInTurn {
			err := b.startReplica(ctx, replica)
			if err != nil {
				return errors.Join(b.ofFurtherProcess(err), group.Wait())
			}
			continue
		}
		group.Go(func() error {
			err := b.startReplica(starting, replica)
			if together && errors.Is(err, process.ErrExited) {
				exited <- replica
				return nil
			}
			return err
		})
	}
	err := group.Wait()
	for err == nil && len(exited) > 0 {
		inTurn.Store(true)
		err = b.startReplica(ctx, <-exited)
	}
	if err != nil {
		return b.ofFurtherProcess(err)
	}
	if running > 0 { // the first server has made its tables, so the role is settled
		return nil
	}
	return b.restartIfRestricted(ctx, given)
}

// ofFurtherProcess marks the error of a start that has followed a successful one.
func (b *Testbed) ofFurtherProcess(err error) error {
	if b.StartTook() > 0 {
		return FurtherProcessError{err}
	}
	return err
}

// FurtherProcessError says that a server process did not start, although another one did.
type FurtherProcessError struct{ error }

func (e FurtherProcessError) Unwrap() error { return e.error }

func (b *Testbed) startReplica(ctx context.Context, replica *target.Replica) error {
	began := time.Now()
	switch err, from := replica.Start(ctx), b.Target.Start.Compose; {
	case errors.Is(err, process.ErrExited) && from != "":
		return fmt.Errorf("%s: %w. It got the variables of the Compose service %s; if it needs none of them, remove start.compose", b.Target.File(), err, from)
	case err != nil:
		return fmt.Errorf("%s: %w", b.Target.File(), err)
	}
	b.startTook.Store(int64(time.Since(began)))
	if !b.Sealed() && !b.Target.Consumes() { // a consumer need not listen
		b.guard.Watch().Expect(strings.TrimPrefix(replica.URL(), "http://"))
	}
	return nil
}

// StartTook is the time that the last server process needed for its first start; 0 if none was started.
func (b *Testbed) StartTook() time.Duration { return time.Duration(b.startTook.Load()) }
