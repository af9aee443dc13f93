package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/jobs"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/reset"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// runner implements Runner. Each part keeps its own state.
type runner struct {
	bed       *testbed.Testbed
	keeper    *keeper.Keeper
	window    window
	data      *reset.Data
	work      *wait.Work
	rateLimit *ratelimit.Limiter
	speed     *speed.Control
	jobs      *jobs.Control
	findings  *confirm.Findings
	verifier  *Verifier

	reloaded      bool        // of Options
	usual         *duty.Usual // of Waits
	awaitedLatest bool        // of Waits
	sleepsFrom    sleeps.Mark // of Traits
}

func newRunner(bed *testbed.Testbed) *runner {
	preloads := testbed.Preloads(bed)
	r := &runner{bed: bed, speed: speed.New(preloads), sleepsFrom: preloads.Mark()}
	r.keeper = keeper.New(keeper.OnTestbed(bed))
	r.data = reset.New(bed, forReset{r})
	r.data.Keeper = r.keeper
	r.findings = confirm.New(forConfirm{r, &r.window})
	r.work = wait.New(wait.OnTestbed(bed, r.keeper), &r.window, forWait{r.findings, r.data.Pins})
	r.rateLimit = ratelimit.New(forRateLimit{r})
	r.jobs = jobs.New(bed, r.work, forJobs{r})
	r.verifier = &Verifier{r: r}
	return r
}

// New returns the runner for a testbed. The caller must Close it after Observe.
func New(bed *testbed.Testbed) Runner { return newRunner(bed) }

// NewRewindable is New for a testbed whose data may go back between operations. The data of load must stay.
func NewRewindable(bed *testbed.Testbed) Runner {
	reset.Allow(bed)
	return New(bed)
}

// Parts are what a probe needs beside its Runner if it holds the steps of the service.
type Parts struct {
	Jobs      *jobs.Control
	Pins      *reset.Pins
	RateLimit *ratelimit.Limiter
	Speed     *speed.Control
	Findings  *confirm.Findings
	Verifier  *Verifier
}

// NewWithParts is NewRewindable for such a probe. A Runner alone gives no access to its parts.
func NewWithParts(bed *testbed.Testbed) (Runner, Parts) {
	reset.Allow(bed)
	r := newRunner(bed)
	return r, Parts{
		Jobs: r.jobs, Pins: r.data.Pins, RateLimit: r.rateLimit, Speed: r.speed, Findings: r.findings, Verifier: r.verifier,
	}
}

// Options are what only the probe knows. A field that is left out keeps its earlier value.
type Options struct {
	// Contract says how long the service may take to recover. The default is the contract of the target file.
	Contract *contract.Contract
	// Crashing says that faults strike at the steps from now on.
	Crashing bool
	// Reloaded says that the processes have seen other data.
	Reloaded bool
	// Plain returns the usual request to a server, from 1, without a race or a fault. It is the control of a replay.
	Plain func(server int) Operation
}

func (r *runner) Configure(o Options) {
	if o.Contract != nil {
		r.work.Contract = *o.Contract
	}
	if o.Crashing {
		r.work.Crashing = true
	}
	if o.Reloaded {
		r.reloaded = true
	}
	if o.Plain != nil {
		r.verifier.plain = o.Plain
	}
}

func (r *runner) Testbed() *testbed.Testbed       { return r.bed }
func (r *runner) Keeper() *keeper.Keeper          { return r.keeper }
func (r *runner) Gauge(server int) throttle.Gauge { return r.rateLimit.Gauge(server) }
func (r *runner) Limited() error                  { return r.rateLimit.Limited() }

func (r *runner) Await(ctx context.Context, c wait.Condition) error { return r.work.Await(ctx, c) }

func (r *runner) ConfirmBy(ctx context.Context, f Finding, reproduces func() (bool, error)) (bool, error) {
	return r.findings.ConfirmBy(ctx, f, reproduces)
}

func (r *runner) Close(ctx context.Context) error {
	r.window.Close()
	return r.data.Pins.Unpin(ctx)
}
