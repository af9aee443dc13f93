//go:build live

package quick

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestATickRaisesNoQuestionButTheSameWriteOfARequestDoes(t *testing.T) {
	t.Parallel()
	const lines = "version: 6\nstores: {ROWS: memory-rows}\nrequest: {path: /purchases, body: '{\"cents\": {{number:100-900}}}'}\n"
	run := func(t *testing.T, stage, mistake string, exit int) {
		ticked := filepath.Join(t.TempDir(), "ticked")
		file := load(t, lines, fmt.Sprintf("TICKED: %q, MISTAKE: %q", ticked, mistake)).File()
		if err := os.WriteFile(filepath.Join(filepath.Dir(file), "go.mod"), []byte("require github.com/robfig/cron/v3 v3.0.1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		test(t, must(target.Load(file))(t), stage).wants(t, exit)
		if !exists(ticked) {
			t.Error("no points were credited")
		}
	}
	var all sync.WaitGroup // they mostly wait, so they share one of the few parallel tests
	for _, stage := range []string{"explore", "race"} {
		all.Go(func() {
			t.Run("a tick in "+stage, func(t *testing.T) { run(t, stage, "", verdict.ExitHeld) })
		})
	}
	t.Run("a late write", func(t *testing.T) { run(t, "explore", "late-points", verdict.ExitInconclusive) })
	all.Wait()
}
