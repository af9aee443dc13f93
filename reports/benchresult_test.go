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
)

func TestABenchmarksPageBeginsWithItsResult(t *testing.T) {
	keep := func(wanted func(bench.Measurement) bool) bench.Result {
		r := sampleBench()
		r.Measurements = slices.DeleteFunc(r.Measurements, func(m bench.Measurement) bool { return !wanted(m) })
		return r
	}
	for want, r := range map[string]bench.Result{
		"in its first setting, redis is slower in 2 of 2 settings.": sampleBench(),
		"ms, redis is slower.":                   keep(func(m bench.Measurement) bool { return m.Clients == 8 }),
		"redis is not judged, for lack of runs.": keep(func(m bench.Measurement) bool { return m.Run == 1 }),
		">insert-first handled ":                 keep(func(m bench.Measurement) bool { return m.Series != "redis" }),
		"insert-first was not measured.":         keep(func(bench.Measurement) bool { return false }),
	} {
		var page strings.Builder
		if err := html.WriteBenchHTML(&page, r); err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(page.String(), "</h1>")
		if first, _, _ := strings.Cut(rest, "</p>"); !strings.Contains(first, want) {
			t.Errorf("%q is missing in %s", want, first)
		}
	}
}

func TestTheResultOfAServiceNamesOnlyWhatWasMeasured(t *testing.T) {
	if got := html.ServiceSpeed(bench.Measured{}); got != "" {
		t.Error(got)
	}
}

// On a busy machine, runs differ so much that a median over runs, a ratio in pairs and a percentile over all runs part.
func TestTheFiguresOfABenchmarksRowAgree(t *testing.T) {
	r := sampleBench()
	keys := map[string][]float64{
		"insert-first": {100, 100, 100, 200, 200, 400, 400, 400},
		"redis":        {100, 100, 100, 100, 100, 400, 400, 400},
	}
	for i := range r.Measurements {
		m := &r.Measurements[i]
		if runs := keys[m.Series]; runs != nil {
			m.KeysPerSecond = runs[m.Run-1]
		}
		if m.Series == "redis" && m.Run == 1 {
			m.Winner.Max, m.Winner.Quantiles = 120*time.Millisecond, nil
		}
	}
	for i := range r.Pooled {
		r.Pooled[i].Summary.Quantiles = []stats.Quantile{{Q: 0.99, Known: true, Value: 117 * time.Millisecond}}
	}
	row, _ := model.BenchSettings(r)[0].Row("redis")
	if p99, longest := row.Time("winner-p99-ns"), row.Time("winner-max-ns"); p99 != "117 ms*" || longest != "120 ms" {
		t.Errorf("a p99 of %s beside a maximum of %s", p99, longest)
	}
	if row.Keys != "100" || !strings.HasPrefix(row.KeysBy, "-50 % (-50…") {
		t.Errorf("%s keys a second against 200: %s", row.Keys, row.KeysBy)
	}
}
