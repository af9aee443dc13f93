package main

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// measure sends fresh orders before, during and after one outage, and samples the server's memory and goroutines meanwhile.
func (o *outage) measure(ctx context.Context, spec fault.Spec, seed uint64) (outcome, error) {
	terms := o.server.Target.StatedContract()
	length := before + o.length + after
	p, err := workload.Build(workload.Input{
		Spec: workload.Spec{Phases: []workload.Phase{{
			Name: "outage", Shape: "traffic", Loop: workload.Open, Rate: o.rate, For: workload.Duration(length), Arrivals: workload.Constant,
			Clients:    int(2*o.rate*deadline.Seconds()) + 64, // enough for all requests of a deadline's length to hang at once
			Duplicates: 1, Mix: map[string]int{"order": 1}, Deadline: workload.Duration(5 * deadline), Bound: workload.Duration(length + time.Minute),
		}}},
		Seed: seed, Contract: terms, Accounts: o.server.Accounts.Users, Target: o.server.Target,
	})
	if err != nil {
		return outcome{}, err
	}
	timeline, err := fault.NewTimeline([]fault.Spec{spec}, o.server.FaultSystem())
	if err != nil {
		return outcome{}, err
	}
	headers := o.server.Target.HeaderLines(o.server.Accounts)
	file := filepath.Join(o.dir, spec.Kind+".jsonl.gz")
	writer, err := history.Create(file)
	if err != nil {
		return outcome{}, err
	}
	zero, stop, sampled := time.Now(), make(chan struct{}), make(chan []sample, 1)
	healed := make(chan error, 1)
	go func() { sampled <- o.watch(ctx, zero, stop) }()
	go func() { healed <- timeline.Run(ctx, zero, writer) }()
	driven, err := loadgen.Run(ctx, loadgen.Config{
		Plan: p.Traffic(), Targets: o.server.URLs(), Headers: headers, Writer: writer, Zero: zero, Contract: terms, MaxLate: time.Second,
	})
	err = errors.Join(err, <-healed, writer.Close())
	close(stop)
	f := outcome{kind: spec.Kind, samples: <-sampled, doubts: append(driven.Doubts, driven.Late...)}
	if err != nil {
		return f, err
	}
	rows, err := evidence.Read(ctx, o.server.EvidenceDSN(), o.server.Target.Evidence.Queries())
	if err != nil {
		return f, err
	}
	planned := func(yield func(history.Operation, error) bool) {
		for o := range p.Operations() {
			if !yield(o, nil) {
				return
			}
		}
	}
	return f, f.read(invariant.Input{
		Scenario: spec.Kind, Contract: terms, Operations: planned, Events: history.Read(file), Evidence: rows,
		Claimed: []string{"fail-closed", "at-most-once", "acked-durable"}, Limits: invariant.Limits{Slack: slack, CrossKeys: -1},
	})
}

// sample is the use of resources by the server at one moment of the run.
type sample struct {
	at time.Duration
	evidence.Held
}

const sampleEvery = 250 * time.Millisecond

// watch samples until stop is closed. If the server is too busy to answer, the sample is missing.
func (o *outage) watch(ctx context.Context, zero time.Time, stop <-chan struct{}) (list []sample) {
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-stop:
			return list
		}
		if held, err := evidence.ReadHeld(ctx, o.server.URLs()[0]); err == nil {
			list = append(list, sample{time.Since(zero), held})
		}
	}
}
