package reports

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

func timesOf(p50, p99 time.Duration) bench.Times {
	return bench.Times{Count: 400, Max: p99, Quantiles: []stats.Quantile{{Q: 0.5, Known: true, Value: p50}, {Q: 0.99, Known: true, Value: p99}}}
}

// claimBench has the times of claims, and the reference with one request a key. Only the claim of redis is slower.
func claimBench() bench.Result {
	const ms = time.Millisecond
	r := sampleBench()
	r.Grid.Clients, r.Grid.Alone, r.Measurements, r.Pooled = []int{8}, true, nil, nil
	for _, c := range r.Grid.Cells() {
		m := bench.Measurement{Cell: c, KeysPerSecond: 1200 / float64(c.Duplicates), Winner: timesOf(30*ms, 60*ms)}
		switch c.Series {
		case bench.Unprotected:
			m.KeysPerSecond, m.Winner = 1600, timesOf(20*ms, 50*ms)
		case bench.Floor:
			m.KeysPerSecond = 2400
		case "redis":
			m.ClaimWon, m.ClaimTaken = timesOf(3*ms, 4*ms), timesOf(5*ms, 7*ms)
		default:
			m.ClaimWon = timesOf(ms, 2*ms)
		}
		for m.Run = 1; m.Run <= r.Runs; m.Run++ {
			r.Measurements = append(r.Measurements, m)
		}
	}
	return r
}

func TestABenchmarkBeginsWithTheClaimAndSaysWhatTheProtectionCosts(t *testing.T) {
	var text, page strings.Builder
	if err := terminal.WriteBench(&text, terminal.Terminal{}, claimBench()); err != nil {
		t.Fatal(err)
	}
	if err := html.WriteBenchHTML(&page, claimBench()); err != nil {
		t.Fatal(err)
	}
	said := strings.Join(strings.Fields(text.String()), " ")
	first, _, _ := strings.Cut(said, "whole requests")
	for _, want := range []string{"claim p50 claim p99 taken p50 taken p99 change of claim p99", "redis 3.00 ms 4.00 ms 5.00 ms 7.00 ms +100 % (+100…+100) worse"} {
		if !strings.Contains(first, want) {
			t.Errorf("%q is missing in %s", want, first)
		}
	}
	first, _, _ = strings.Cut(page.String(), "</table>")
	const cost = "With 8 clients and one request a key, the protection by insert-first takes a request from 20.0 ms to 30.0 ms at p50 and " +
		"from 50.0 ms to 60.0 ms at p99, and the rate from 1,600 to 1,200 keys a second (-25 %)."
	for _, want := range []string{">claim p50<", ">claim p99<", cost, "redis is within the noise (the claim alone is slower)."} {
		if !strings.Contains(first, want) {
			t.Errorf("%q is missing in %s", want, first)
		}
	}
	if !strings.HasSuffix(said, cost) {
		t.Errorf("it does not end with the cost: %s", said)
	}
}

func TestOnlyRowsThatDoEqualWorkAreCompared(t *testing.T) {
	for name, r := range map[string]bench.Result{"today": claimBench(), "of an earlier release": sampleBench()} {
		settings := model.BenchSettings(r)
		for _, s := range settings {
			_, hasReference := s.Row("insert-first")
			for _, row := range s.Rows {
				if row.Cell.Setting != s.Setting || !hasReference && row.KeysBy != wording.Dash || s.Duplicates > 1 && row.Floor != wording.Dash {
					t.Errorf("%s: %v among %v, with a change of %s and %s of pgbench", name, row.Cell, s.Setting, row.KeysBy, row.Floor)
				}
			}
		}
		last := settings[len(settings)-1]
		if _, shown := last.Row(bench.Unprotected); !shown || !last.HasFloor {
			t.Errorf("%s: the last table lacks a row: %+v", name, last.Rows)
		}
		if cost := model.ProtectionCost(r, settings); (cost != "") != r.Grid.Alone {
			t.Errorf("%s: the cost is %q", name, cost)
		}
		if row, _ := last.Row("insert-first"); r.Grid.Alone && row.Floor != wording.FormatNumber(0.5) {
			t.Errorf("%s: 1,200 keys a second are %s of pgbench's 2,400", name, row.Floor)
		}
	}
}

func TestAComparisonShowsTheClaimWhereBothHaveIt(t *testing.T) {
	limit := 0.1
	isClaim := func(c bench.Change) bool { return c.Metric == bench.ClaimP99.Name }
	if c := bench.Compare(claimBench(), claimBench(), bench.Limits{P99: &limit}); !slices.ContainsFunc(c.Changes, isClaim) {
		t.Errorf("the claim is missing in %+v", c.Changes)
	}
	if c := bench.Compare(sampleBench(), claimBench(), bench.Limits{P99: &limit}); len(c.Changes) == 0 || slices.ContainsFunc(c.Changes, isClaim) {
		t.Errorf("against a benchmark without the claim: %+v", c.Changes)
	}
}
