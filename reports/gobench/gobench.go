// Package gobench writes a benchmark in the text format that benchstat reads.
package gobench

import (
	"fmt"
	"io"
	"runtime"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
)

// writeServiceGoBench writes the typical latency of each round in Go's benchmark format.
func writeServiceGoBench(b *strings.Builder, s *bench.Service, route string) {
	for i, m := range s.Targets {
		for _, l := range m.Latency {
			for _, round := range l.Rounds {
				if round.Typical > 0 {
					fmt.Fprintf(b, "BenchmarkService%s/file=%s/request=%s 1 %d typical-ns\n", route, []string{"target", "baseline"}[i], l.Kind, round.Typical)
				}
			}
		}
	}
}

// WriteGoBench writes a benchmark in Go's benchmark format, one line a measurement, for benchstat: `benchstat before/bench.txt after/bench.txt`, or
// within one file `benchstat -col /strategy bench.txt`.
func WriteGoBench(w io.Writer, r bench.Result) error {
	var b strings.Builder
	fmt.Fprintf(&b, "goos: %s\ngoarch: %s\npkg: github.com/idemstorm/idemstorm\n", runtime.GOOS, runtime.GOARCH)
	for _, f := range r.Environment {
		if f.Name == "cpu" {
			fmt.Fprintf(&b, "cpu: %s\n", strings.Join(strings.Fields(f.Value), " "))
		}
	}
	metrics := bench.Metrics
	if r.Service != nil {
		metrics = nil
		writeServiceGoBench(&b, r.Service, "")
		for _, further := range r.Further {
			name := strings.NewReplacer(" ", "_", "/", "_").Replace(further.Service.Targets[0].Route)
			writeServiceGoBench(&b, further.Service, "/route="+name)
		}
	}
	for _, m := range metrics {
		better := "lower"
		if m.Higher {
			better = "higher"
		}
		fmt.Fprintf(&b, "Unit %s better=%s\n", m.Name, better)
	}
	for _, m := range r.Measurements {
		fmt.Fprintf(&b, "BenchmarkClaim/strategy=%s %d", m.Cell, max(m.Keys, 1))
		for _, metric := range bench.Metrics {
			if v, ok := metric.Of(m); ok {
				b.WriteString(" " + strconv.FormatFloat(v, 'f', -1, 64) + " " + metric.Name)
			}
		}
		b.WriteByte('\n')
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("write the benchmark for benchstat: %w", err)
	}
	return nil
}
