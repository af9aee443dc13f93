package crashes

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// These crash points stand in for the scenarios with faults, in a short test and where a request makes no load.

// FailingLookups answers each step of the duplicate of a completed request with one error. A client may hide that by
// trying again, so each store also stays away for a whole duplicate. A read replica lags for one.
func FailingLookups() Options {
	return Options{Replayed: true, Every: true, choose: func(x *crashRun, usual []explore.Fault) (faults []explore.Fault) {
		for _, f := range slices.Backward(withoutAlike(usual)) {
			if f.Action.Verb == wire.Fail && !slices.ContainsFunc(faults, func(g explore.Fault) bool { return g.Store == f.Store }) {
				faults = append(faults, f)
			}
		}
		for _, f := range x.outages(nil) {
			f.AtFirst = true
			faults = append(faults, f)
		}
		return append(faults, x.laggingReplicas())
	}}
}

// LastingOutages takes each store away in the middle of a request, for so long that its retries fail too.
func LastingOutages() Options { return Options{choose: (*crashRun).outages} }

const outageLasts = 2 * time.Second

// outages has a fault for each store that the servers use. A consumer keeps its broker, which delivers the retries.
func (x *crashRun) outages([]explore.Fault) (faults []explore.Fault) {
	strikes := func(process int) bool { return process == 1 || process > 1 && !x.SparesOtherServers() }
	for _, n := range x.Bed.Attached().All() {
		var links []*wire.Proxy
		for _, r := range x.Bed.Attached().Routes() {
			if r.To == n && strikes(r.Process) && r.Link() != nil && r.Link().Stats().BytesUp > 0 {
				links = append(links, r.Link())
			}
		}
		if _, isBroker := n.Store.(store.Broker); len(links) > 0 && !n.Driver.Service && !(isBroker && x.Bed.Target.Consumes()) {
			faults = append(faults, x.outage(n, links))
		}
	}
	return faults
}

func (x *crashRun) outage(of *store.Named, links []*wire.Proxy) explore.Fault {
	set := func(l wire.Link) {
		for _, link := range links {
			link.SetLink(l)
		}
		x.down.Store(l.State == wire.Refuse)
	}
	end := func() {}
	return explore.Fault{
		Name: "outage of " + of.Name, Story: "the connection breaks, and " + of.Driver.Title + " stays out of reach while retries arrive",
		Strike: func(context.Context) error {
			set(wire.Link{State: wire.Refuse})
			end = sync.OnceFunc(func() { set(wire.Link{}) })
			time.AfterFunc(outageLasts, end) // a client may wait for its store
			return nil
		},
		Heal: x.notingMessages(func(ctx context.Context) error {
			end()
			x.Keeper.Broke()
			return x.Keeper.Revive(ctx)
		}),
	}
}

// sendThroughOutage sends a request, and retries it for as long as a store is down.
func (x *crashRun) sendThroughOutage(ctx context.Context, client *explore.Client, c explore.Case) explore.Play {
	play := x.Send(ctx, client, c, target.Usual)
	for x.down.Load() && !client.Final(play.Sent[len(play.Sent)-1]) && service.Pause(ctx, 2*service.SampleEvery) == nil {
		play.Sent = append(play.Sent, x.Send(ctx, client, c, target.Usual).Sent...)
	}
	return play
}
