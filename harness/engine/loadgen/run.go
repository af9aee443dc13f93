// Package loadgen sends a plan's operations over HTTP and records the answers.
//
// It reads the plan and writes the history. All times are monotonic nanoseconds since Config.Zero, which the faults share. It judges nothing: it
// classifies answers only to decide whether the client retries.
//
// An attempt is sent once; no layer repeats it. Unsent means that certainly nothing was sent. Once the first byte is sent, an attempt without a whole
// answer is Lost. Only a client that sends in pieces (see workload.Manners) knows that its request was never complete: then the attempt is Cut.
package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
)

// HeaderOperation is the header with the operation's id, on every request.
const HeaderOperation = "Idemstorm-Operation"

// keyHeader is the default name of the key's header.
const keyHeader = "Idempotency-Key"

// Config is what a run of the load generator needs. Plan, Targets, Writer and Zero must be set.
type Config struct {
	Plan      workload.Traffic
	Targets   []string                                 // base URL of each replica, such as http://127.0.0.1:8080
	KeyHeader string                                   // name of the key's header; default Idempotency-Key
	KeyPlaced bool                                     // the paths or bodies of the plan hold the keys, so that no header does
	Headers   func(endpoint string, user int64) string // header lines beside the key, each with its line break; nil sends none
	Traces    string                                   // seed of the trace contexts; "" sends none, because the service has its own
	Writer    *history.Writer                          // not closed by Run
	Zero      time.Time                                // the run's zero, with its monotonic reading
	Contract  contract.Contract
	Progress  Progress // optional
	Settle    Settle
	Healed    <-chan struct{} // closed when the last fault has healed; settling begins then. nil: there are no faults
	Holder    Holder          // holds the operations that have a Hold; nil: they are sent like all others of their group
	Limits    Limits          // on what is sent; zero has none
	MaxLate   time.Duration   // p99 of the lateness of an open loop above which its latencies are doubtful; default 50ms

	Webhook webhook.Signer // signs each attempt; optional
	Logins  Logins         // optional

	// Enter waits until a phase that is planned for a time may start. leave is called at its end. Optional.
	Enter func(ctx context.Context, zero time.Time, phase string, at time.Duration) (leave func())
	// Admit waits until a single operation of a closed loop may be sent. One that is not wanted is left out. Optional.
	// One that was struck is sent again while the run settles, also if it has succeeded.
	Admit func(ctx context.Context, phase, route string) (ended func(succeeded bool) (struck bool), wanted bool)

	Request time.Duration // how long one request takes alone; 0 if it is quick

	kept      string          // see Keeping
	observers []Observer      // see Observing
	sending   context.Context // see SendingWhile; may be nil
}

// Observer gets an attempt that has ended, with what its answer means. It must not keep its arguments.
type Observer func(*history.Operation, *history.Attempt, contract.Reading)

// SendingWhile returns a configuration that starts no more operations once sending has ended. Attempts in flight go on, and open keys are settled.
// sending must end with the context of Run.
func SendingWhile(sending context.Context, c Config) Config {
	c.sending = sending
	return c
}

// Observing returns a configuration that passes on each attempt when it has ended, from several goroutines.
func Observing(c Config, o Observer) Config {
	c.observers = append(slices.Clip(c.observers), o)
	return c
}

// Keeping returns a configuration that records this header of all answers, beside those that the judge needs.
func Keeping(c Config, header string) Config {
	c.kept = header
	return c
}

// Settle says for how long keys without a final answer are retried after the phases. With Within 0 they are not.
type Settle struct {
	Within time.Duration // bound on the whole settling, from the last heal on
	Every  time.Duration // wait between two attempts of an operation, shorter if Retry-After is; default 200ms

	// Age lets more time pass for the claims of some keys, in their store. It may be nil.
	// open are those of them that have had no success.
	Age func(ctx context.Context, keys, open []string, by, total time.Duration) `json:"-"`
	// Oldest is the total at which that ends, if it is more than Within.
	Oldest time.Duration `json:"-"`
	// Lasting has the status with which a route refuses a repetition long after its success. No wait ends that.
	Lasting map[string]int `json:",omitempty"`
}

// Result is what a run returns in addition to the history.
type Result struct {
	Latency   *stats.Set
	Doubts    []string      // what threatens the run's validity
	Late      []string      // what puts only the latencies in doubt; the history has each as a note
	Settled   []FinalAnswer // operations that got their final answer from a retry after the phases, in the order of these answers
	Unsettled []int64       // operations with a key and without a final answer in the end
}

// FinalAnswer is when an operation got its final answer after the phases.
type FinalAnswer struct {
	Op   int64
	AtNS int64
}

const (
	defaultMaxLate = 50 * time.Millisecond
	defaultEvery   = 200 * time.Millisecond
)

// driver is the state of one run.
type driver struct {
	Config
	servers  []server
	latency  stats.Set
	meter    limiter
	conns    connSet
	finished *finished
	progress *progress
	open     openList // operations with a key that lack a final answer
	result   Result

	completed sync.Map // of sameRequest; see isFinal
}

// Run sends all operations. It returns when they have ended and every key has a final answer, or Settle.Within is over. When ctx ends it returns soon and
// without an error; attempts in flight are recorded as interrupted. An error means that the run could not start.
func Run(ctx context.Context, c Config) (Result, error) {
	d, err := newDriver(c)
	if err != nil {
		return Result{}, fmt.Errorf("drive: %w", err)
	}
	if c.Traces != "" {
		c.Writer.Note(history.Note{AtNS: d.now(), Kind: history.NoteTraces, Text: c.Traces})
	}
	stop := context.AfterFunc(ctx, d.conns.interrupt)
	defer stop()
	sending := cmp.Or(c.sending, ctx)
	for i, ph := range c.Plan.Phases {
		if !over(ctx, sending) {
			d.phase(ctx, sending, i, ph)
		}
	}
	d.settle(ctx)
	if m := &d.meter; m.total > 0 && m.sent.Load() >= m.total {
		d.doubt("the cap of %d requests was reached: what should have come after them was not sent", m.total)
	}
	d.result.Latency = &d.latency
	return d.result, nil
}

func newDriver(c Config) (*driver, error) {
	switch {
	case c.Plan.Phases == nil || c.Writer == nil || c.Zero.IsZero():
		return nil, errors.New("plan, history writer and zero must be given")
	case len(c.Targets) == 0:
		return nil, errors.New("there is no target")
	case c.Limits.Rate < 0 || c.Limits.Total < 0:
		return nil, fmt.Errorf("caps: %v requests a second, %d in all: neither can be negative", c.Limits.Rate, c.Limits.Total)
	}
	if c.KeyHeader == "" {
		c.KeyHeader = keyHeader
	}
	if c.Headers == nil {
		c.Headers = func(string, int64) string { return "" }
	}
	if c.MaxLate == 0 {
		c.MaxLate = defaultMaxLate
	}
	if c.Settle.Every == 0 {
		c.Settle.Every = defaultEvery
	}
	d := &driver{Config: c, finished: newFinished(c.Plan.Last), progress: &progress{to: c.Progress}}
	d.meter.limit(c.Limits)
	for _, target := range c.Targets {
		s, err := parseServer(target)
		if err != nil {
			return nil, err
		}
		if s.keyHeader = c.KeyHeader; c.KeyPlaced {
			s.keyHeader = ""
		}
		d.servers = append(d.servers, s)
	}
	return d, nil
}

// now is the time since the run's zero.
func (d *driver) now() int64 { return int64(time.Since(d.Zero)) }

// phase sends one phase. After its bound nothing more is started, and attempts in flight go on until their deadline.
func (d *driver) phase(ctx, sending context.Context, i int, ph workload.Phase) {
	if d.Enter != nil {
		defer d.Enter(sending, d.Zero, ph.Name, ph.At.Std())()
	} else {
		d.sleep(sending, int64(ph.At))
	}
	total := d.Plan.Count(i)
	d.Writer.Note(history.Note{AtNS: d.now(), Kind: "phase", Text: ph.Name})
	end := d.progress.phase(ph.Name, total)
	bounded, cancel := context.WithTimeout(sending, ph.Bound.Std())
	defer cancel()
	var started int64
	if ph.Loop == workload.Open {
		started = d.openLoop(ctx, bounded, i)
	} else {
		started = d.closedLoop(ctx, bounded, i)
	}
	end()
	d.Writer.Note(history.Note{AtNS: d.now(), Kind: "phase-end", Text: ph.Name})
	switch {
	case started >= total || over(ctx, sending):
	case d.meter.refused.Load():
		if !slices.Contains(d.result.Doubts, throttle.TooLittle) {
			d.doubt("%s", throttle.TooLittle)
		}
	default:
		d.doubt("phase %s reached its bound of %v when %d of its %d operations were begun", ph.Name, ph.Bound, started, total)
	}
}

func (d *driver) doubt(format string, args ...any) {
	d.result.Doubts = append(d.result.Doubts, fmt.Sprintf(format, args...))
}

// sleep waits until t nanoseconds since the run's zero, or until ctx ends.
func (d *driver) sleep(ctx context.Context, t int64) {
	timer := time.NewTimer(time.Duration(t - d.now()))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
