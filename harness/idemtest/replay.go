package idemtest

import (
	"errors"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// ReplaySchedule plays a schedule again that `idemstorm explore --export` has written. It starts the service of the schedule's target file, in any language, and
// fails the test if the order still breaks a rule. If the service sends other statements by now, it plays all orders with as few switches between the
// requests instead.
func ReplaySchedule(t testing.TB, file string) {
	t.Helper()
	ctx, cancel := untilDeadline(t)
	defer cancel()
	saved, err := schedule.Load(file)
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	described, err := loadTarget(search.TargetOf(saved, file))
	if err != nil {
		t.Fatalf("idemtest: %s: %v", file, err)
	}
	x, clean, err := exploration.OpenTemporaryExploration(ctx, rig.Options{Target: described}.FromSetup(saved.Setup))
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	replayed, err := x.Replay(ctx, saved)
	replayed = service.Redact(described, replayed)
	if err = described.Redactor().Error(errors.Join(err, clean())); err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	if replayed.Exit() == verdict.ExitHeld {
		return
	}
	var b strings.Builder
	if err := terminal.WriteReplay(&b, replayed.Schedule, replayed.Changed, replayed.Around); err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	t.Errorf("idemtest: %s", strings.TrimSpace(b.String()))
}
