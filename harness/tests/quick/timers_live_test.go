//go:build live

package quick

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheTimersOfTwoProcessesMeet(t *testing.T) {
	t.Parallel()
	run := func(t *testing.T, mistake, lines string) tested {
		const payouts = "version: 6\nstores: {ROWS: memory}\nendpoints:\n  payouts: {path: /payouts, body: '{\"cents\": {{number:100-900}}}'}\n"
		file := load(t, payouts+lines, "MISTAKE: "+mistake).File()
		if err := os.WriteFile(filepath.Join(filepath.Dir(file), "go.mod"), []byte("require github.com/robfig/cron/v3 v3.0.1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return test(t, must(target.Load(file))(t))
	}
	var both sync.WaitGroup // they only wait, so they share one of the few parallel tests
	both.Go(func() {
		t.Run("correct", func(t *testing.T) {
			got := run(t, "none-each-minute", "")
			got.wants(t, verdict.ExitHeld)
			got.stage(t, "timers")
		})
	})
	t.Run("broken, with two routes", func(t *testing.T) {
		got := run(t, "credits-each-minute", "  orders: {path: /orders, body: '{\"cents\": 1}'}\n")
		got.wants(t, verdict.ExitViolated, "at-most-once")
		if said := strings.Join(strings.Fields(got.summary), " "); !strings.Contains(said, "A timer runs in server 1 and server 2") {
			t.Errorf("the cause is missing:\n%s", got.summary)
		}
	})
	both.Wait()
}
