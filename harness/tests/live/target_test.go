//go:build live

package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// profiled is the target file of testdata for a profile, with one row broken or none.
func profiled(t *testing.T, profile, broken string, changes ...string) target.Target {
	t.Helper()
	program := built(t, "profiled")
	return targetOf(t, "testdata/profiled/profiled.yaml", append(changes, "PROFILE", profile, "BROKEN", broken, "./profiled", program)...)
}

// targetOf is a target file, with replacements in pairs of old and new text.
func targetOf(t testing.TB, file string, changes ...string) target.Target {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "target.yaml")
	if err := os.WriteFile(path, []byte(strings.NewReplacer(changes...).Replace(string(text))), 0o644); err != nil {
		t.Fatal(err)
	}
	described, err := target.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return described
}

// storm runs a built-in scenario on a target.
func storm(t *testing.T, tested target.Target, scenario string) verdict.Run {
	t.Helper()
	s, err := scenarios.Find(scenario)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.CheckTarget(tested); err != nil {
		t.Fatal(err)
	}
	if scenario == "outage" && tested.Name == "profiled" {
		s = inTurn(t, s)
	}
	run, err := run.Run(t.Context(), explored, run.Options{Scenario: s, Target: tested, Seed: 1, Dir: filepath.Join(t.TempDir(), "run")})
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// inTurn makes the first faults of the scenario outage follow its phases. By the clock, the service profiled has half a
// second to refuse a request before it is killed, and a kill that comes late takes the keys from its memory.
func inTurn(t *testing.T, s scenarios.Scenario) scenarios.Scenario {
	t.Helper()
	s.Faults, s.Workload.Phases = slices.Clone(s.Faults), slices.Clone(s.Workload.Phases)
	refusal, kill, refused, traffic := &s.Faults[0], &s.Faults[1], &s.Workload.Phases[0], &s.Workload.Phases[1]
	if refusal.Kind != "path-refuse" || kill.Kind != "replica-kill" {
		t.Fatalf("the scenario begins with %s and %s", refusal.Kind, kill.Kind)
	}
	refusal.Phase, refusal.For = refused.Name, traffic.At.Std()-refusal.At // it lasts until that phase has ended
	kill.Phase, kill.For = traffic.Name, traffic.At.Std()-kill.At          // it comes between the two phases
	return s
}

func violated(run verdict.Run) (ids []string) {
	for _, f := range run.Verdict.Findings {
		if f.Status == result.Violated {
			ids = append(ids, f.Invariant)
		}
	}
	return ids
}

// scenarioOf returns the scenario that creates a situation.
func scenarioOf(s contract.Situation) string {
	if s == contract.StoreUnreachable {
		return "outage"
	}
	return "answers"
}

func TestAServiceThatFollowsItsProfileIsClean(t *testing.T) {
	t.Parallel()
	for profile, list := range map[string][]string{
		"adr0138": {"answers", "outage"}, "ietf": {"answers", "outage", "race", "mismatch", "storm"}, "stripe": {"answers", "outage"},
	} {
		for _, scenario := range list {
			t.Run(profile+"/"+scenario, func(t *testing.T) {
				t.Parallel()
				run := storm(t, profiled(t, profile, ""), scenario)
				if list := complaints(run); len(list) > 0 { // doubts are about the machine that the test runs on
					t.Fatalf("%+v", list)
				}
				if scenario == "answers" {
					everyRowIsJudged(t, run)
				}
			})
		}
	}
}

func complaints(run verdict.Run) (list []verdict.Finding) {
	return slices.DeleteFunc(slices.Clone(run.Verdict.Findings), func(f verdict.Finding) bool {
		return f.Status == result.Held || f.Status == result.NotJudged
	})
}

func everyRowIsJudged(t *testing.T, run verdict.Run) {
	t.Helper()
	for _, s := range contract.Situations {
		i := slices.IndexFunc(run.Verdict.Findings, func(f verdict.Finding) bool { return f.Invariant == s.Invariant() })
		if s == contract.StoreUnreachable {
			continue // of another scenario
		}
		if i < 0 || run.Verdict.Findings[i].Status != result.Held {
			t.Errorf("%s was not judged", s.Invariant())
		}
	}
}

func TestAServiceThatBreaksOneRowOfItsProfileIsConvictedOfThatRow(t *testing.T) {
	t.Parallel()
	tested := map[string]bool{}                                     // a row that several profiles share is broken once
	for _, profile := range []string{"adr0138", "ietf", "stripe"} { // target/samples/duplicates tests the profile webhook
		promises := profiled(t, profile, "").StatedContract()
		for _, situation := range contract.Situations {
			row := fmt.Sprint(situation, promises.Promise(situation), promises.Marker.Stated())
			if tested[row] {
				continue
			}
			tested[row] = true
			t.Run(profile+"/"+string(situation), func(t *testing.T) {
				t.Parallel()
				var stated []string // the service loses what its profile leaves open, so the file must demand it
				if p := promises.Promise(situation); p.Or != contract.Unstated || p.Does == contract.Replays && len(p.Status) > 0 {
					stated = []string{"malformed_key:", string(situation) + ": {does: replays}, malformed_key:"}
				}
				run := storm(t, profiled(t, profile, string(situation), stated...), scenarioOf(situation))
				if got := violated(run); !slices.Contains(got, situation.Invariant()) {
					t.Errorf("violated %v, want %s: %+v", got, situation.Invariant(), run.Verdict)
				}
				if rows := rowsAmong(violated(run), situation); len(rows) > 0 {
					t.Errorf("the row %s alone is broken, and these are accused too: %v, %+v", situation, rows, complaints(run))
				}
			})
		}
	}
}

// brokenTogether are the rows that a service breaks together with another one: it treats the situations alike.
var brokenTogether = map[contract.Situation][]contract.Situation{
	contract.OtherRequest: {contract.OtherInFlight, contract.Corrected, contract.DifferentRequest},
	contract.Repeated:     {contract.Respelled},
}

// rowsAmong are the violated rows other than the broken one, without those that break together with it. A service that refuses first requests breaks
// every row.
func rowsAmong(ids []string, broken contract.Situation) []string {
	return slices.DeleteFunc(ids, func(id string) bool {
		with := slices.ContainsFunc(brokenTogether[broken], func(s contract.Situation) bool { return s.Invariant() == id })
		return !strings.HasPrefix(id, "answer-") || id == broken.Invariant() || broken == contract.FirstUse || with
	})
}

// A running service keeps the rows of earlier runs, which must not count. Faults can strike its database through the proxy.
func TestARunningServiceGetsNewKeysInEachRun(t *testing.T) {
	t.Parallel()
	server, url, listen := startProfiled(t, true)
	for range 2 {
		tested := targetOf(t, "testdata/profiled/running.yaml", "URL", server, "DATABASE", url, "LISTEN", listen)
		for _, scenario := range []string{"race", "outage"} {
			run := storm(t, tested, scenario)
			if list := complaints(run); len(list) > 0 {
				t.Fatalf("%s: %+v", scenario, list)
			}
			if run.Verdict.Findings[0].Looked == 0 || strings.Contains(run.Reproduce, "--plan") {
				t.Errorf("%s: looked at %d keys, %s", scenario, run.Verdict.Findings[0].Looked, run.Reproduce)
			}
		}
	}
}

// startProfiled starts the service as its users would. If it is proxied, its database URL has a free port, for the proxy.
func startProfiled(t *testing.T, proxied bool, more ...string) (server, database, listen string) {
	t.Helper()
	program := built(t, "profiled")
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	var ports [2]int
	for i := range ports {
		if ports[i], err = loopback.FreePort(); err != nil {
			t.Fatal(err)
		}
	}
	listen, database = loopback.Addr(ports[1]), cluster.DSN("postgres")
	told := database
	if proxied {
		if told, err = postgres.ProxyDSN(database, listen); err != nil {
			t.Fatal(err)
		}
	}
	proc, err := process.Start(process.Spec{
		Path: program, Args: append([]string{"-profile", "stripe"}, more...), Log: filepath.Join(t.TempDir(), "log"),
		Env: []string{"DATABASE_URL=" + told, "PORT=" + strconv.Itoa(ports[0])},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(proc.Kill(), cluster.Stop()); err != nil {
			t.Error(err)
		}
	})
	awaitListener(t, loopback.Addr(ports[0]))
	return "http://" + loopback.Addr(ports[0]), database, listen
}

// awaitListener waits until an address accepts connections.
func awaitListener(t *testing.T, addr string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		if err == nil {
			conn.Close()
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("nobody listens at %s: %v", addr, err)
		}
	}
}

// If two sources differ, because the service forgets a log line, the run says so but convicts nobody.
func TestEvidenceFromSeveralPlacesIsCompared(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"": verdict.ExitHeld, "log": verdict.ExitInconclusive} {
		program := built(t, "profiled")
		tested := targetOf(t, "testdata/profiled/logged.yaml", "./profiled", program, "FORGETS", name)
		run := storm(t, tested, "race")
		if got := run.Verdict.Exit(); got != want {
			t.Errorf("forgets %q: exit %d, want %d: %+v", name, got, want, complaints(run))
		}
	}
}

// If the first request is refused, no traffic follows.
func TestAWrongTargetFileIsRefusedBeforeTheStorm(t *testing.T) {
	t.Parallel()
	program := built(t, "profiled")
	s, err := scenarios.Find("race")
	if err != nil {
		t.Fatal(err)
	}
	for from, want := range map[string]string{"/orders\n": "request.path", "token: reference": "evidence.http", "Bearer ann": "request.body"} {
		to := map[string]string{"/orders\n": "/order\n", "token: reference": "token: item", "Bearer ann": ""}[from]
		tested := targetOf(t, "testdata/profiled/profiled.yaml", "PROFILE", "ietf", "BROKEN", "", "./profiled", program, from, to)
		_, err := run.Run(t.Context(), explored, run.Options{Scenario: s, Target: tested, Seed: 1, Dir: t.TempDir()})
		if !errors.Is(err, service.ErrTargetFile) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", from, err, want)
		}
	}
}
