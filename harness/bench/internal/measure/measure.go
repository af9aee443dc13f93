// Package measure benchmarks the service of a target file, or two of them in turns.
//
// Each target runs twice, in testbeds of its own: directly on its stores for all end-to-end figures, and behind recording proxies for the
// statements. No trigger captures changes while requests are timed. After each stage the stores are read, and second executions are counted.
package measure

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Options say what is measured. Targets, Dir, Time and Duplicates must be set.
type Options struct {
	Targets  []target.Target   // the target, then its baseline if it has one
	States   []*userdata.State // with which the stores of each begin; nil for the data of their files
	Postgres *testbed.Postgres // nil if all targets run already
	Program  string            // path of idemstorm; "" is this program
	Dir      string            // takes the logs of the services, without their secrets

	Time          time.Duration // for the whole benchmark
	Only          []string      // names of stages; nil: all, or with a baseline those that compare the two
	Rate          float64       // requests a second in the rounds; 0 follows from what the service can do
	Rounds        int           // at most, in each half of the time with a baseline
	Duplicates    int           // requests at one instant under one key
	P99           time.Duration // limit for the search for the highest rate; 0 follows from the latency at a low rate
	MaxRegression float64
	Limits        loadgen.Limits // for a service on another host
	Seed          uint64
	Tool          string

	Progress    func(stage string) // may be nil
	Environment func(ctx context.Context, dsn string, ours bool) ([]verdict.Fact, error)
}

// stage is one part of the benchmark. It plans its requests so that they take about the time that it is given.
type stage struct {
	name   string
	weight float64 // its share of the time
	run    func(*benchmark, context.Context, time.Duration) error
}

const (
	stageLatency    = "latency"
	stageStatements = "statements"
	stageStorm      = "storm"
	stageRate       = "rate"
)

var stages = []stage{
	{stageLatency, 30, (*benchmark).measureLatency},
	{stageStatements, 30, (*benchmark).measureStatements},
	{stageStorm, 17, (*benchmark).measureStorm},
	{stageRate, 23, (*benchmark).searchRate},
}

// Validate refuses options out of range. The error names the flag.
func (o Options) Validate() error {
	var names []string
	for _, s := range stages {
		names = append(names, s.name)
	}
	for _, name := range o.Only {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--only: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	switch {
	case o.Time < time.Second || o.Time > time.Hour:
		return fmt.Errorf("--time: %v is not between 1s and 1h", o.Time)
	case !(o.Rate >= 0 && o.Rate <= highestRate):
		return fmt.Errorf("--rate: %v is not between 0 and %d", o.Rate, highestRate)
	case o.Rounds < 1 || o.Rounds > 100:
		return fmt.Errorf("--runs: %d is not between 1 and 100", o.Rounds)
	case o.Duplicates < 2 || o.Duplicates > 64:
		return fmt.Errorf("--duplicates: %d is not between 2 and 64", o.Duplicates)
	case o.P99 < 0:
		return fmt.Errorf("--p99: %v is negative", o.P99)
	case o.P99 > 0 && !o.wants(stageRate):
		return errors.New("--p99: needs the stage rate; add it to --only")
	case len(o.Targets) > 1 && !o.wants(stageLatency):
		return errors.New("--baseline: needs the stage latency; add it to --only")
	}
	return nil
}

// Further returns the options for a route after the first. It gets a third of the time, and the stages that show its cost.
func (o Options) Further() Options {
	only := []string{stageLatency, stageStatements}
	if len(o.Only) > 0 {
		only = o.Only
	}
	o.Only, o.Time = only, max(o.Time/3, time.Second)
	if !o.wants(stageRate) {
		o.P99 = 0
	}
	return o
}

func (o Options) wants(stage string) bool {
	if len(o.Only) == 0 {
		return len(o.Targets) == 1 || stage == stageLatency || stage == stageStatements || stage == stageRate && o.P99 > 0
	}
	return slices.Contains(o.Only, stage)
}

// benchmark is one benchmark under way.
type benchmark struct {
	Options
	subjects []*subject
	random   *rand.Rand
	result   bench.Result
}

// subject is one target file.
type subject struct {
	*bench.Measured
	direct *instance
	traced *instance // nil if no statements are recorded; the same as direct for a service that runs already
}

func (s *subject) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.Notes, text) {
		s.Notes = append(s.Notes, text)
	}
}

// Run measures. If ctx ends, or a key was executed twice, it returns the stages that have ended, and no error. The result has no Service if the
// services did not start. Neither result nor error holds a secret.
func Run(ctx context.Context, o Options) (bench.Result, error) {
	if err := o.Validate(); err != nil {
		return bench.Result{}, err
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	b := &benchmark{Options: o, random: rand.New(rand.NewPCG(o.Seed, 0))}
	b.result = bench.Result{Schema: bench.Schema, Kind: bench.KindService, Tool: o.Tool, Started: time.Now(), Seed: o.Seed}
	err := b.withServices(ctx, b.runStages)
	b.result.Took, b.result.Interrupted = time.Since(b.result.Started), ctx.Err() != nil
	if b.result.Interrupted && b.result.Service != nil {
		err = nil // the interrupt has caused it
	}
	for _, t := range o.Targets {
		b.result, err = redact.Value(t.Redactor(), b.result), t.Redactor().Error(err)
	}
	return b.result, err
}

const (
	// plannedShare of the time is given to the stages. The rest is for slow answers, and for stopping the services.
	plannedShare = 0.88
	// leastShare of the time is theirs even if the services were slow to start.
	leastShare = 0.4
)

func (b *benchmark) runStages(ctx context.Context) error {
	end := b.result.Started.Add(scale(b.Time, plannedShare))
	left := slices.DeleteFunc(slices.Clone(stages), func(s stage) bool { return !b.wants(s.name) })
	if len(b.Targets) > 1 {
		left[0].weight *= 4 // the latency decides the gate
	}
	b.Progress("warm up")
	if err := b.warmUp(ctx); err != nil {
		return err
	}
	checking, violated := b.check(ctx)
	least := scale(b.Time, leastShare)
	if time.Until(end) < least {
		b.result.Notes = append(b.result.Notes, fmt.Sprintf(
			"Starting and warming up took %v, so the benchmark needed more than its --time", time.Since(b.result.Started).Round(time.Second)))
	}
	for ; len(left) > 0 && !violated && ctx.Err() == nil; left = left[1:] {
		var weights float64
		for _, s := range left {
			weights += s.weight
		}
		part := left[0].weight / weights
		within := max(scale(time.Until(end), part)-checking, scale(least, part))
		least -= scale(least, part)
		b.Progress(left[0].name)
		err := left[0].run(b, ctx, within)
		if checking, violated = b.check(ctx); errors.Is(err, errCapped) {
			b.result.Notes = append(b.result.Notes, "The stage "+left[0].name+" was left out: "+err.Error())
		} else if err != nil && !violated {
			return fmt.Errorf("%s: %w", left[0].name, err)
		}
	}
	return nil
}

func scale(d time.Duration, by float64) time.Duration { return time.Duration(float64(d) * by) }

// every is the time between two requests at a rate.
func every(rate float64) time.Duration { return scale(time.Second, 1/rate) }
