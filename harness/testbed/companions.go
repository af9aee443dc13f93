package testbed

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// companionActor is the actor number of the first companion, beyond those of requests.
const companionActor = 10

// startDependencies starts the companions that must run before the servers.
func (b *Testbed) startDependencies(ctx context.Context) error {
	first := slices.DeleteFunc(slices.Clone(b.Target.Companions), func(c target.Companion) bool { return !b.isDependency(c) })
	if len(first) == 0 {
		return nil
	}
	if err := b.chooseRole(ctx); err != nil {
		return err
	}
	return b.startEach(ctx, first)
}

// startCompanions starts the other companions, when the tables exist.
func (b *Testbed) startCompanions(ctx context.Context) error {
	return b.startEach(ctx, slices.DeleteFunc(slices.Clone(b.Target.Companions), b.isDependency))
}

// isCalled says whether the Compose file gives the address of a companion to the servers, or to a service that they call.
func (b *Testbed) isCalled(c target.Companion) bool {
	p := b.Target.Project()
	server, _ := p.Service(b.Target.Start.Compose) // an empty one without the field
	return b.Sealed() && slices.ContainsFunc(p.CalledBy(server), func(s project.Service) bool { return s.Name == c.Compose })
}

// isDependency is true for a companion that is called, and that Compose starts before the servers.
func (b *Testbed) isDependency(c target.Companion) bool {
	server, _ := b.Target.Project().Service(b.Target.Start.Compose)
	return slices.Contains(server.Needs, c.Compose) && b.isCalled(c)
}

// startEach starts companions in turn. Each process has a path of its own to the database, so that faults reach it.
func (b *Testbed) startEach(ctx context.Context, companions []target.Companion) error {
	for _, c := range companions {
		for n := 1; n <= c.Processes(); n++ {
			addresses := b.addresses
			number := -1 - len(b.Companions)
			who := seal.Process{Role: seal.Companion, Name: c.Name, Number: n}
			b.companionNumbers.Store(who, number)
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
			b.awaitPort(ctx, c, who, process)
			if err := b.awaitCompanion(ctx, c, process); err != nil {
				return fmt.Errorf("%s: %w", b.Target.File(), err)
			}
			if b.listens(who) {
				habit.Of(b.Target).Listens.Note(c.Name, true)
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
	// portWithin bounds the wait for the port of a companion that is called, while it works; portAfterRest while it sleeps.
	portWithin, portAfterRest = 2 * time.Minute, 5 * time.Second
)

func (b *Testbed) listens(who seal.Process) bool {
	return slices.ContainsFunc(b.network.Listeners(), func(l seal.Listener) bool { return l.Of == who })
}

// awaitPort waits until a companion listens, if it is called or has listened in an earlier testbed.
func (b *Testbed) awaitPort(ctx context.Context, c target.Companion, who seal.Process, p *target.Replica) {
	if _, did := habit.Of(b.Target).Listens.Load(c.Name); !did && !b.isCalled(c) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, portWithin)
	defer cancel()
	worked := time.Now()
	_ = process.Poll(ctx, p.Exited(), func() bool { // awaitCompanion reports an end
		if seal.IsBusy(p.Process().PID()) {
			worked = time.Now()
		}
		return b.listens(who) || time.Since(worked) > portAfterRest
	})
}

// noSuchProgram is the exit code of a shell that cannot find one.
const noSuchProgram = 127

// awaitCompanion watches the first start of a companion until it rests or ends. One that ends with 0 is a one-off: it
// is no companion any more, and later testbeds wait for it too.
func (b *Testbed) awaitCompanion(ctx context.Context, c target.Companion, p *target.Replica) error {
	stays, known := habit.Of(b.Target).Stays.Load(c.Name)
	if c.Every != "" || !p.IsChild() || stays {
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
		err := fmt.Errorf("companions.%s.command: it ended at its start (%s); correct it, or remove it if the service "+
			"does not need it; %s", c.Name, how, process.End(p.Log()))
		switch {
		case c.Found && status.Code == noSuchProgram:
			return AbsentError{err, c.Name}
		case c.Found && len(b.served().FoundStores()) == 0: // otherwise it may work when the test begins again
			return BrokenError{err, c.Name, how + "; " + process.End(p.Log())}
		}
		return err
	case ended:
		b.Companions = slices.DeleteFunc(b.Companions, func(other *target.Replica) bool { return other == p })
		warn(ctx, fmt.Sprintf("the companion %s ends by itself, so it runs once in each testbed", c.Name))
	}
	habit.Of(b.Target).Stays.Note(c.Name, p.Running())
	return nil
}

// AbsentError says that a companion was found in the project, and that its program is not on this machine.
type AbsentError struct {
	error
	Companion string
}

// BrokenError says that a companion was found in the project, and has ended at its start.
type BrokenError struct {
	error
	Companion, How string
}
