package claim

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/target"
)

var (
	binary  string        // the program that serves, linked once
	bundled target.Target // the server that it is
)

func tiny() Options {
	return Options{
		Target: bundled, Program: binary, Runs: 2, Warm: 50 * time.Millisecond, Measure: 100 * time.Millisecond, Pool: 8, Seed: 1,
		Grid: bench.Grid{
			Strategies: []string{"insert-first", "in-transaction"}, Clients: []int{4}, Duplicates: []int{2}, Handler: []time.Duration{0}, SyncCommit: []string{"off"},
			Floor: true,
		},
	}
}

func TestOptionsThatCannotBeMeantNameTheirFlag(t *testing.T) {
	for flag, spoil := range map[string]func(*Options){
		"--runs: ":     func(o *Options) { o.Runs = 0 },
		"--duration: ": func(o *Options) { o.Measure = -1 },
		"--warm-up: ":  func(o *Options) { o.Warm = time.Hour },
		"--pool: ":     func(o *Options) { o.Pool = 1000 },
		"--clients: ":  func(o *Options) { o.Grid.Clients = []int{-1} },
	} {
		o := tiny()
		spoil(&o)
		if _, err := Run(context.Background(), o); err == nil || !strings.HasPrefix(err.Error(), flag) {
			t.Errorf("%v, want %s", err, flag)
		}
	}
}

func TestPgbenchSleepsOnceBetweenClaimAndTransaction(t *testing.T) {
	if before, after, found := strings.Cut(pgbenchScript(0), sessionSQL); !found || before+after != orderSQL {
		t.Error("without a handler's time the script is not the look-up of the session and the order")
	}
	got := pgbenchScript(100 * time.Millisecond)
	claimed, pause, begun := strings.Index(got, "INSERT INTO idempotency_keys"), strings.Index(got, "\\sleep 100000 us\nBEGIN;"), strings.Index(got, "UPDATE accounts")
	if claimed < 0 || pause < claimed || begun < pause || strings.Count(got, "\\sleep") != 1 {
		t.Errorf("%s", got)
	}
}

func TestASlowServerGetsTheKeysForItsPercentileWithinABound(t *testing.T) {
	o := Options{Measure: 500 * time.Millisecond, LeastKeys: 400}
	for rate, want := range map[float64]int{5000: 2500, 300: 400, 10: 100} {
		if got := o.keysAt(rate); got != want {
			t.Errorf("%d keys at %v a second, want %d", got, rate, want)
		}
	}
}

func TestPgbenchLogsOfAllThreadsAreRead(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"times.17": "0 1 1500 0 1700000000 250000\n1 1 99 0 1700000001 0\n", "times.17.1": "2 1 7 0 1700000002 1\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	all, err := transactions(dir)
	if err != nil || len(all) != 3 || all[0].took != 1500*time.Microsecond || all[0].ended != 1_700_000_000_250_000_000 {
		t.Errorf("%+v, %v", all, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "times.18"), []byte("0 1 failed 0 1 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := transactions(dir); err == nil || !strings.Contains(err.Error(), "failed") {
		t.Errorf("a failed transaction: %v", err)
	}
}
