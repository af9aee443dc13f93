package bench

import (
	"math"
	"time"
)

// RateSearch is the search for the highest rate of first requests that meets a limit on the p99.
type RateSearch struct {
	Limit   time.Duration `json:"limit_ns"`
	Steps   []RateStep    `json:"steps,omitempty"`   // in the order of their measurement
	Stopped string        `json:"stopped,omitempty"` // why it ended before the rate was found
}

// RateStep is one stretch of first requests at one rate.
type RateStep struct {
	Rate     float64       `json:"rate"`
	Times    Times         `json:"times"`    // of the successes, from when each was due
	Requests int64         `json:"requests"` // that were due
	Over     int64         `json:"over"`     // of them: slower than the limit, failed, or never sent
	Failed   int64         `json:"failed,omitempty"`
	Late     time.Duration `json:"late_ns"` // p99 of the generator's own delay; its maximum with few samples
	// Behind says that the service worked off less than nine tenths of the rate, so that a longer step would have missed any limit.
	Behind bool `json:"behind,omitempty"`
	// Generator says that the step would have met the limit without that delay.
	Generator bool `json:"generator,omitempty"`
}

// Met reports whether at most one request in a hundred missed the limit, and the service kept up.
func (s RateStep) Met() bool { return s.Requests > 0 && !s.Behind && s.Over*100 <= s.Requests }

// Bounds returns the highest step that met the limit, and the lowest one above it that did not. Each has the rate 0 if there is none.
// Other work on the machine can only slow a service down, so a step that met the limit outweighs misses below it.
func (r RateSearch) Bounds() (met, missed RateStep) {
	for _, s := range r.Steps {
		if s.Met() && s.Rate > met.Rate {
			met = s
		}
	}
	for _, s := range r.Steps {
		if !s.Met() && s.Rate > met.Rate && (missed.Rate == 0 || s.Rate <= missed.Rate) {
			missed = s
		}
	}
	return met, missed
}

// rateResolution is the ratio of two rates at which the search has found its answer.
const rateResolution = 1.15

// Next returns the rate to measure after the first step; 0 if the search is over. It doubles or halves the rate until it has both bounds, and
// then bisects. A miss is measured twice if its median met the limit, because one stall of the machine may have caused it.
func (r RateSearch) Next() float64 {
	met, missed := r.Bounds()
	tries := 0
	for _, s := range r.Steps {
		if s.Rate == missed.Rate {
			tries++
		}
	}
	median, known := missed.Times.Quantile(0.5)
	switch {
	case missed.Rate == 0:
		return 2 * met.Rate
	case tries == 1 && known && median <= r.Limit:
		return missed.Rate
	case met.Rate == 0:
		return missed.Rate / 2
	case missed.Rate/met.Rate <= rateResolution:
		return 0
	}
	return math.Sqrt(met.Rate * missed.Rate)
}
