package rig

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/jobs"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/reset"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// system is a testbed whose steps a stage decides on.
type system struct {
	Opts     Options
	Known    calibration.Collector // that of the options, and what this exploration has found out
	Bed      *testbed.Testbed
	Ops      operation.Runner // nil until the testbed is open
	Lease    *pool.Lease      // of the testbed; nil until it is open
	Spoilt   bool             // no other probe may use it
	Changed  bool             // or its data
	Contract contract.Contract
	Stage    *explore.Stage
	Gated    map[int]*explore.Process // see addProcesses
	Stores   []service.Store          // other services that the servers were connected to
	Unclear  []string                 // what the explorer does not order
	Started  time.Time
	ready    time.Time // before the first request
	Made     madeKeys

	Subscriptions []Subscription // to the queues that the service feeds

	// These come with ops.
	Keeper    *keeper.Keeper
	Jobs      *jobs.Control
	Pins      *reset.Pins
	RateLimit *ratelimit.Limiter
	Speed     *speed.Control
	Findings  *confirm.Findings
	Verifier  *operation.Verifier
}

// useTestbed gives the system its testbed and its runner.
func (x *system) useTestbed(bed *testbed.Testbed) {
	ops, parts := operation.NewWithParts(bed)
	x.Bed, x.Ops, x.ready = bed, ops, time.Now()
	x.Keeper = ops.Keeper()
	x.Jobs, x.Pins, x.RateLimit = parts.Jobs, parts.Pins, parts.RateLimit
	x.Speed, x.Findings, x.Verifier = parts.Speed, parts.Findings, parts.Verifier
}

// ServerCount is the number of server processes: one for each request, so that it is known which request sent a statement, and one for retries.
// In a test, the second one also takes the retries, since a start costs more than all its races.
func (x *system) ServerCount() int {
	switch {
	case x.Lease != nil && x.Lease.Shared:
		return len(x.Bed.Replicas)
	case x.Opts.Target.Start.Replicas == 1:
		return 1
	case len(x.Opts.Together) > 0 && x.Opts.OneProcess:
		return 1
	case len(x.Opts.Together) > 0: // nothing is tried again
		return x.Opts.Requests
	case x.Opts.OneProcess, x.Opts.series != nil && x.Opts.Requests == 2:
		return 2
	}
	return x.Opts.Requests + 1
}

// listed reads the executions under a name from a source that lists those of every key. The process for retries answers for the service, if there
// is one: it is never held and never killed.
func (x *system) listed(ctx context.Context, source, name string) ([]evidence.Execution, error) {
	urls := x.Bed.URLs()
	list, err := service.ReadListed(ctx, x.Bed, source, urls[len(urls)-1])
	return slices.DeleteFunc(list, func(e evidence.Execution) bool { return name == "" || !strings.Contains(e.Name, name) }), err
}

// FindOtherStores adds the services that the servers are connected to now.
func (x *system) FindOtherStores() {
	for _, found := range service.StoresInUse(x.Bed) {
		if !slices.Contains(x.Stores, found) {
			x.Stores = append(x.Stores, found)
		}
	}
}
