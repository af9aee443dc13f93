package exploration

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/step"
)

// serverKind is the kind of the processes that get requests.
const serverKind = "server"

// addProcesses tells the stage of all processes. It returns them by the numbers that their paths have.
func (x *system) addProcesses() map[int]*explore.Process {
	all := map[int]*explore.Process{}
	for n := 1; n <= x.processes(); n++ {
		owner := n - 1
		switch {
		case n == x.processes() && x.isOnlyForRetries(n):
			owner = explore.Unowned
		case x.opts.OneProcess:
			owner = explore.Shared
		}
		all[n] = x.stage.Process(fmt.Sprintf("%s %d", serverKind, n), serverKind, owner)
	}
	for i, c := range x.bed.Companions {
		kind, _, _ := strings.Cut(c.Name(), " ")
		all[-1-i] = x.stage.Process(c.Name(), kind, explore.Unowned)
	}
	return all
}

// isOnlyForRetries reports whether the last server, which has some number, gets no request of a schedule.
func (x *system) isOnlyForRetries(n int) bool {
	return n > 1 && len(x.opts.Together) == 0 && (x.opts.OneProcess || n > x.opts.Requests)
}

// freeLastServer lets retries pass while a single request is held, although that server otherwise runs its duplicate.
func (x *system) freeLastServer() {
	if n := x.processes(); n > 1 {
		x.gated[n].SetOwner(explore.Unowned)
	}
}

// orders reports whether what goes to a store or a service are steps. A shared testbed offers explore.MemorySteps to each search.
func (x *system) orders(service string) bool {
	_, declared := x.opts.Target.Calls[service]
	return service != explore.MemorySteps || x.opts.memory || declared
}

// installGates lets the stage decide on each step of the requests and of the background work.
func (x *system) installGates() error {
	x.gated = x.addProcesses()
	x.offerSourceLines()
	_, err := x.bed.Attached().Control(func(r *store.Route) step.Controller {
		if p := x.gated[r.Process]; p != nil && x.orders(r.To.Name) {
			return p.Controller()
		}
		return nil
	})
	return err
}
