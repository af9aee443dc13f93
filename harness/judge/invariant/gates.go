package invariant

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Gate is a latency limit as a scenario file writes it.
type Gate struct {
	Group    string        `yaml:"group"`    // all, undisturbed, an endpoint, or an endpoint and an answer, such as "order fresh"
	Kind     stats.Kind    `yaml:"kind"`     // response or service; default response
	Quantile float64       `yaml:"quantile"` // between 0 and 1: 0.95 for p95
	Limit    time.Duration `yaml:"limit"`
	Less     time.Duration `yaml:"less,omitempty"` // a delay that the scenario adds to each execution; it is taken off the times
}

// Validate refuses a gate that cannot be judged; the error begins with the field's name.
func (g Gate) Validate() error {
	switch {
	case g.Group == "":
		return errors.New("group: it is missing; name a latency series such as \"order fresh\"")
	case g.Kind != "" && g.Kind != stats.Response && g.Kind != stats.Service:
		return fmt.Errorf("kind: %q is neither response nor service", g.Kind)
	case !(g.Quantile > 0 && g.Quantile < 1): // true for NaN too
		return fmt.Errorf("quantile: %g is not between 0 and 1; write 0.95 for p95", g.Quantile)
	case g.Limit <= 0:
		return fmt.Errorf("limit: %v is no latency", g.Limit)
	case g.Less < 0:
		return fmt.Errorf("less: %v is negative", g.Less)
	}
	return nil
}

// JudgeGates compares summaries with limits. A gate fails when the whole 95 % interval lies above its limit, holds when the whole interval
// lies within it, and is inconclusive in between or without the samples.
func JudgeGates(gates []Gate, summaries []stats.Summary) (list []verdict.Gate) {
	for _, g := range gates {
		kind := cmp.Or(g.Kind, stats.Response)
		var q stats.Quantile
		v := verdict.Gate{Name: gateName(g.Group, kind, g.Quantile), Status: result.Inconclusive, Limit: g.Limit}
		for _, s := range summaries {
			at := slices.IndexFunc(s.Quantiles, func(q stats.Quantile) bool { return q.Q == g.Quantile })
			if s.Group == g.Group && s.Kind == kind && at >= 0 {
				q, v.Samples = s.Quantiles[at], s.Count
				break
			}
		}
		v.Value, v.Low, v.High = q.Value, q.Low, q.High
		switch {
		case !q.Known:
			v.Why = fmt.Sprintf("%d samples are too few for this percentile", v.Samples)
		case q.High <= g.Limit:
			v.Status = result.Held
		case q.Low > g.Limit:
			v.Status = result.Violated
		default:
			v.Why = "the limit lies inside the interval: more samples would decide"
		}
		list = append(list, v)
	}
	return list
}

// Gates are all limits of a scenario.
type Gates struct {
	Latency   []Gate
	MaxErrors *float64      // share of the undisturbed attempts; nil has no limit
	Recovery  time.Duration // how long a fault disturbs attempts after it has healed
	Delay     time.Duration // that the scenario adds to each execution
	Ramps     []Ramp
}

// JudgeLimits sets the gates and the ramps of a run that JudgeRun has judged. It reads the history again, unless there are none.
func JudgeLimits(gates Gates, in Input, run *verdict.Run) {
	run.Verdict.Gates, run.Ramps = nil, nil
	if len(gates.Latency) == 0 && gates.MaxErrors == nil && len(gates.Ramps) == 0 {
		return
	}
	var tallies []*latencyTally
	for _, g := range gates.Latency {
		tallies = append(tallies, newLatencyTally(g))
	}
	errs := errorTally{delay: gates.Delay}
	starts := map[string]int64{}
	for s := range gateSamples(in, gates) {
		if start, known := starts[s.step.phase]; !known || s.phaseNS < start {
			starts[s.step.phase] = s.phaseNS
		}
		for _, t := range tallies {
			t.add(s)
		}
		errs.add(s)
	}
	run.Ramps = begunRamps(gates.Ramps, starts)
	for _, t := range tallies {
		gate := t.judge(run.Late)
		gate.Break = t.findBreak(run.Ramps, len(run.Late) > 0)
		run.Verdict.Gates = append(run.Verdict.Gates, gate)
	}
	if gates.MaxErrors != nil {
		run.Verdict.Gates = append(run.Verdict.Gates, errs.judge(*gates.MaxErrors, run.Ramps))
	}
}

// gateName is how results name a gate.
func gateName(group string, kind stats.Kind, quantile float64) string {
	return fmt.Sprintf("%s %s p%.10g", group, kind, quantile*100)
}
