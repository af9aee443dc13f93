package exploration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// supervisor keeps the processes of the service running.
type supervisor struct {
	*system
	restarting   sync.Mutex      // keys may settle side by side
	crashes      []verdict.Crash // of the server processes, without a fault
	restarts     int             // of servers that had exited by themselves
	hung         []int           // servers, from 0, that serve no more after a fault
	backoff      backoff
	belowWatcher bool // a server has crashed, and its watcher lived on
	hasHung      bool // a server has served no more
	connections  int  // the most that the struck server has had to one store
}

// makeReady brings the processes back into service before a crash point.
func (x *crashRun) makeReady(ctx context.Context) error {
	defer x.endBackoff()()
	x.retried = false
	x.countConnections()
	err := x.restartExited(ctx)
	if x.needsWarmUp = x.lostBroker() || x.needsWarmUp; err == nil {
		err = x.awaitSubscriptions(ctx)
	}
	if err == nil {
		err = x.warmIfNeeded(ctx)
	}
	for n := x.refreshes(); n > 0 && err == nil && x.stage.ActingProcess() == nil; n-- {
		err = x.verifier.Refresh(ctx, x.plain(x.client(0), nil))
	}
	if err != nil {
		return err
	}
	return x.reviveHung(ctx)
}

// restartExited restarts servers that have exited by themselves, as a supervisor does.
func (x *supervisor) restartExited(ctx context.Context) error {
	return x.restartIfExited(ctx, x.jobs.Processes()...)
}

// restartForRetry follows a retry without an answer. The next operation reports a server that does not start.
func (x *Exploration) restartForRetry(ctx context.Context) {
	if x.ops.Traits().Exclusive { // no other request has shown that its server exits after the fault
		_ = x.restartExited(ctx)
	} else if x.crashing { // the process for retries may notice a fault only now. Others may be struck meanwhile
		_ = x.restartIfExited(ctx, x.bed.Replicas[x.retryServer()-1])
	}
}

// replaceServers follows a request without an answer. A value of ours may have ended a server, or left it hanging with
// an open transaction.
func (x *Exploration) replaceServers(ctx context.Context) error {
	for n, replica := range x.bed.Replicas {
		if !replica.IsChild() {
			continue
		}
		_ = replica.Kill() // it may have ended
		if gated := x.gated[n+1]; gated != nil {
			gated.Forget()
		}
	}
	return x.restartExited(ctx)
}

func (x *supervisor) restartIfExited(ctx context.Context, processes ...*target.Replica) error {
	x.restarting.Lock()
	defer x.restarting.Unlock()
	for _, replica := range processes {
		if replica.IsChild() {
			status, _ := replica.ExitStatus()
			x.belowWatcher = x.belowWatcher || status.Code < 0 && status.Signal == ""
		}
		began := time.Now()
		restarted, err := replica.RestartExited(ctx)
		if err != nil {
			return fmt.Errorf("start %s again, which had ended by itself: %w", replica.Name(), err)
		}
		if restarted {
			x.restarts++
			explore.NoteRestart(x.stage, time.Since(began))
		}
	}
	return nil
}

const (
	warmAgainEvery = 10 * time.Millisecond
	warmAgainTries = 200
)

// warmAgain sends requests to every server until its connections work again. Pools notice broken connections only when they use them, which would
// disturb the next request.
func (x *Exploration) warmAgain(ctx context.Context) error {
	if x.replaying && x.isShort() { // see outages
		return x.warmClients(ctx, []*explore.Client{x.client(0)}, min(max(x.connections, 1), warmUps))
	}
	return x.warmClients(ctx, x.clients, warmUps)
}

// reconnect follows a failure that has broken all connections. The warm-up waits if it would disturb the open trial.
func (x *Exploration) reconnect(ctx context.Context) error {
	x.needsWarmUp = x.ops.Traits().Exclusive
	if x.needsWarmUp {
		return x.restartExited(ctx)
	}
	return errors.Join(x.restartExited(ctx), x.warmAfterFault(ctx, x.clients, warmUps))
}

// warmIfNeeded does a warm-up that has waited for the end of a trial.
func (x *Exploration) warmIfNeeded(ctx context.Context) error {
	if !x.needsWarmUp {
		return x.warmPostponed(ctx)
	}
	x.needsWarmUp, x.window, x.postponed = false, nil, nil
	return x.warmAgain(ctx)
}

// warmPool is warmStruck after a fault of one connection. That may stay in the pool, broken or with an open transaction.
// So a test sends as many requests as there are connections, up to the usual number.
func (x *crashRun) warmPool(ctx context.Context) error {
	if x.opts.series == nil || x.connections == 0 {
		return x.warmStruck(ctx, warmUps)
	}
	if x.replaying && x.isShort() { // a duplicate leaves no work in an open transaction
		return x.warmStruck(ctx, 1)
	}
	return x.warmStruck(ctx, min(x.connections, warmUps))
}

func (x *crashRun) countConnections() {
	process := slices.Index(x.clients, x.client(0)) + 1
	for _, r := range x.bed.Attached().Routes() {
		if link := r.Link(); link != nil && r.Process == process {
			x.connections = max(x.connections, int(link.Stats().Active))
		}
	}
}

// warmStruck is warmAgain after a fault of the first server, until a number of requests in a row have succeeded.
func (x *crashRun) warmStruck(ctx context.Context, successes int) error {
	if x.ops.Traits().Exclusive {
		return x.restartExited(ctx)
	}
	return x.warmAfterFault(ctx, []*explore.Client{x.client(0)}, successes)
}

// warmAfterFault is warmClients, which waits for the end of a crash point if its setup could hide work of that point.
func (x *Exploration) warmAfterFault(ctx context.Context, clients []*explore.Client, successes int) error {
	warm := func(ctx context.Context) error { return x.warmClients(ctx, clients, successes) }
	if !x.crashing || !x.ops.Traits().SendsSetup || !x.observer.Active() {
		return warm(ctx)
	}
	x.postponed = warm
	return x.restartExited(ctx)
}

// warmPostponed precedes the first operation after such a point.
func (x *Exploration) warmPostponed(ctx context.Context) error {
	warm := x.postponed
	if warm == nil {
		return nil
	}
	x.postponed, x.window = nil, nil
	return errors.Join(warm(ctx), x.ops.Await(ctx, wait.Settled()))
}

func (x *Exploration) warmClients(ctx context.Context, clients []*explore.Client, successes int) (err error) {
	tick := time.NewTicker(warmAgainEvery)
	defer tick.Stop()
	if err := x.ops.Await(ctx, wait.CallsSettled()); err != nil {
		return err
	}
	began, sent := time.Now(), 0
	defer func() {
		if err == nil {
			err = x.ops.Await(ctx, wait.CallsSettled())
		}
		if err == nil && x.countsCalls() {
			_, err = x.onceCallsSince(ctx, began) // waits for all calls
			x.bed.Ledger.Exempt(began, sent)
		}
	}()
	send := func(client *explore.Client) (served bool, took time.Duration) {
		served, err = x.verifier.Warm(ctx, x.plain(client, func(c explore.Case, a explore.Attempt) {
			sent++
			took = time.Duration(a.DoneNS - a.SentNS)
			x.noteWarmUp(c, client.Play(a))
		}))
		return served, took
	}
	for _, client := range clients {
		well, since := 0, time.Now()
		skipRestarts := explore.SkippingRestarts(x.stage, &since)
		for range warmAgainTries {
			skipRestarts()
			served, took := send(client)
			if err != nil {
				return err
			}
			if served {
				// A slow request has given a server that exits after a fault the time to do so.
				if well++; well == successes || len(clients) == 1 && took > service.Promptly {
					break
				}
				continue
			}
			alone := false // otherwise it may wait for a lock that expires
			if took > answeredWithin/2 && client != x.retryClient() {
				alone, _ = send(x.retryClient())
			}
			if alone || time.Since(since) > max(answeredWithin, x.judge.Recovery, x.judge.Patience) {
				x.hung, x.hasHung = schedule.AddNew(x.hung, slices.Index(x.clients, client)), true
				break
			}
			well = 0
			select {
			case <-tick.C:
			case <-ctx.Done():
				return ctx.Err()
			}
			if err := x.restartExited(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// reviveHung starts the servers again that serve no more. It runs only after the key of their crash point was judged,
// because the kill also ends a forgotten transaction.
func (x *Exploration) reviveHung(ctx context.Context) error {
	hung := x.hung
	x.hung = nil
	for _, n := range hung {
		x.window = nil
		err := x.bed.Replicas[n].Kill()
		if gated := x.gated[n+1]; gated != nil {
			gated.Forget()
		}
		if err = errors.Join(err, x.bed.Replicas[n].Start(ctx)); err != nil {
			return fmt.Errorf("start %s again, which served no more: %w", x.bed.Replicas[n].Name(), err)
		}
		if err := x.warmClients(ctx, x.clients[n:n+1], warmUps); err != nil {
			return err
		}
	}
	return nil
}

// reviveDamaged starts the servers again that succeed without a part of their work, as one does that never reconnects
// to its queue. Controls on such a server would make the loss look usual.
func (x *Exploration) reviveDamaged(ctx context.Context) error {
	if !x.observer.Active() {
		return nil
	}
	for n, client := range x.clients {
		if x.verifier.LeavesWorkOut(ctx, x.plain(client, nil)) {
			x.hung = schedule.AddNew(x.hung, n)
		}
	}
	return x.reviveHung(ctx)
}

// forget drops the transactions and the connections of a server, from 1, that was killed.
func (x *Exploration) forget(server int) {
	if gated := x.gated[server]; gated != nil {
		gated.Forget()
	}
	if server <= len(x.clients) {
		x.clients[server-1].Close()
	}
}
