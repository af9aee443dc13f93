// Package metrics writes the figures of runs for monitoring systems.
package metrics

import (
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// runMetrics are the metrics of runs. A status is one series for each of the four words, of which one is 1: a missing series is not a pass.
type runMetrics struct {
	info, exit, started, took             *prometheus.GaugeVec
	operations, attempts, unanswered      *prometheus.GaugeVec
	keys, answers, doubts                 *prometheus.GaugeVec
	invariant, looked, violations         *prometheus.GaugeVec
	gate, gateLimit, gateValue            *prometheus.GaugeVec
	quantile, slowest, samples, recovered *prometheus.GaugeVec
}

func NewRunMetrics(registry prometheus.Registerer) runMetrics {
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		v := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "idemstorm_" + name, Help: help}, append([]string{"scenario"}, labels...))
		registry.MustRegister(v)
		return v
	}
	return runMetrics{
		info:       gauge("run_info", "What was run; always 1.", "tool", "subject", "variant", "seed"),
		exit:       gauge("run_exit_code", "Exit code of the verdict: 0 held, 1 violated, 4 too slow, 5 inconclusive."),
		started:    gauge("run_start_time_seconds", "When the run began, since 1970."),
		took:       gauge("run_duration_seconds", "How long the traffic and the settling took."),
		operations: gauge("run_operations", "Operations of the plan that were begun."),
		attempts:   gauge("run_attempts", "Requests that were sent or tried."),
		unanswered: gauge("run_attempts_unanswered", "Attempts without a whole answer, by why.", "why"),
		keys:       gauge("run_keys", "Distinct keys."),
		answers:    gauge("run_answers", "Answers by the contract's classes.", "answer"),
		doubts:     gauge("run_doubts", "What threatens the run's validity."),
		invariant:  gauge("invariant_status", "1 for the status that the invariant has.", "invariant", "status"),
		looked:     gauge("invariant_looked", "How many things were examined.", "invariant", "unit"),
		violations: gauge("invariant_violations", "Counterexamples found.", "invariant"),
		gate:       gauge("gate_status", "1 for the status that the latency gate has.", "gate", "status"),
		gateLimit:  gauge("gate_limit_seconds", "The gate's limit.", "gate"),
		gateValue:  gauge("gate_value_seconds", "The gate's value; absent without enough samples.", "gate"),
		quantile:   gauge("latency_seconds", "A percentile; absent without enough samples for a 95 % interval.", "series", "kind", "quantile"),
		slowest:    gauge("latency_max_seconds", "The slowest, exactly.", "series", "kind"),
		samples:    gauge("latency_samples", "Samples of the series.", "series", "kind"),
		recovered:  gauge("fault_recovery_seconds", "From a fault's end to the last key's final answer.", "fault", "kind"),
	}
}

func (g runMetrics) Set(r verdict.Run) {
	s := r.Scenario
	g.info.WithLabelValues(s, r.Tool, r.Subject, r.Variant, strconv.FormatUint(r.Seed, 10)).Set(1)
	g.exit.WithLabelValues(s).Set(float64(r.Verdict.Exit()))
	if !r.Started.IsZero() {
		g.started.WithLabelValues(s).Set(float64(r.Started.UnixMilli()) / 1000)
	}
	g.took.WithLabelValues(s).Set(r.Took.Seconds())
	g.operations.WithLabelValues(s).Set(float64(r.Counts.Operations))
	g.attempts.WithLabelValues(s).Set(float64(r.Counts.Attempts))
	g.keys.WithLabelValues(s).Set(float64(r.Counts.Keys))
	for why, n := range map[string]int64{"lost": r.Counts.Lost, "unsent": r.Counts.Unsent, "cut": r.Counts.Cut} {
		g.unanswered.WithLabelValues(s, why).Set(float64(n))
	}
	for answer, n := range r.Counts.Answers {
		g.answers.WithLabelValues(s, answer).Set(float64(n))
	}
	g.doubts.WithLabelValues(s).Set(float64(len(r.Verdict.Doubts)))
	for _, f := range r.Verdict.Findings {
		status(g.invariant, f.Status, s, f.Invariant)
		g.looked.WithLabelValues(s, f.Invariant, f.Unit).Set(float64(f.Looked))
		g.violations.WithLabelValues(s, f.Invariant).Set(float64(max(f.Count, int64(len(f.Violations)))))
	}
	for _, gate := range r.Verdict.Gates {
		status(g.gate, gate.Status, s, gate.Name)
		if gate.Errors != nil {
			continue // its figures are no seconds
		}
		g.gateLimit.WithLabelValues(s, gate.Name).Set(gate.Limit.Seconds())
		if gate.Status != result.NotJudged && gate.Value > 0 {
			g.gateValue.WithLabelValues(s, gate.Name).Set(gate.Value.Seconds())
		}
	}
	for _, l := range r.Latency {
		kind := string(l.Kind)
		g.samples.WithLabelValues(s, l.Group, kind).Set(float64(l.Count))
		g.slowest.WithLabelValues(s, l.Group, kind).Set(l.Max.Seconds())
		for _, q := range l.Quantiles {
			if q.Known {
				g.quantile.WithLabelValues(s, l.Group, kind, strconv.FormatFloat(q.Q, 'g', -1, 64)).Set(q.Value.Seconds())
			}
		}
	}
	for _, w := range r.Windows {
		if w.UntilNS != 0 {
			g.recovered.WithLabelValues(s, strconv.Itoa(w.Fault), w.Kind).Set(w.Longest.Seconds())
		}
	}
}

// Statuses are all, so that a change from one to another leaves no series of the old one standing.
var Statuses = []result.Status{result.NotJudged, result.Held, result.Violated, result.Inconclusive}

func status(v *prometheus.GaugeVec, is result.Status, labels ...string) {
	for _, one := range Statuses {
		value := 0.0
		if one == is {
			value = 1
		}
		v.WithLabelValues(append(slices.Clone(labels), one.String())...).Set(value)
	}
}
