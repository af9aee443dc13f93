package quick

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestRequestsAreStalledOnceAClaimWasSeenToExpire(t *testing.T) {
	t.Parallel()
	const leases = "request: {path: /leases, body: '{}'}\n"
	for name, c := range map[string]struct {
		mistake, request string
		exit             int
		runs             bool
	}{
		"fenced":     {"none", leases, verdict.ExitHeld, true},
		"not fenced": {"no-fence", leases, verdict.ExitViolated, true},
		"slow":       {"no-fence-and-slow", leases, verdict.ExitViolated, true},
		"no claim":   {"none", orders, verdict.ExitHeld, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := test(t, describe(t, c.mistake, c.request), "crash-points", "stalled-worker")
			if got.Exit() != c.exit || strings.Contains(got.summary, "in crash-points") {
				t.Errorf("exit %d, want %d:\n%s", got.Exit(), c.exit, got.summary)
			}
			for _, s := range got.Result().Stages {
				if s.Name == "stalled-worker" && (s.LeftOut == c.runs || (s.Orders != nil) != c.runs) {
					t.Errorf("the stage is %+v", s)
				}
			}
		})
	}
}

func TestARetryTakesAClaimOverInTheOnlyProcess(t *testing.T) {
	t.Parallel()
	for mistake, exit := range map[string]int{"none": verdict.ExitHeld, "no-fence": verdict.ExitViolated} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			got := test(t, describe(t, mistake, "request: {path: /leases, body: '{}'}\n", "replicas: 1"), "crash-points", "stalled-worker")
			for _, s := range got.Result().Stages {
				if s.Name == "stalled-worker" && (s.Orders == nil || s.Exit(nil) != exit) {
					t.Errorf("want exit code %d of %+v:\n%s", exit, s, got.summary)
				}
			}
		})
	}
}
