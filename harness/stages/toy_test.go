package stages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// toyFacts are the statuses with which a service has answered a key and its repetition.
type toyFacts struct{ First, Again int }

const toyFile = "facts.json.gz"

// toyProbe is all that a new probe needs, beside its line in probe.All.
var toyProbe = probe.Probe{
	Kind: "toy",
	Plan: func(t *probe.Test) ([]probe.Stage, error) {
		return []probe.Stage{{Name: "toy", Run: func(ctx context.Context, turn probe.Turn) (out probe.Outcome, _ error) {
			s, err := turn.Pool.Serve(ctx, turn.Traffic(1))
			if err != nil {
				return out, err
			}
			endpoint, _ := t.Target.Endpoint(contract.ServiceRoute)
			key := t.Target.Key.NewKey()
			first, errFirst := s.Client.Ask(ctx, s.URLs()[0], endpoint, target.Usual, s.Accounts.Users[0], key)
			again, errAgain := s.Client.Ask(ctx, s.URLs()[0], endpoint, target.Usual, s.Accounts.Users[0], key)
			facts := toyFacts{first.Status, again.Status}
			out.Outcome = facts.judge()
			return out, errors.Join(errFirst, errAgain, journal.Save(filepath.Join(turn.Dir, toyFile), facts), s.End(ctx, pool.Quiet))
		}}}, nil
	},
	Judge: func(s *combined.Stage, dir string, _ probe.Answers) error {
		facts, err := journal.Load[toyFacts](filepath.Join(dir, toyFile))
		if err == nil {
			s.Outcome = facts.judge()
		}
		return err
	},
}

func (f toyFacts) judge() *result.Outcome {
	o := result.Outcome{Probe: "toy", Coverage: result.Coverage{Tested: true}}
	if f.First != f.Again {
		o.Find(result.Violation{Invariant: "same-status", Sentence: fmt.Sprintf("It returned %d, and then %d.", f.First, f.Again)})
	}
	return &o
}

func TestANewProbeRunsInATestAndIsJudgedAgainFromItsFacts(t *testing.T) {
	onlyCheck(t, func(_ context.Context, _ *probe.Test, out *probe.Outcome) { out.Fits = true }, toyProbe)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusCreated) }))
	defer server.Close()
	running, err := target.Parse("idemstorm.yaml", []byte("version: 6\nrequest: {path: /pay}\nevidence: {command: [\"true\"]}\nurl: "+server.URL))
	if err != nil {
		t.Fatal(err)
	}
	out := t.TempDir()
	test, err := New(Options{Target: running, File: "idemstorm.yaml", Out: out, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := test.Run(t.Context()); err != nil || got.Exit() != verdict.ExitHeld {
		t.Fatalf("%v, %+v", err, got.Result().Judge())
	}

	checkAgain := func(exit int, says string) {
		t.Helper()
		r, err := RejudgeAsRun(out)
		var shown strings.Builder
		err = errors.Join(err, reports.Combined(r.Result).WriteRejudged(&shown, terminal.Terminal{}, out, nil))
		if err != nil || r.Judge().Exit != exit || !strings.Contains(shown.String(), says) {
			t.Errorf("%v, exit code %d:\n%s", err, r.Judge().Exit, &shown)
		}
	}
	checkAgain(verdict.ExitHeld, "toy")
	if err := journal.Save(filepath.Join(out, "toy", toyFile), toyFacts{First: 201, Again: 409}); err != nil {
		t.Fatal(err)
	}
	checkAgain(verdict.ExitViolated, "It returned 201, and then 409.")
	probe.All = probe.All[:1]
	checkAgain(verdict.ExitInconclusive, "no probe")
}
