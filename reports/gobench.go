package reports

import (
	"io"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/internal/gobench"
)

// WriteGoBench writes a benchmark in Go's benchmark format, one line a measurement, for benchstat: `benchstat before/bench.txt after/bench.txt`, or
// within one file `benchstat -col /strategy bench.txt`.
func WriteGoBench(w io.Writer, r bench.Result) error { return gobench.WriteGoBench(w, r) }
