package exploration

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/jobs"
	"github.com/idemstorm/idemstorm/harness/internal/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/internal/engine/reset"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/speed"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// system is a testbed whose steps a stage decides on.
type system struct {
	opts     ExploreOptions
	known    calibration.Collector // that of the options, and what this exploration has found out
	bed      *testbed.Testbed
	ops      operation.Runner // nil until the testbed is open
	lease    *pool.Lease      // of the testbed; nil until it is open
	spoilt   bool             // no other probe may use it
	changed  bool             // or its data
	contract contract.Contract
	stage    *explore.Stage
	gated    map[int]*explore.Process // see addProcesses
	stores   []service.Store          // other services that the servers were connected to
	unclear  []string                 // what the explorer does not order
	started  time.Time
	ready    time.Time // before the first request
	made     madeKeys

	subscriptions []subscription // to the queues that the service feeds

	// These come with ops.
	keeper    *keeper.Keeper
	jobs      *jobs.Control
	pins      *reset.Pins
	rateLimit *ratelimit.Limiter
	speed     *speed.Control
	findings  *confirm.Findings
	verifier  *operation.Verifier
}

// useTestbed gives the system its testbed and its runner.
func (x *system) useTestbed(bed *testbed.Testbed) {
	ops, parts := operation.NewWithParts(bed)
	x.bed, x.ops, x.ready = bed, ops, time.Now()
	x.keeper = ops.Keeper()
	x.jobs, x.pins, x.rateLimit = parts.Jobs, parts.Pins, parts.RateLimit
	x.speed, x.findings, x.verifier = parts.Speed, parts.Findings, parts.Verifier
}

// processes is the number of server processes: one for each request, so that it is known which request sent a statement, and one for retries.
// In a test, the second one also takes the retries, since a start costs more than all its races.
func (x *system) processes() int {
	switch {
	case x.lease != nil && x.lease.Shared:
		return len(x.bed.Replicas)
	case x.opts.Target.Start.Replicas == 1:
		return 1
	case len(x.opts.Together) > 0 && x.opts.OneProcess:
		return 1
	case len(x.opts.Together) > 0: // nothing is tried again
		return x.opts.Requests
	case x.opts.OneProcess, x.opts.series != nil && x.opts.Requests == 2:
		return 2
	}
	return x.opts.Requests + 1
}

// listed reads the executions under a name from a source that lists those of every key. The process for retries answers for the service, if there
// is one: it is never held and never killed.
func (x *system) listed(ctx context.Context, source, name string) ([]evidence.Execution, error) {
	urls := x.bed.URLs()
	list, err := service.ReadListed(ctx, x.bed, source, urls[len(urls)-1])
	return slices.DeleteFunc(list, func(e evidence.Execution) bool { return name == "" || !strings.Contains(e.Name, name) }), err
}

// findOtherStores adds the services that the servers are connected to now.
func (x *system) findOtherStores() {
	for _, found := range service.StoresInUse(x.bed) {
		if !slices.Contains(x.stores, found) {
			x.stores = append(x.stores, found)
		}
	}
}
