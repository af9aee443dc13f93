package growth

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// BenchmarkTenTimesTheInput does the work for an input and for ten times as much, in turns. It reports the ratios of the
// processor time and of the allocated bytes. Garbage is collected between the turns, so that neither pays for the other.
func BenchmarkTenTimesTheInput(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for _, c := range []struct {
		name    string
		size    int
		prepare func(*testing.B, int) func()
	}{{"answer", 700_000, answer}, {"array", 300, array}, {"env", 700, envFile}} {
		b.Run(c.name, func(b *testing.B) {
			var took, allocated [2]float64
			work := [2]func(){c.prepare(b, c.size), c.prepare(b, 10*c.size)}
			repeats := [2]int{10, 1} // so both turns use as much fresh memory, and last as long
			for b.Loop() {
				for i, do := range work {
					runtime.GC()
					time0, bytes0 := used(b)
					for range repeats[i] {
						do()
					}
					time1, bytes1 := used(b)
					took[i], allocated[i] = took[i]+time1-time0, allocated[i]+bytes1-bytes0
				}
			}
			b.ReportMetric(10*took[1]/took[0], "time-ratio")
			b.ReportMetric(10*allocated[1]/allocated[0], "memory-ratio")
		})
	}
}

func used(b *testing.B) (nanoseconds, bytes float64) {
	var usage syscall.Rusage
	check(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return float64(usage.Utime.Nano() + usage.Stime.Nano()), float64(memory.TotalAlloc)
}

func check(b *testing.B, err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// answer goes the way of an answer of so many bytes in a run: it is read, recorded, read back and redacted.
func answer(b *testing.B, size int) func() {
	path := filepath.Join(b.TempDir(), "history.jsonl.gz")
	got := contract.Received{Status: 201, Body: fmt.Appendf(nil, `{"id": 1, "file": %q}`, strings.Repeat("0a1b2c3d4e", size/10))}
	return func() {
		c := contract.Contract{Meanings: contract.Meanings{Undeclared: contract.ByControls}}
		c.Learn(got, got)
		c.Read(got)
		w, err := history.Create(path)
		check(b, err)
		w.Recorder().Attempt(&history.Attempt{Op: 1, N: 1, Outcome: history.Returned, Status: got.Status, Body: got.Body})
		check(b, w.Close())
		for event, err := range history.Scan(path) {
			check(b, err)
			redact.Value(redact.New(), event)
		}
	}
}

// array judges a service whose orders hold a JSON array of so many items.
func array(b *testing.B, items int) func() {
	var list []string
	for i := range items {
		list = append(list, fmt.Sprintf(`{"sku": "s%d", "price": %[1]d}`, i))
	}
	now := time.Now()
	order := func(kind effect.Kind, n int) effect.Window {
		w := effect.Window{Kind: kind, Key: fmt.Sprint("key-", n), Answer: fmt.Sprintf(`{"id": %d}`, n), End: now}
		if kind != effect.Repetition {
			row := fmt.Appendf(nil, `{"id": %d, "key": %q, "items": [%s]}`, n, w.Key, strings.Join(list, ","))
			w.Done, w.Changes = 1, []effect.Change{{Store: effect.Postgres, Tx: w.Key, Table: "orders", Row: fmt.Sprint(n), New: row}}
		}
		return w
	}
	facts, tested := effect.Facts{Started: now}, order(effect.Tested, 4)
	for n := 1; n <= 3; n++ {
		facts.Controls = append(facts.Controls, order(effect.Fresh, n), order(effect.Repetition, n))
	}
	return func() {
		if m := effect.Classify(facts); m.Witness(1) == nil || len(m.Compare(tested).Differences) > 0 {
			b.Fatal("a correct service has no witness, or has a difference")
		}
	}
}

// envFile surveys a project whose .env has so many addresses.
func envFile(b *testing.B, lines int) func() {
	var text strings.Builder
	for i := range lines {
		fmt.Fprintf(&text, "U%04d=amqp://127.0.0.1:%d/a\n", i, 20000+i)
	}
	dir := b.TempDir()
	check(b, os.WriteFile(filepath.Join(dir, ".env"), []byte(text.String()), 0o600))
	return func() {
		d := dialled.NewDirectory(project.Read(dir, nil), drivers.All)
		if found := d.Survey(b.Context(), target.Stated{}, func([]string) string { return "" }); len(found.Lines) != 1 {
			b.Fatalf("%.200q", found.Lines)
		}
	}
}
