// Package conformance tests a service against the IETF draft of the Idempotency-Key header field. It runs the scenarios answers, race and in-flight with
// the profile ietf, and asks the invariants about the requests of each requirement.
package conformance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	engine "github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Options describe one test of a service.
type Options struct {
	Target   target.Target // its contract is not used: the draft is the contract
	Program  string        // path of idemstorm, for targets that are part of it; "" is this program
	Seed     uint64
	Dir      string // takes the run directories
	Limits   loadgen.Limits
	Progress func(scenario string) run.Progress // nil shows nothing
}

// headerName is the header field of the draft.
const headerName = "Idempotency-Key"

// heldKeys is how many first requests are held. The scenario in-flight itself holds more, to look at every statement.
const heldKeys = 12

// anything is a situation that is not judged, so that nothing is sent for it.
var anything = target.Row{Does: "anything"}

// Run tests the service. An error means that there is nothing to judge. The report is redacted; the runs in o.Dir are not.
func Run(ctx context.Context, postgres *testbed.Postgres, o Options) (verdict.Conformance, error) {
	if o.Target.Key.In != target.KeyInHeader {
		return verdict.Conformance{}, fmt.Errorf("%w: key.in: the key is in the %s, and the draft is about the header field %s", engine.ErrTargetFile, o.Target.Key.In, headerName)
	}
	report := verdict.Conformance{
		Schema: verdict.ConformanceSchema, Tool: run.Version(), Draft: Draft, Subject: o.Target.Name, Started: time.Now().UTC(),
		AnswersOnly: slices.Contains(o.Target.Evidence.Counted, byAnswers),
	}
	s := service{target: o.Target, answersOnly: report.AnswersOnly}
	raw := o.Target.Key.Format
	if raw == target.KeyQuoted {
		raw = target.KeyUUID4
	}

	// The profile is the reading of the draft. Nothing is sent for the rows that no requirement asks about.
	o.Target = o.Target.WithOtherBodies()
	declared := &o.Target.Answers
	declared.Executed, declared.Replayed, declared.InFlight, declared.Mismatch, declared.Failed = nil, nil, nil, nil, nil
	o.Target.Key.Format = target.KeyQuoted
	o.Target.Contract = target.Contract{
		Profile:          "ietf",
		MismatchInFlight: anything, MalformedKey: anything, StoreDown: anything, Respelled: anything, Corrected: anything, OtherRequest: anything,
	}
	alone, err := o.play(ctx, postgres, "answers")
	if errors.Is(err, engine.ErrTargetFile) || err == nil && !alone.accepts() {
		plain := o
		plain.Target.Key.Format = raw
		if other, refused := plain.play(ctx, postgres, "answers"); refused == nil && other.accepts() {
			o, alone, err = plain, other, nil // the other requirements are tested with keys that the service takes
		}
	}
	if err != nil {
		return report, err
	}
	s.alone = alone
	if s.race, err = o.play(ctx, postgres, "race"); err != nil {
		return report, err
	}
	if inFlight, err := scenarios.Find("in-flight"); err != nil {
		return report, err
	} else if inFlight.CheckTarget(o.Target) == nil {
		if s.held, err = o.play(ctx, postgres, inFlight.Name); err != nil {
			return report, err
		}
	}
	for _, p := range []*scenarioRun{s.alone, s.race, s.held} {
		if p != nil {
			report.Doubts = append(report.Doubts, p.run.Doubts...)
			if p.run.Verdict.Interrupted {
				report.Doubts = append(report.Doubts, "the run was interrupted")
			}
		}
	}
	for _, r := range requirements {
		report.Requirements = append(report.Requirements, r.judge(&s))
	}
	return engine.Redact(o.Target, report), nil
}

// scenarioRun is a scenario that was run, with its facts.
type scenarioRun struct {
	run      verdict.Run
	contract contract.Contract
	claimed  []string
	ops      []history.Operation // by id, from 1
	attempts map[int64][]history.Attempt
	events   []history.Event
	set      evidence.Set
}

// play runs a scenario.
func (o Options) play(ctx context.Context, postgres *testbed.Postgres, name string) (*scenarioRun, error) {
	s, err := scenarios.Find(name)
	if err != nil {
		return nil, err
	}
	s.Workload.Phases = slices.Clone(s.Workload.Phases)
	switch phase := s.Workload.Phases[0]; name {
	case "answers":
		phase.Name, phase.Shape = "draft", "draft"
		s.Workload.Phases = append(s.Workload.Phases, phase)
	case "in-flight":
		s.Workload.Phases[0].Keys = heldKeys
	}
	dir := filepath.Join(o.Dir, name)
	options := run.Options{Scenario: s, Target: o.Target, Program: o.Program, Seed: o.Seed, Dir: dir, Limits: o.Limits}
	if slices.Contains(o.Target.Evidence.Counted, byAnswers) {
		options.Counters = []engine.Counter{{Name: byAnswers, Read: countByAnswers(dir, o.Target.StatedContract())}}
	}
	if o.Progress != nil {
		options.Progress = o.Progress(name)
	}
	p := &scenarioRun{attempts: map[int64][]history.Attempt{}, claimed: s.Invariants}
	if p.run, err = run.Unredacted(ctx, postgres, options); err != nil {
		return p, fmt.Errorf("%s: %w", name, err)
	}
	if p.ops, p.events, err = readFacts(dir); err != nil {
		return p, err
	}
	o.Target.Redactor().Learn(p.events)
	for _, e := range p.events {
		if e.Attempt != nil {
			p.attempts[e.Attempt.Op] = append(p.attempts[e.Attempt.Op], *e.Attempt)
		}
	}
	promised, err := os.ReadFile(filepath.Join(dir, run.FileContract))
	if err == nil {
		err = json.Unmarshal(promised, &p.contract)
	}
	if err == nil {
		p.set, err = evidence.Load(filepath.Join(dir, run.FileEvidence))
	}
	return p, err
}

// succeeded reports whether an answer means that the action is done.
func (p *scenarioRun) succeeded(a history.Attempt) bool {
	return contract.Success(p.contract.Read(contract.Received{Status: a.Status, Headers: a.Headers, Body: a.Body}).Status)
}

// readFacts reads the plan and the history of a run.
func readFacts(dir string) (ops []history.Operation, events []history.Event, err error) {
	for o, err := range history.ScanOperations(filepath.Join(dir, run.FilePlan)) {
		if err != nil {
			return nil, nil, err
		}
		o.Keys, o.Body = slices.Clone(o.Keys), slices.Clone(o.Body)
		ops = append(ops, o)
	}
	for e, err := range history.Read(filepath.Join(dir, run.FileHistory)) {
		if err != nil {
			return nil, nil, err
		}
		events = append(events, e)
	}
	return ops, events, nil
}

// accepts says whether a request under a fresh key succeeded.
func (p *scenarioRun) accepts() bool {
	return slices.ContainsFunc(p.answers(contract.FirstUse), p.succeeded)
}

// answers are those of the requests that probe a situation.
func (p *scenarioRun) answers(s contract.Situation) (list []history.Attempt) {
	for _, o := range p.ops {
		if o.Spelling == s.Probe() {
			list = append(list, p.attempts[o.ID]...)
		}
	}
	return list
}

// root is the operation that began the situation of o.
func (p *scenarioRun) root(o history.Operation) history.Operation {
	for o.After != 0 {
		o = p.ops[o.After-1]
	}
	return o
}

// find asks the invariants about the requests of some situations, as if nothing else had been sent. Without a situation it asks about all requests.
func (p *scenarioRun) find(id string, situations ...contract.Situation) verdict.Finding {
	v := p.run.Verdict
	if len(situations) > 0 {
		v = p.judge(situations)
	}
	i := slices.IndexFunc(v.Findings, func(f verdict.Finding) bool { return f.Invariant == id })
	if i < 0 {
		return verdict.Finding{}
	}
	return v.Findings[i]
}

func (p *scenarioRun) judge(situations []contract.Situation) verdict.Verdict {
	chosen, keys := map[int64]bool{}, map[string]bool{}
	for _, o := range p.ops {
		root := p.root(o)
		if slices.ContainsFunc(situations, func(s contract.Situation) bool { return root.Spelling == s.First() || root.Spelling == s.Probe() }) {
			chosen[o.ID] = true
			keys[strings.ToLower(o.Key)] = true
		}
	}
	other := func(key string, op int64) bool { return !chosen[op] && (key == "" || !keys[strings.ToLower(key)]) }
	set := p.set
	set.Orders = slices.DeleteFunc(slices.Clone(set.Orders), func(o evidence.Order) bool { return other(o.Key, o.Operation) })
	set.Audits = slices.DeleteFunc(slices.Clone(set.Audits), func(a evidence.Audit) bool { return other(a.Key, a.Operation) })
	set.Charges = slices.DeleteFunc(slices.Clone(set.Charges), func(c evidence.Charge) bool { return other(c.Key, c.Operation) })
	set.Calls = slices.DeleteFunc(slices.Clone(set.Calls), func(c evidence.Call) bool { return other(c.Key, c.Operation) })
	return invariant.Judge(invariant.Input{
		Contract: p.contract, Evidence: set, Claimed: p.claimed,
		Operations: func(yield func(history.Operation, error) bool) {
			for _, o := range p.ops {
				if chosen[o.ID] && !yield(o, nil) {
					return
				}
			}
		},
		Events: func(yield func(history.Event, error) bool) {
			for _, e := range p.events {
				if (e.Attempt == nil || chosen[e.Attempt.Op]) && !yield(e, nil) {
					return
				}
			}
		},
	})
}
