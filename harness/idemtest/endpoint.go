package idemtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Endpoint describes the endpoint under test. Path is required, and so is Body if the endpoint needs one.
//
// Path and bodies may hold the fields {{unique}} (twelve characters), {{number}}, {{number:1-9}}, {{choice:a|b}} and {{timestamp}}. Their values are
// generated for each key, and are the same in all requests under it.
type Endpoint struct {
	Name    string // in reports; default the test's name
	Method  string // default POST
	Path    string
	Headers map[string]string // of every request; Content-Type is application/json if it is not given

	Body        string // of a request that succeeds under a fresh key
	OtherBody   string // of another request that succeeds; without it no scenario sends different bodies under one key
	RefusedBody string // of a request whose action is refused with 4xx
	FailingBody string // of a request whose action fails with 5xx
	SlowBody    string // of a request that takes about half a second, so that a duplicate arrives while it is in flight

	Key      Key
	Users    []map[string]string // the headers of each user, such as {"Authorization": "Bearer ann"}; default one user without headers
	Contract Contract

	RecoversWithin time.Duration // bound on the time from the end of the traffic to a key's final answer; default 10 s

	Scenarios []string // default those of Scenarios that the fields above suffice for
	Clients   int      // at once; 0 keeps the scenario's number
	Keys      int      // of a scenario's first phase, which the others follow in proportion; 0 keeps the scenario's number
	Seed      uint64   // of every run; 0 draws one each time. IDEMTEST_SEED overrides it
}

// Key says how the idempotency key is sent: the header, default Idempotency-Key, and its Format.
//
// For all fields, see
//
//	go doc github.com/idemstorm/idemstorm/harness/target.Key
type Key = target.Key

// Formats of keys, for Key.Format. The default is the contract's, or else UUID4.
const (
	UUID4  = target.KeyUUID4
	UUID7  = target.KeyUUID7
	Opaque = target.KeyOpaque // 24 letters and digits
	Quoted = target.KeyQuoted // a UUID as a structured-field string, in quotation marks
)

// Contract is what the endpoint promises: a Profile (adr0138, ietf or stripe), and a row for each situation that differs from it. The zero value
// promises only that a key is executed at most once, and that every 2xx answer has an execution.
//
// For all fields, see
//
//	go doc github.com/idemstorm/idemstorm/harness/target.Contract
type Contract = target.Contract

// Row says how the service handles one situation. Does is executes, replays, refuses, waits, or anything, which is not judged. Status lists the
// statuses that the answer may have.
//
// For all fields, see
//
//	go doc github.com/idemstorm/idemstorm/harness/target.Row
type Row = target.Row

// Replay is the row of replays. Marker is the header that marks them, such as "Idempotency-Replayed: true", or none.
//
// For all fields, see
//
//	go doc github.com/idemstorm/idemstorm/harness/target.Replay
type Replay = target.Replay

// Scenarios are the scenarios of Run: answers tests each situation of the contract by itself, race sends duplicates at one instant, mismatch sends
// different requests under one key, and in storm clients disconnect, back off and retry. The other scenarios of `idemstorm run --target` need
// processes and databases that they can stop.
var Scenarios = []string{"answers", "race", "mismatch", storm}

const storm = "storm"

// describe converts the endpoint to a target file's description, without the URL of the service.
func (e Endpoint) describe(test string, counters []service.Counter) target.Target {
	t := target.Target{
		Name: cmp.Or(e.Name, test), Request: target.Request{Method: e.Method, Path: e.Path, Headers: e.Headers, Body: target.Body{Text: e.Body}},
		OtherBody: target.Body{Text: e.OtherBody}, RefusedBody: target.Body{Text: e.RefusedBody}, FailingBody: target.Body{Text: e.FailingBody},
		SlowBody: target.Body{Text: e.SlowBody}, Key: e.Key, Contract: e.Contract,
	}
	for n, headers := range e.Users {
		t.Users = append(t.Users, target.User{Name: fmt.Sprintf("user %d", n+1), Headers: headers})
	}
	if e.RecoversWithin != 0 {
		t.RecoversWithin = e.RecoversWithin.String()
	}
	for _, counter := range counters {
		t.Evidence.Counted = append(t.Evidence.Counted, counter.Name)
	}
	return t
}

// chooseScenarios returns the named scenarios, or all that the target has the fields for, with the endpoint's numbers of keys and clients.
func (e Endpoint) chooseScenarios(t target.Target) (out []scenarios.Scenario, err error) {
	if e.Clients < 0 || e.Keys < 0 {
		return nil, fmt.Errorf("Endpoint.Clients, Endpoint.Keys: %d and %d; neither can be negative", e.Clients, e.Keys)
	}
	for _, name := range e.Scenarios {
		if !slices.Contains(Scenarios, name) {
			return nil, fmt.Errorf("Endpoint.Scenarios: %q is unknown; write some of %s", name, strings.Join(Scenarios, ", "))
		}
	}
	names := e.Scenarios
	if len(names) == 0 {
		names = Scenarios
	}
	for _, name := range names {
		s, err := scenarios.Find(name)
		if err != nil {
			return nil, err
		}
		if err := s.CheckTarget(t); err != nil {
			if len(e.Scenarios) == 0 {
				continue
			}
			return nil, fmt.Errorf("scenario %s: %w", name, err)
		}
		s.Workload.Phases = slices.Clone(s.Workload.Phases)
		first := s.Workload.Phases[0].Keys
		for i := range s.Workload.Phases {
			phase := &s.Workload.Phases[i]
			situations := phase.Shape == "situations" // they have few keys on purpose
			if e.Keys != 0 && first != 0 && !situations {
				phase.Keys = max(1, phase.Keys*e.Keys/first)
			}
			if e.Clients != 0 && phase.Clients > 1 && !situations { // a phase with one client sends all its requests at once
				phase.Clients = e.Clients
			}
		}
		if err := s.Validate(); err != nil {
			return nil, fmt.Errorf("Endpoint.Clients, Endpoint.Keys: scenario %s: %w", name, err)
		}
		out = append(out, s)
	}
	return out, nil
}
