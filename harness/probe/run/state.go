package run

import (
	"cmp"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// run is one run under way.
type run struct {
	Options
	lease    *pool.Session // nil when shares are merged
	bed      *testbed.Testbed
	client   *service.Client
	contract contract.Contract
	input    workload.Input
	whole    *workload.Plan
	plan     interface { // what this run sends of it
		Operations() iter.Seq[history.Operation]
		Traffic() workload.Traffic
	}
	shared     bool            // with the other probes of a test, whose calibration the run takes
	leaves     *handover       // nil unless a later scenario may take its controls
	usedBefore fault.Use       // the traffic; nil if nobody asks
	deadlocks  int64           // before the traffic
	pace       scenarios.Pace  // that the scenario was fitted to
	stocks     []string        // the places from which requests take, and which may not last
	filled     []string        // those of them that were raised
	aged       []string        // the keys without a success whose claims were set back
	refusals   *refusals       // nil if they are not followed
	hasRunOut  bool            // a route refuses each new request
	sums       []capture.Scale // that may let it last
	wasRefused bool            // the action of some key
	mayRunOut  bool            // some stocks could not be filled
	owners     service.Owners  // see rowOwners
	facts      verdict.Run
	started    time.Time // of the testbed
	ops        operation.Runner
	controls   *controls.Learner
	ended      operation.Result   // the traffic
	observer   *observe.Observer  // nil when shares are merged
	onEvents   bool               // the phases and the faults follow each other, and no clock
	losing     []fault.Target     // the parts that faults make lose data
	counted    map[string]float64 // the counters of the servers after the controls
	live       evidence.Set       // what is read before the servers have stopped: Opening, Always, LeftOpen, Before, After and Counters
}

func (o Options) newRun(ops operation.Runner, client *service.Client) *run {
	client.Counters = o.Counters
	ops.Configure(operation.Options{Contract: &client.Contract})
	return &run{Options: o, bed: client.Bed, ops: ops, client: client, contract: client.Contract, facts: o.newFacts()}
}

// newFacts describes a run before anything has happened.
func (o Options) newFacts() verdict.Run {
	// What is tested, in one line.
	subject := o.Target.Name
	if o.Target.Running() {
		subject += ", running at " + strings.Join(o.Target.URL, ", ")
	} else {
		if o.Variant != "" {
			subject += ", broken variant " + o.Variant
		}
		if s := o.Scenario.Subject.Strategy; s != "" {
			subject += ", claim strategy " + s
		}
		subject += ", " + service.Processes(o.Target.Start.Replicas)
		if standby := o.Scenario.Subject.Standby; standby != "" {
			subject += fmt.Sprintf(", PostgreSQL with a standby (%s)", standby)
		}
	}

	// The command that runs the same plan again.
	command := []string{"idemstorm", "run", cmp.Or(o.Ref, o.Scenario.Name), "--seed", strconv.FormatUint(o.Seed, 10)}
	for _, flag := range []struct{ name, value string }{{"target", o.Target.PathArgument()}, {"variant", o.Variant}, {"strategy", o.Strategy}} {
		if flag.value != "" {
			command = append(command, "--"+flag.name, shellescape.Quote(flag.value))
		}
	}
	routes := o.Routes
	if several := o.Target.RouteNames(); several != nil && o.lender != nil && o.lender.Known.Check != nil {
		routes = several[:1] // a test has a stage for each route
	}
	for _, route := range routes {
		command = append(command, "--route", shellescape.Quote(route))
	}
	if o.Replicas != 0 {
		command = append(command, "--replicas", strconv.Itoa(o.Replicas))
	}
	if o.Duration != 0 {
		command = append(command, "--duration", o.Duration.String())
	}
	if o.Rate != 0 {
		command = append(command, "--rate", strconv.FormatFloat(o.Rate, 'g', -1, 64))
	}
	if o.Bundled {
		command = append(command, "--bundled")
	}
	if o.Strict {
		command = append(command, "--strict")
	}
	command = append(command, o.gateFlags()...)
	return verdict.Run{
		Schema: verdict.RunSchema, Tool: Version(), Scenario: o.Scenario.Name, Summary: o.Scenario.Summary, Seed: o.Seed, Share: o.Share,
		Reproduce: cmp.Or(o.Again, strings.Join(command, " ")), Variant: o.Variant, Subject: subject, Target: o.Target.PathArgument(),
		Consumer: o.Target.Consumes(), Terms: o.Terms,
	}
}

// urls are those of the processes that get the traffic. The testbed of the explorer has more.
func (r *run) urls() []string {
	if !r.shared {
		return r.bed.URLs()
	}
	return r.bed.URLs()[:r.Target.Start.Replicas]
}

func (r *run) metricsURLs() (urls []string) {
	for _, base := range r.bed.URLs() {
		urls = append(urls, base+r.Target.Evidence.Metrics)
	}
	return urls
}
