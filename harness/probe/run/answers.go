package run

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// learnAnswers adds to the contract what the successes of each endpoint look like.
func (r *run) learnAnswers(ctx context.Context) error {
	endpoints := r.Target.AllEndpoints()
	for i := range endpoints {
		if err := r.client.LearnAnswers(ctx, &endpoints[i]); err != nil {
			return err
		}
	}
	learned := r.client.Contract.Meanings
	if len(learned.Controls) == 0 {
		return nil
	}
	// Their effects must not fall into the next stage.
	if err := r.ops.Await(ctx, wait.Settled()); err != nil {
		return err
	}
	return r.saveMeanings(learned)
}

// takeAnswersOf takes over what the run in another directory has learned.
func (r *run) takeAnswersOf(dir string) error {
	other, err := readContract(dir, r.Scenario.Subject)
	if err != nil {
		return err
	}
	return r.saveMeanings(other.Meanings)
}

func (r *run) saveMeanings(m contract.Meanings) error {
	r.contract.Meanings = m
	return atomicfile.WriteJSON(filepath.Join(r.Dir, FileContract), r.contract, "  ")
}

// succeeded reports whether an answer may mean that the action is done.
func (r *run) succeeded(a *history.Attempt) bool {
	return contract.Success(r.contract.Read(contract.Received{Status: a.Status, Headers: a.Headers, Body: a.Body}).Status)
}

// lastingRefusals is loadgen.Settle.Lasting, from the repetitions among the controls. A test asks about those itself,
// and after a fault the same status may stand for a claim that expires.
func (r *run) lastingRefusals() map[string]int {
	if r.lender == nil || r.lender.Known.Check != nil || len(r.Scenario.Faults) > 0 {
		return nil
	}
	facts, byRoute := r.observer.Facts(), map[string]int{}
	for _, route := range facts.Routes {
		if route.Main {
			route.Controls = slices.Concat(facts.Controls, route.Controls)
		}
		for _, w := range route.Controls {
			if w.Kind == effect.Repetition && w.Status/100 == 4 {
				byRoute[route.ID] = w.Status
			}
		}
	}
	return byRoute
}
