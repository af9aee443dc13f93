package model

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// GateSentence is one gate's figures in words.
func GateSentence(g verdict.Gate) string {
	limit := ", the limit is " + GateLimit(g)
	samples := wording.Plural(g.Samples, "sample", "samples")
	switch {
	case g.Errors != nil:
		counts := wording.Count(g.Errors.Count) + " of " + wording.Plural(g.Samples, "request", "requests")
		for _, status := range g.Errors.Refusals {
			counts += "; refused with " + strconv.Itoa(status)
		}
		return g.Name + " are " + GateValue(g) + " (" + counts + ")" + limit
	case g.Value == 0 && g.Status == result.Violated:
		return g.Name + " is above " + GateLimit(g)
	}
	return g.Name + " is " + GateValue(g) + " (95 % interval " + GateInterval(g) + ", " + samples + ")" + limit
}

// GateLimit is a time, or a share of errors.
func GateLimit(g verdict.Gate) string {
	if g.Errors != nil {
		return percent(g.Errors.Limit)
	}
	return wording.Duration(g.Limit)
}

// GateValue is a dash where the percentile is not known, which the value 0 means.
func GateValue(g verdict.Gate) string {
	switch {
	case g.Errors != nil && g.Samples > 0:
		return percent(float64(g.Errors.Count) / float64(g.Samples))
	case g.Value == 0:
		return wording.Dash
	case g.Value != g.Limit && wording.Duration(g.Value) == wording.Duration(g.Limit):
		return withDigitsToDiffer(g.Value, g.Limit)
	}
	return wording.Duration(g.Value)
}

// withDigitsToDiffer rounds a time no further than to where it differs from a limit.
func withDigitsToDiffer(d, limit time.Duration) string {
	unit := time.Millisecond
	for unit > 1 && d.Round(unit) == limit {
		unit /= 10
	}
	return strings.NewReplacer("ms", " ms", "µs", " µs", "s", " s").Replace(d.Round(unit).String())
}

// GateInterval is a dash for a gate without an interval.
func GateInterval(g verdict.Gate) string {
	if g.Low == 0 && g.High == 0 {
		return wording.Dash
	}
	return wording.Duration(g.Low) + " to " + wording.Duration(g.High)
}

func percent(share float64) string { return strconv.FormatFloat(100*share, 'g', 3, 64) + " %" }

// ExitWord is the word for the exit code of some runs. It tells a limit on errors from one on latency.
func ExitWord(exit int, verdicts ...verdict.Verdict) string {
	if exit == verdict.ExitGate && !slices.ContainsFunc(verdicts, isTooSlow) {
		return "too many errors"
	}
	return wording.ExitWords[exit]
}

// ExitMeaning is ExitWord as a sentence.
func ExitMeaning(exit int, verdicts ...verdict.Verdict) string {
	if exit == verdict.ExitGate && !slices.ContainsFunc(verdicts, isTooSlow) {
		return "every check that ran passed, but the limit on errors was exceeded"
	}
	return wording.ExitMeanings[exit]
}

func isTooSlow(v verdict.Verdict) bool {
	return slices.ContainsFunc(v.Gates, func(g verdict.Gate) bool { return g.Status == result.Violated && g.Errors == nil })
}

// GatedLatency is the gate on a time that is closest to its limit, or furthest above it; nil if none has a value.
func GatedLatency(runs ...verdict.Run) (worst *verdict.Gate) {
	share := func(g *verdict.Gate) float64 { return float64(g.Value) / float64(g.Limit) }
	for _, run := range runs {
		for i := range run.Verdict.Gates {
			if g := &run.Verdict.Gates[i]; g.Errors == nil && g.Value > 0 && (worst == nil || share(g) > share(worst)) {
				worst = g
			}
		}
	}
	return worst
}
