// Package stats only forwards, to harness/internal/base/stats, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/stats].
package stats

import (
	"math/rand/v2"
	"time"

	internal "github.com/idemstorm/idemstorm/harness/internal/base/stats"
)

// Exact returns the median, the p99 and the maximum of a list of nanoseconds, which it sorts. A percentile with too few samples is not known.
func Exact(ns []int64) (p50, p99 Quantile, most time.Duration) {
	return internal.Exact(ns)
}

// WriteLog writes the set in HdrHistogram log format, version 1.3: one interval that spans the run, with one tagged line a series. Values are
// nanoseconds, but the lines' maxima are milliseconds, as the format demands.
func WriteLog(path string, s *Set) error {
	return internal.WriteLog(path, s)
}

// ReadLog reads what WriteLog has written.
func ReadLog(path string) (*Set, error) {
	return internal.ReadLog(path)
}

// Ratio is the ratio of one run's percentile to another's, with a 99 % bootstrap interval.
type Ratio = internal.Ratio

// RatioOf divides the q-quantile of a series of b by that of a. The interval is a bootstrap over the samples of both. The rank of a resampled
// quantile is binomial, so only this rank is drawn, and its value is looked up in the histogram. The interval covers the variation within each run,
// not that between runs. ok is false if either run has too few samples for the percentile, or if the percentile is zero.
func RatioOf(a, b *Set, series Series, q float64, random *rand.Rand) (r Ratio, ok bool) {
	return internal.RatioOf(a, b, series, q, random)
}

// All is the group of every answered attempt.
const All = internal.All

// Set holds one histogram for each series. It is safe for concurrent use. Each worker records through a Recorder of its own. The zero value is ready
// to use.
type Set = internal.Set

// Recorder records the samples of one worker. It is not safe for concurrent use. A histogram takes 200 kB, so workers share one set and add small
// batches to it.
type Recorder = internal.Recorder

// Series names a histogram: one kind of time of one group of attempts.
type Series = internal.Series

// Kind is the kind of time.
type Kind = internal.Kind

// The kinds of time.
const (
	Response = internal.Response // done − intended
	Service  = internal.Service  // done − sent
	Lateness = internal.Lateness // sent − intended, open loop only
)

// Quantile is one percentile with its distribution-free 95 % interval. Known is false where the samples do not suffice.
type Quantile = internal.Quantile

// Point is one point of a percentile curve.
type Point = internal.Point

// Summary is what reports show of one series. Max is exact, not a bucket's edge.
type Summary = internal.Summary
