package reports

import (
	"io"
	"os"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/terminal"
)

// WriteServiceComparison writes the comparison of two saved benchmarks of services for a terminal.
func WriteServiceComparison(w io.Writer, t Terminal, before, after bench.Service, changes []bench.RequestChange) error {
	return terminal.WriteServiceComparison(w, t, before, after, changes)
}

// WriteBench writes a benchmark for people at a terminal: for each setting a table of speed, one of latency and one of costs.
func WriteBench(w io.Writer, t Terminal, r bench.Result) error { return terminal.WriteBench(w, t, r) }

// WriteBenchComparison writes a comparison for people at a terminal: every change, what pgbench alone did, and the gates last.
func WriteBenchComparison(w io.Writer, t Terminal, c bench.Comparison) error {
	return terminal.WriteBenchComparison(w, t, c)
}

// WriteResult writes the result of one run in one line.
func WriteResult(w io.Writer, t Terminal, run verdict.Run) error {
	return terminal.WriteResult(w, t, run)
}

// WriteSummary writes what the reader of one or several runs must know: crashes of the service, the worst mistake with its counterexample, the other
// mistakes and the reasons of inconclusive runs in a sentence each, and what was checked.
func WriteSummary(w io.Writer, t Terminal, runs ...verdict.Run) error {
	return terminal.WriteSummary(w, t, runs...)
}

// HelpLine names the page that leads from each question and start-up error to its fix.
//
// Deprecated: the program prints that page itself, with "idemstorm help troubleshooting".
const HelpLine = "Help: https://github.com/idemstorm/idemstorm/blob/main/docs/guides/troubleshooting.md"

// WriteComparisonText writes comparisons for people at a terminal: clear changes first, then the unclear ones.
func WriteComparisonText(w io.Writer, t Terminal, list []verdict.Comparison) error {
	return terminal.WriteComparisonText(w, t, list)
}

// WriteConformanceText writes the table for people at a terminal, and then what is wrong and how to see it.
func WriteConformanceText(w io.Writer, t Terminal, c verdict.Conformance) error {
	return terminal.WriteConformanceText(w, t, c)
}

// WriteTestFailure writes the message of a failed test: the verdict, the command that reproduces it, and the smallest counterexample of each
// violated invariant with its operations and rows. It does not end in an empty line.
func WriteTestFailure(w io.Writer, t Terminal, run verdict.Run) error {
	return terminal.WriteTestFailure(w, t, run)
}

// WriteCrashes shows a crash table for the terminal, in 100 columns: a block for each step, a line for each fault.
func WriteCrashes(w io.Writer, r schedule.CrashResult) error { return terminal.WriteCrashes(w, r) }

// WriteNotJudged writes what none of the runs has judged although another line in the target file would let it, once for each reason.
func WriteNotJudged(w io.Writer, t Terminal, runs ...verdict.Run) error {
	return terminal.WriteNotJudged(w, t, runs...)
}

// NotRun is a scenario that was left out.
type NotRun = terminal.NotRun

// WriteNotRun writes why scenarios were left out, once for each reason.
func WriteNotRun(w io.Writer, t Terminal, list []NotRun) error {
	return terminal.WriteNotRun(w, t, list)
}

// Listed is one line of a listing: short cells that are aligned, and a text.
type Listed = terminal.Listed

// WriteList aligns the cells and wraps the texts. If the width is not known, each entry is one line, for other programs.
func WriteList(w io.Writer, t Terminal, entries []Listed) error {
	return terminal.WriteList(w, t, entries)
}

// WriteQuestions writes questions by their owners, with examples and answers.
func WriteQuestions(w io.Writer, t Terminal, questions []verdict.Question) error {
	return terminal.WriteQuestions(w, t, questions)
}

// WriteChoices writes a question with a number for each of its answers.
func WriteChoices(w io.Writer, t Terminal, q verdict.Question) error {
	return terminal.WriteChoices(w, t, q)
}

// WriteSchedule draws a schedule as lanes, one an actor, time running down, in 100 columns: each statement where it was released, and below it what it
// brought about. The statements are shortened; the page and the file have them whole.
func WriteSchedule(w io.Writer, s *schedule.Schedule) error { return terminal.WriteSchedule(w, s) }

// WriteExploration sums a search up for the terminal, in 100 columns.
func WriteExploration(w io.Writer, r schedule.Result) error { return terminal.WriteExploration(w, r) }

// WriteReplay writes what a saved schedule shows now. If the server sends other statements by now, changed says how they differ, and around is the result
// of the orders that were played instead.
func WriteReplay(w io.Writer, again *schedule.Schedule, changed string, around *schedule.Result) error {
	return terminal.WriteReplay(w, again, changed, around)
}

// Terminal is what the text is written to. The zero value is 100 columns without colour.
type Terminal = terminal.Terminal

// DetectTerminal finds width and colour of a file: colour only on a terminal, and not with NO_COLOR set or TERM=dumb;
// COLUMNS overrides the width.
func DetectTerminal(f *os.File, getenv func(string) string) Terminal {
	return terminal.DetectTerminal(f, getenv)
}

// WriteTerminal writes runs for people at a terminal: the verdict of each first, then for each run what broke, all invariants,
// gates and latencies. No line is wider than the terminal, but for a single word of a command that is.
func WriteTerminal(w io.Writer, t Terminal, runs ...verdict.Run) error {
	return terminal.WriteTerminal(w, t, runs...)
}

// WriteVerdictLines writes the verdict of each run in one line.
func WriteVerdictLines(w io.Writer, t Terminal, runs ...verdict.Run) error {
	return terminal.WriteVerdictLines(w, t, runs...)
}

// WritePairs lists the pairs of endpoints, the worst first.
func WritePairs(w io.Writer, p schedule.Pairs) error { return terminal.WritePairs(w, p) }
