package preflight

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

const (
	locksWithin = 70 * time.Second       // bound on the measurement: many locks last a minute
	asksEvery   = 100 * time.Millisecond // wait between two questions for one key
	waitLooks   = 20                     // in a row, which show that all questions wait for a lock in the database: nothing changes any more
	soonEnough  = 2 * time.Second        // a lock that lives no longer may have expired before a late question
	standWithin = 2 * time.Second        // bound on the time that a request takes to the place where it is held
)

// lockPlaces are where requests are held for the measurement (see history.Hold): which statement takes the lock is not known. The first request is not
// held, since it shows how many statements there are.
var lockPlaces = []history.Hold{{At: 1}, {At: 2, Free: true}, {At: 3, Free: true}, {At: -2}, {At: -1}}

// noRecorder is for faults outside a run.
type noRecorder struct{}

func (noRecorder) Fault(history.Fault) {}

// MeasureLockLifetime finds out how long a claim is respected after its worker has stopped. It holds requests at some of their statements, and sends each
// again until one is no longer refused. The remark is what to write into the target file.
func MeasureLockLifetime(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string) (remark CheckNote, err error) {
	defer func(t target.Target) {
		remark, err = service.Redact(t, remark), t.Redactor().Error(errors.Join(err, t.Redactor().Logs(dir)))
	}(t)
	if t.Running() && t.Database.Listen == "" {
		return CheckNote{Unjudged, "lock_lifetime: it can only be measured if the service uses its database through database.listen, or is started by idemstorm"}, nil
	}
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return remark, err
	}
	lease, err := pool.One(postgres).Borrow(ctx, ownTestbed(t, dir))
	if err != nil {
		return remark, err
	}
	defer func() { err = errors.Join(err, lease.End(ctx, pool.Spoilt)) }()
	bed := lease.Testbed
	holder, err := service.NewHolder(ctx, bed, time.Now(), noRecorder{})
	if err != nil {
		return remark, err
	}
	defer func() { err = errors.Join(err, holder.Close(ctx)) }()

	ops := operation.New(bed)
	r, patient := ops.Client(operation.WarmUp), ops.Client(operation.WarmUp)
	patient.Patience = locksWithin // its client does not give up while it is held
	endpoint, _ := t.Endpoint(contract.ServiceRoute)
	urls, user := bed.URLs(), bed.Accounts.Users[0]
	ctx, cancel := context.WithTimeout(ctx, locksWithin)
	defer cancel()
	var requests, questions sync.WaitGroup
	defer requests.Wait()
	held := map[string]time.Time{} // when each key was held
	for i, at := range lockPlaces {
		if i > 0 && drivers.ShareConnection(t) { // only one request can be held
			if i > 1 {
				break
			}
			at = history.Hold{} // in the middle
		}
		key, answered := t.Key.NewKey(), make(chan struct{})
		hold := holder.Next(&history.Operation{Route: endpoint.Name(), Hold: &at})
		requests.Go(func() {
			defer close(answered)
			_, _ = patient.Ask(ctx, urls[0], endpoint, target.Usual, user, key) // only what others are told counts
		})
		select {
		case <-hold.Held():
			held[key] = time.Now()
			defer hold.Release(false)
		case <-answered:
			hold.Release(true)
		case <-time.After(standWithin):
			hold.Release(false)
		}
	}
	if len(held) == 0 {
		return CheckNote{Unjudged, "lock_lifetime: it could not be measured, because no request sent a statement through idemstorm's proxy"}, nil
	}
	if len(bed.Replicas) > 1 { // also stops what renews the lock
		resume, err := holder.Stall(ctx, 1, history.StallPause)
		if err != nil {
			return remark, err
		}
		defer func() { err = errors.Join(err, resume(ctx)) }()
	}

	// Ask for all keys at once, until the first one is taken over.
	asking, stop := context.WithCancel(ctx)
	defer stop()
	var mu sync.Mutex
	var lifetime time.Duration
	refused, late := false, time.Duration(0) // late is how long after the claim the first question came, at most
	var open atomic.Int64
	open.Store(int64(len(held)))
	for key, since := range held {
		questions.Go(func() {
			defer open.Add(-1)
			mu.Lock()
			late = max(late, time.Since(since))
			mu.Unlock()
			for busy := false; asking.Err() == nil; {
				a, err := r.Ask(asking, urls[len(urls)-1], endpoint, target.Usual, user, key)
				if err != nil || contract.Success(a.Status) && !busy {
					return // it waits for the held request, or the key was free or done from the beginning
				}
				mu.Lock()
				if contract.Success(a.Status) {
					if lifetime == 0 {
						lifetime = time.Since(since)
					}
					stop()
				}
				busy, refused = true, true
				mu.Unlock()
				_ = service.Pause(asking, asksEvery) // the loop ends with the context
			}
		})
	}
	for blocked := 0; open.Load() > 0 && blocked < waitLooks; {
		time.Sleep(asksEvery)
		if int64(holder.Waiting(ctx)) >= open.Load() {
			blocked++
		} else {
			blocked = 0
		}
	}
	stop()
	questions.Wait()
	switch {
	case lifetime > 0:
		return CheckNote{Works, fmt.Sprintf("a retry took over after %v. Write into the target file:\nlock_lifetime: %v", lifetime.Round(time.Millisecond), roundUp(lifetime))}, nil
	case !refused && late > soonEnough:
		return CheckNote{Unjudged, fmt.Sprintf("lock_lifetime: it could not be measured, because the first duplicate was sent %v after the claim; try again when the machine is less busy", late.Round(time.Millisecond))}, nil
	case !refused:
		return CheckNote{Works, "duplicates wait for the first request, or are answered at once: no lock expires. Write into the target file:\nlock_lifetime: none"}, nil
	}
	return CheckNote{Unjudged, fmt.Sprintf("lock_lifetime: duplicates were still refused after %v. Find the lifetime in the service's code or settings, and make it shorter for tests if you can", locksWithin)}, nil
}

// roundUp makes a measured time one that people write: whole seconds, or tenths of short ones. It is never shorter, except for the delay of the questions.
func roundUp(d time.Duration) time.Duration {
	if d < 5*time.Second {
		return (d + 99*time.Millisecond).Truncate(100 * time.Millisecond)
	}
	return d.Round(time.Second)
}
