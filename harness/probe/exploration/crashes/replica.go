package crashes

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store"
)

// A service that looks for its key on a read replica may not find it there yet.

// lagging is what the stores have remembered before the request of the open crash point.
type lagging struct {
	lag    []func(on bool)
	forget []func()
}

// laggingReplicas has the duplicate of a completed request read, at each replica, the data from before that request.
func (x *crashRun) laggingReplicas() explore.Fault {
	set := func(on bool) error {
		for _, lag := range x.lag {
			lag(on)
		}
		return nil
	}
	return explore.Sparing(explore.Fault{
		Name: schedule.ReplicaLags, Story: "an address that only gets reads lags as a read replica does, and lacks the first request",
		AtFirst: true, Freeze: func() error { return set(true) }, Heal: func(context.Context) error { return set(false) },
	}, func(schedule.Step) bool { return len(x.replicasByStore()) == 0 })
}

// replicasByStore has the addresses that can be made to lag.
func (x *crashRun) replicasByStore() map[store.Lagger][]string {
	found := map[store.Lagger][]string{}
	for _, r := range x.Stage.ReadReplicas() {
		for _, n := range x.Bed.Attached().All() {
			if lagger, can := n.Store.(store.Lagger); can && n.Driver.Steps == r.Store {
				found[lagger] = append(found[lagger], r.Address)
			}
		}
	}
	return found
}

// rememberData precedes the request that is repeated.
func (x *crashRun) rememberData(ctx context.Context) error {
	x.forgetData()
	for lagger, addresses := range x.replicasByStore() {
		lag, forget, err := lagger.Remember(ctx)
		if err != nil {
			return err
		}
		x.forget = append(x.forget, forget)
		x.lag = append(x.lag, func(on bool) {
			if on {
				lag(addresses...)
			} else {
				lag()
			}
		})
	}
	return nil
}

func (x *crashRun) forgetData() {
	for _, forget := range x.forget {
		forget()
	}
	x.lagging = lagging{}
}

// Gaps names each replica that cannot be made to lag, if the service looks there for what it has written.
func (x *Points) Gaps() (gaps []duty.Gap) {
	for _, r := range x.rig.Stage.ReadReplicas() {
		if r.ReadsWork {
			gaps = append(gaps, duty.Gap{Obstacle: duty.CannotLag, At: r.Address})
		}
	}
	return gaps
}
