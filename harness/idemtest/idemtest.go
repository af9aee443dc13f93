// Package idemtest tests in go test whether a Go service handles idempotency keys correctly under load. It sends duplicates at one instant, a storm
// of retries, and different bodies under one key to the service's handler. Then it reads the rows that they left. If a key was executed twice, the
// test fails and shows the counterexample.
//
// Run takes a handler, or the URL of a running service, a description of its endpoint, and the places where its executions can be counted. Postgres
// gives the test a throwaway database. Explore plays every order of the SQL statements of two requests, so that its result does not depend on timing.
//
// A run has a seed, which determines its operations, keys, bodies and times. A failure names the seed. With IDEMTEST_SEED set to it, the same test
// makes the same requests again; under -count, each repetition makes keys of its own. With go test -artifacts every run keeps its report.html.
//
// Test takes a target file, and does the same as `idemstorm test`.
// Run does the same as `idemstorm run --target`, and Explore the same as `idemstorm explore --target`. Violations are defined in docs/guides/target-file.md.
package idemtest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Run runs the scenarios against the endpoint, and fails the test for each scenario that does not hold. It shows the counterexample if an invariant
// was violated, and the reason if there was too little data to judge. All scenarios run, even after a failure; each takes a second or a few.
//
// The test ends at once if an option is invalid, if the service does not answer, or if the evidence does not show a request that has succeeded. All
// evidence is read. The first is used for the verdict, and the others are compared with it.
func Run(t testing.TB, s Server, e Endpoint, evidence ...Evidence) {
	t.Helper()
	server, err := s.start(t)
	if err != nil {
		t.Fatalf("idemtest: %v", inGo(err))
	}
	defer server.close()
	r, err := e.prepare(t, server, evidence)
	if err != nil {
		t.Fatalf("idemtest: %v", inGo(err))
	}
	ctx, cancel := untilDeadline(t)
	defer cancel()
	var runs []verdict.Run
	for _, scenario := range r.scenarios {
		dir := filepath.Join(r.dir, scenario.Name)
		server.delayed.Store(scenario.Name == storm)
		salt := sha256.Sum256(fmt.Appendf(nil, "%d %d %q %q", r.seed, r.call, t.Name(), scenario.Name)) // no other run with this seed has the same keys
		run, err := run.Run(ctx, nil, run.Options{
			Scenario: scenario, Target: r.target, Counters: r.counters, Seed: r.seed, Salt: target.KeyBytes(salt[:]), Again: again(t.Name(), r.seed), Dir: dir,
		})
		if err == nil {
			err = reports.Save(dir, run)
		}
		if ctx.Err() != nil {
			t.Fatalf("idemtest: %s: the test's time was up before it had ended; raise go test's -timeout, or lower Endpoint.Keys", scenario.Name)
		}
		if err != nil {
			t.Fatalf("idemtest: %s: %v", scenario.Name, inGo(err))
		}
		report(t, dir, run)
		runs = append(runs, run)
	}
	reportNotJudged(t, runs)
}

// testRun is one call of Run.
type testRun struct {
	target    target.Target
	scenarios []scenarios.Scenario
	counters  []service.Counter
	seed      uint64
	call      int    // number of this call of Run in the test, from 1
	dir       string // for the runs' files
}

// prepare validates everything before a request is sent.
func (e Endpoint) prepare(t testing.TB, server *testServer, evidence []Evidence) (*testRun, error) {
	if len(evidence) == 0 {
		return nil, errors.New("evidence: none is given, and nothing could be judged; give SQL, Pgx, Database or Count")
	}
	seed, err := e.seed()
	if err != nil {
		return nil, err
	}
	r := &testRun{seed: seed, call: countCall(t.Name())}
	r.dir = filepath.Join(t.ArtifactDir(), fmt.Sprintf("idemtest-%d", r.call))
	names := map[string]int{}
	for _, one := range evidence {
		name := one.name
		if names[name]++; names[name] > 1 {
			name = fmt.Sprintf("%s-%d", name, names[name])
		}
		r.counters = append(r.counters, service.Counter{Name: name, Read: func(ctx context.Context, a service.Names) ([]execution, error) {
			if err := server.awaitIdle(ctx); err != nil {
				return nil, err
			}
			return one.read(ctx, a)
		}})
	}
	described := e.describe(t.Name(), r.counters)
	described.URL = server.urls
	if r.target, err = described.Complete(t.Name()); err != nil {
		return nil, err
	}
	if hosts := r.target.RemoteHosts(); len(hosts) > 0 {
		return nil, fmt.Errorf("URL: %s is another machine, and a Go test sends load only to this one; use idemstorm run --target with --i-own-this-target", strings.Join(hosts, ", "))
	}
	r.scenarios, err = e.chooseScenarios(r.target)
	return r, err
}

// reportTime is the part of the test's time that is kept for the report.
const reportTime = 5 * time.Second

// untilDeadline ends the run before go test's timeout, which would stop the test without a report.
func untilDeadline(t testing.TB) (context.Context, context.CancelFunc) {
	if timed, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if at, set := timed.Deadline(); set {
			return context.WithDeadline(t.Context(), at.Add(-reportTime))
		}
	}
	return context.WithCancel(t.Context())
}
