package reports

import (
	"io"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/html"
)

// WriteBenchHTML writes a benchmark as one self-contained page.
func WriteBenchHTML(w io.Writer, r bench.Result) error { return html.WriteBenchHTML(w, r) }

// WriteComparison writes the comparisons as one self-contained page.
func WriteComparison(w io.Writer, list []verdict.Comparison) error {
	return html.WriteComparison(w, list)
}

// WriteConformance writes the result as one self-contained page.
func WriteConformance(w io.Writer, c verdict.Conformance) error { return html.WriteConformance(w, c) }

// WriteBadge writes a badge for a README.
func WriteBadge(w io.Writer, c verdict.Conformance) error { return html.WriteBadge(w, c) }

// WriteCrashHTML writes the report on crash points as one self-contained page.
func WriteCrashHTML(w io.Writer, result schedule.CrashResult) error {
	return html.WriteCrashHTML(w, result)
}

// ExplorationFile is the whole result of an exploration, which its report can be made from again.
const ExplorationFile = html.ExplorationFile

// WriteExplorationHTML writes the report of an exploration as one self-contained page.
func WriteExplorationHTML(w io.Writer, result schedule.Result) error {
	return html.WriteExplorationHTML(w, result)
}

// WriteHTML writes the report of one run as one self-contained page.
func WriteHTML(w io.Writer, run verdict.Run) error { return html.WriteHTML(w, run) }

// Entry is one run of an index: its directory as a slash-separated path from the index, and its result.
type Entry = html.Entry

// WriteIndex writes a page over several runs: the worst mistake of all, and a table with a link to each run.
func WriteIndex(w io.Writer, entries []Entry) error { return html.WriteIndex(w, entries) }

// RunEntry is one run directory below a folder, as a slash-separated path from it. Either the run could be read, or Err says why not.
type RunEntry = html.RunEntry

// WriteOverview writes a page over runs that were made at different times: the verdicts and p99 of each scenario, newest first, and the directories
// that could not be read.
func WriteOverview(w io.Writer, found []RunEntry) error { return html.WriteOverview(w, found) }

// WritePairsHTML writes the list of pairs as one page, with a link to the report of each.
func WritePairsHTML(w io.Writer, pairs schedule.Pairs) error { return html.WritePairsHTML(w, pairs) }
