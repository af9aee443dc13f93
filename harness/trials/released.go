// Package trials only forwards, to harness/internal/command/trials, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/command/trials].
package trials

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/command/trials"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Canary is a broken server that a suite tests first, to show that violations are found. The zero value means that the suite has none.
type Canary = internal.Canary

// Entry is one measurement of the track record: a trial, a luck rate, or a search.
type Entry = internal.Entry

// Journal saves the measurements of a track record, one per line, so that an interrupted command can continue. An incomplete last line is
// measured again.
type Journal = internal.Journal

// OpenJournal reads the entries of a file and prepares it for more. Without a path, the journal is only in memory.
func OpenJournal(path string) (*Journal, error) {
	return internal.OpenJournal(path)
}

// List is a file with services for which the right verdict is known.
type List = internal.List

// Service is a right service, or one with a known fault. Each scenario and each exploration is a trial of its own, and must find the fault.
type Service = internal.Service

// ListVersion is the newest version of the file format that this program reads.
const ListVersion = internal.ListVersion

// LoadList reads a list and the target files that it names. Errors have the form "name:line:column: field: what is wrong; what to write".
func LoadList(file string) (List, error) {
	return internal.LoadList(file)
}

// Luck is how often two clients make a variant break an invariant if nothing controls their order.
type Luck = internal.Luck

// Races is the record of a list of services whose requests were explored.
type Races = internal.Races

// RaceLine shows the runs of one service.
type RaceLine = internal.RaceLine

// NewRaces makes the lines from the results of trials, in the order of the trials.
func NewRaces(trials []Trial, results []Result) (lines []RaceLine, err error) {
	return internal.NewRaces(trials, results)
}

// Searches is the number of searches by the explorer for each variant. The record shows their median time.
const Searches = internal.Searches

// Variant is a broken variant of a target, as the track record describes it.
type Variant = internal.Variant

// Record is the track record: how fast and how often each variant was detected.
type Record = internal.Record

// RecordLine is one variant's line of the track record.
type RecordLine = internal.RecordLine

// ReductionResult compares the outcomes of one variant with and without skipping equivalent orders.
type ReductionResult = internal.ReductionResult

// Search is an exploration that must find a violation.
type Search = internal.Search

// SearchResult is the result of several equal searches.
type SearchResult = internal.SearchResult

// SearchEach runs one function for each search, several at a time, and calls each with every result, one call at a time. An error of one search does not
// end the others. The searches share a PostgreSQL server, except those that kill it.
func SearchEach[R any](ctx context.Context, searches []Search, parallel int, run func(Search, context.Context) (R, error), each func(R) error) (err error) {
	return internal.SearchEach[R](ctx, searches, parallel, run, each)
}

// Soak runs a suite against a right target again and again, with other setups and seeds. Any violation is a false alarm.
type Soak = internal.Soak

// Outcome compares the verdict of a trial with the right one.
type Outcome = internal.Outcome

// The outcomes, from the best to the worst.
const (
	Clean        = internal.Clean        // a right server violated nothing
	Caught       = internal.Caught       // a broken server violated the expected invariant
	Inconclusive = internal.Inconclusive // a right server violated nothing, as far as it could be judged
	Failed       = internal.Failed       // there is no verdict, because of an error
	Missed       = internal.Missed       // a broken server did not violate the expected invariant, but perhaps others
	Accused      = internal.Accused      // a right server was accused of a violation
)

// Summary is the result of the trials that differ only in their seed.
type Summary = internal.Summary

// Summarize returns the summaries in the order of the trials.
func Summarize(trials []Trial, results []Result) (out []Summary) {
	return internal.Summarize(trials, results)
}

// Trial is a scenario or an exploration that runs against a server whose verdict is known.
type Trial = internal.Trial

// Method says what a trial does.
type Method = internal.Method

// The ways to test a server.
const (
	Storm       = internal.Storm       // runs Trial.Scenario
	Orders      = internal.Orders      // explores the orders of the statements of two identical requests
	CrashPoints = internal.CrashPoints // injects a failure at every statement of one request
)

// Of returns the trials of variants of a target: each in its own scenario, or with all in every scenario, and each several times with other seeds.
func Of(t target.Target, variants []Variant, all bool, runs int, seed uint64) (out []Trial, err error) {
	return internal.Of(t, variants, all, runs, seed)
}

// Result is the result of a trial.
type Result = internal.Result

// Runner runs trials.
type Runner = internal.Runner

// Open returns a runner with a PostgreSQL server. Without dir, the runs are in a temporary directory until Close.
func Open(ctx context.Context, dir string, o testbed.PostgresOptions) (r *Runner, err error) {
	return internal.Open(ctx, dir, o)
}
