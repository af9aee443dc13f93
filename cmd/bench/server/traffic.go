package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// play sends phases to the database's server, and returns the answers of each phase. Every answer must be the one that the phase wants.
func (d *database) play(ctx context.Context, phases []workload.Phase, want []contract.Answer, meters []*meter) ([][]answer, error) {
	d.plays++
	terms, headers := d.Target.StatedContract(), d.Target.HeaderLines(d.Accounts)
	p, err := workload.Build(workload.Input{
		Spec: workload.Spec{Phases: phases}, Contract: terms, Accounts: d.Accounts.Users, Target: d.Target, Seed: d.plays,
	})
	if err != nil {
		return nil, err
	}
	path := filepath.Join(d.dir, "history.jsonl.gz")
	writer, err := history.Create(path)
	if err != nil {
		return nil, fmt.Errorf("open the history of a measurement: %w", err)
	}
	driven, err := loadgen.Run(ctx, loadgen.Config{
		Plan: p.Traffic(), Targets: d.URLs(), Headers: headers, Writer: writer, Zero: time.Now(), Contract: terms, Progress: &watch{ctx: ctx, meters: meters},
	})
	if err := errors.Join(err, writer.Close(), ctx.Err()); err != nil {
		return nil, err
	}
	answers, err := readAnswers(path, p, terms, want)
	if err != nil {
		return nil, fmt.Errorf("%w (doubts: %q)", err, driven.Doubts)
	}
	return answers, nil
}

// readAnswers groups the attempts by phase: operations are numbered through all phases. Times count from the moment when a request was due. In a
// closed loop that is when its client was free.
func readAnswers(path string, p *workload.Plan, terms contract.Contract, want []contract.Answer) ([][]answer, error) {
	out := make([][]answer, len(want))
	for event, err := range history.Read(path) {
		if err != nil {
			return nil, fmt.Errorf("read the history of a measurement: %w", err)
		}
		a := event.Attempt
		if a == nil {
			continue
		}
		phase, last := 0, p.Count(0)
		for ; a.Op > last; last += p.Count(phase) {
			phase++
		}
		if got := terms.Classify(a.Status, a.Marked, a.Body); got != want[phase] {
			return nil, fmt.Errorf("operation %d was answered by %s (%d %.80s), want %s", a.Op, got, a.Status, a.Body, want[phase])
		}
		out[phase] = append(out[phase], answer{ended: a.DoneNS, took: a.DoneNS - a.IntendedNS})
	}
	return out, nil
}

// watch reads the processor times when a phase begins and when it ends. The driver waits for it.
type watch struct {
	ctx    context.Context
	meters []*meter // one for each phase
	phase  int
}

// Phase implements loadgen.Progress.
func (w *watch) Phase(string, int64) { w.meters[w.phase].start(w.ctx) }

// Add implements loadgen.Progress.
func (w *watch) Add(int64) {}

// Done implements loadgen.Progress.
func (w *watch) Done() {
	w.meters[w.phase].stop(w.ctx)
	w.phase++
}
