package interrupt

import (
	"context"
	"errors"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
)

func TestASignalHidesNoResult(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	check := combined.Stage{Name: "check", Fits: true}
	waiting := combined.Stage{Name: "explore", NotRun: "interrupted"}
	failed := combined.Stage{Name: "explore", Orders: &schedule.Result{Afterwards: []schedule.Violation{{Invariant: "at-most-once"}}}}
	for name, c := range map[string]struct {
		stages []combined.Stage
		shown  bool
		exit   int
	}{
		"a finding":     {[]combined.Stage{check, failed}, true, 1},
		"a check":       {[]combined.Stage{check, waiting}, true, 5},
		"nothing began": {[]combined.Stage{waiting}, false, 5},
	} {
		result, dir := reports.Combined{Stages: c.stages}, t.TempDir()
		if err := UnlessStopped(stopped, result, errors.Join(context.Canceled)); (err == nil) != c.shown {
			t.Errorf("%s: %v", name, err)
		}
		if UnlessStopped(t.Context(), result, errors.New("no disk")) == nil {
			t.Errorf("%s: an error is dropped without a signal", name)
		}
		if err := (combined.Saved{Result: result.Result(), Verdict: result.Result().Judge()}).Save(dir); err != nil {
			t.Fatal(err)
		}
		if got := interimExit(&dir); got != c.exit {
			t.Errorf("%s: exit code %d if the time does not suffice, want %d", name, got, c.exit)
		}
	}
}
