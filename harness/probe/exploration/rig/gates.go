package rig

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target"
)

// ServerKind is the kind of the processes that get requests.
const ServerKind = "server"

// addProcesses tells the stage of all processes. It returns them by the numbers that their paths have.
func (x *system) addProcesses() map[int]*explore.Process {
	all := map[int]*explore.Process{}
	for n := 1; n <= x.ServerCount(); n++ {
		owner := n - 1
		switch {
		case n == x.ServerCount() && x.isOnlyForRetries(n):
			owner = explore.Unowned
		case x.Opts.OneProcess:
			owner = explore.Shared
		}
		all[n] = x.Stage.Process(fmt.Sprintf("%s %d", ServerKind, n), ServerKind, owner)
	}
	for i, c := range x.Bed.Companions {
		all[-1-i] = x.Stage.Process(c.Name(), target.KindOf(c), explore.Unowned)
	}
	return all
}

// isOnlyForRetries reports whether the last server, which has some number, gets no request of a schedule.
func (x *system) isOnlyForRetries(n int) bool {
	return n > 1 && len(x.Opts.Together) == 0 && (x.Opts.OneProcess || n > x.Opts.Requests)
}

// FreeLastServer lets retries pass while a single request is held, although that server otherwise runs its duplicate.
func (x *system) FreeLastServer() {
	if n := x.ServerCount(); n > 1 {
		x.Gated[n].SetOwner(explore.Unowned)
	}
}

// orders reports whether what goes to a store or a service are steps. A shared testbed offers callstore.MemorySteps to each search.
func (x *system) orders(service string) bool {
	_, declared := x.Opts.Target.Calls[service]
	return service != callstore.MemorySteps || x.Opts.memory || declared
}

// installGates lets the stage decide on each step of the requests and of the background work.
func (x *system) installGates() error {
	x.Gated = x.addProcesses()
	x.offerSourceLines()
	_, err := x.Bed.Attached().Control(func(r *store.Route) step.Controller {
		if p := x.Gated[r.Process]; p != nil && x.orders(r.To.Name) {
			return p.Controller()
		}
		return nil
	})
	return err
}
